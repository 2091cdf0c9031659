using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Operations.Roll;

/// <summary>
/// Replaces the bastion's instance. The bastion holds no data, so the instance is simply terminated and its Auto Scaling group starts a new
/// one. In the meantime, Quorum connects through the slots' instances.
/// </summary>
internal sealed class BastionRefresh(CommandRun run, ProvisionedCluster cluster)
{
    private const string Permissions = "ec2:DescribeInstances, ec2:DescribeLaunchTemplates, ec2:TerminateInstances";

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    /// <returns>The bastion's instance id if the instance is outdated or has a scheduled event; otherwise null.</returns>
    public async Task<string?> FindInstanceToReplaceAsync(IEnumerable<ScheduledEvent> events) =>
        events.FirstOrDefault(scheduled => scheduled.Slot is null)?.InstanceId
        ?? await AwsFailures.Explain(
            "The bastion's instance could not be read", Permissions, () => cluster.Site.Instances.OldBastionAsync(run.Cancellation));

    /// <exception cref="StageException">No new bastion comes online in time.</exception>
    public async Task ReplaceAsync(string instance)
    {
        run.Progress.Report(new("bastion", $"replacing {instance}"));
        var wait = new Wait("the new bastion", BastionLookup.FirstWithin * 2, PollInterval, run.Context.Clock);
        var isReplaced = await AwsFailures.Explain("The bastion could not be replaced", Permissions, async () =>
        {
            await cluster.Site.Instances.TerminateAsync(instance, run.Cancellation);
            return await wait.UntilAsync(AnotherIsOnlineAsync, run.Cancellation);
        });
        if (isReplaced) return;

        throw new StageException(
            $"The bastion {instance} was terminated, but no new bastion is online in Systems Manager. "
                + "For now, Quorum connects through the slots' instances.",
            $"check the activity of the bastion's Auto Scaling group; if the AMI is the cause, pin the previous AMI, "
                + $"run {Advice.ProvisionInfra}, then run {Advice.RefreshInstances}");

        // EC2 may still list the terminated instance as running for a moment.
        async Task<bool> AnotherIsOnlineAsync()
        {
            var hosts = await cluster.Connections.Bastion.ReadAsync(run.Cancellation);
            return hosts.Any(host => host is { Slot: "", IsOnline: true } && host.InstanceId != instance);
        }
    }
}
