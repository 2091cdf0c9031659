using Amazon.Runtime;
using Quorum.Clients.Aws;
using Quorum.Cluster;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Stack.Graph;
using static Quorum.Clients.Aws.TaggedInstances;

namespace Quorum.Roll;

/// <summary>
/// Writes the DNS names that running slots lack. An instance writes its name only at its first boot, so a hosted zone that was
/// created again stays empty, and a node that restarts finds no seed host.
/// </summary>
internal sealed class SlotNames(StageContext context, IProgress<StageProgress> progress, CancellationToken cancellation)
{
    /// <summary>The same as in slot.sh.</summary>
    private const int TtlSeconds = 10;

    /// <returns>A warning that names them, or null when none was missing.</returns>
    /// <exception cref="StageException">The zone is gone, or a missing name cannot be written.</exception>
    public async Task<string?> WriteMissingAsync()
    {
        var (stack, _) = await context.Provisioning().ReadAsync(context.Settings, cancellation);
        if (StackSlots.ClusterOf(stack) is not { } cluster) return null;

        var zone = stack.Named(Discovery.ZoneName)?.Id ?? throw ZoneIsGone();
        var unnamed = await AwsFailures.OrElse(
            NotChecked, () => AwsFailures.Classify(zone, () => UnnamedAsync(zone, cluster), cancellation));
        if (unnamed.Count == 0) return null;

        var written = await AwsFailures.Explain(
            "The slots' missing DNS names could not be written",
            "ec2:DescribeInstances, ecs:Describe*, ecs:List*, route53:ChangeResourceRecordSets",
            () => AwsFailures.Classify(zone, () => WriteAsync(zone, unnamed), cancellation));
        if (written.Count == 0) return null;

        var warning = $"the private hosted zone lacked the names of {Words.List(written)}, so they were written from EC2's addresses";
        progress.Warn(warning);
        return warning;
    }

    private async Task<List<SlotOutputs>> UnnamedAsync(string zone, InfraOutputs cluster)
    {
        using var http = context.Aws.Signed(HostedZone.Service);
        var names = await new HostedZone(http, zone, cancellation).NamesAsync();
        return [.. cluster.Slots.ExceptBy(names, slot => slot.HostName)];
    }

    // Route 53 still resolves names while its API is down, so that must not stop a roll.
    private List<SlotOutputs> NotChecked(Exception failure)
    {
        if (failure.InnerException is AmazonServiceException { ErrorCode: "NoSuchHostedZone" }) throw ZoneIsGone();

        progress.Report(new("DNS names", "not checked", Detail: failure.Message));
        return [];
    }

    /// <summary>An instance that has not registered with ECS is still booting, and will write its name itself.</summary>
    /// <returns>The slots whose names were written.</returns>
    private async Task<List<string>> WriteAsync(string zone, List<SlotOutputs> slots)
    {
        var running = await context.Aws.Ec2.TaggedAsync(context.Settings.ClusterName, SlotTag, [], ["running"], cancellation);
        var registered = (await context.EcsCluster.InstancesAsync(cancellation)).Select(instance => instance.Ec2InstanceId);
        var booted = running.IntersectBy(registered, instance => instance.InstanceId).ToLookup(instance => instance.Tags.Value(SlotTag));
        var due = slots.FindAll(slot => booted.Contains(slot.Name));
        if (due.Count == 0) return [];

        var records = due.Select(slot => (slot.HostName, booted[slot.Name].MaxBy(instance => instance.LaunchTime)!.PrivateIpAddress));
        using var http = await context.Aws.SignedForAChangeAsync(HostedZone.Service);
        await new HostedZone(http, zone, cancellation).WriteAsync(records, TtlSeconds);
        return due.ConvertAll(slot => slot.Name);
    }

    private StageException ZoneIsGone() => new(
        $"The private hosted zone {context.Settings.Infra.DnsZone} was deleted, so a node that restarts would not find the others.",
        $"let an administrator create it again: {Advice.ProvisionInfra}\nthen {Advice.Again}");
}
