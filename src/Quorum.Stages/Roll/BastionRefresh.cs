using Quorum.Clients.Access;
using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Roll;

/// <summary>
/// Replaces the bastion's instance. It holds no data, so it is simply ended, and its group starts the next. Slots
/// stand in for it meanwhile.
/// </summary>
internal sealed class BastionRefresh(CommandRun run, ProvisionedCluster cluster)
{
    private const string Rights = "ec2:DescribeInstances, ec2:DescribeLaunchTemplates, ec2:TerminateInstances";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    /// <returns>The bastion's instance if it is outdated or has a scheduled event, and else null.</returns>
    public async Task<string?> FindAsync(IEnumerable<ScheduledEvent> events) =>
        events.FirstOrDefault(scheduled => scheduled.Slot is null)?.InstanceId
        ?? await AwsFailures.Explain(
            "The bastion's instance could not be read", Rights, () => cluster.Site.Instances.OldBastionAsync(run.Cancellation));

    /// <exception cref="StageException">No new bastion answers in time.</exception>
    public async Task ReplaceAsync(string instance)
    {
        run.Progress.Report(new("bastion", $"replacing {instance}"));
        var wait = new Wait("the new bastion", BastionLookup.FirstWithin * 2, Pause, run.Context.Clock);
        var hasCome = await AwsFailures.Explain("The bastion could not be replaced", Rights, async () =>
        {
            await cluster.Site.Instances.TerminateAsync(instance, run.Cancellation);
            return await wait.UntilAsync(AnotherAnswersAsync, run.Cancellation);
        });
        if (hasCome) return;

        throw new StageException(
            $"The bastion {instance} was ended, and no new one answers to Systems Manager. Slots stand in for it.",
            $"see the activity of its Auto Scaling group; if the AMI is the cause, pin the former one, {Advice.ProvisionInfra}, "
                + $"then {Advice.RefreshInstances}");

        // EC2 may list the ended instance as running for a moment.
        async Task<bool> AnotherAnswersAsync()
        {
            var ways = await cluster.Connections.Bastion.ReadAsync(run.Cancellation);
            return ways.Any(way => way is { Slot: "", IsOnline: true } && way.InstanceId != instance);
        }
    }
}
