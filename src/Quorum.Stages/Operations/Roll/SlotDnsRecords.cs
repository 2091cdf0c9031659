using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Components;
using static Quorum.Base.Clients.Aws.TaggedInstances;

namespace Quorum.Operations.Roll;

/// <summary>
/// Creates the missing DNS records of running slots. An instance writes its record only at first boot, so a recreated hosted zone would
/// stay empty and a restarted node would find no seed hosts.
/// </summary>
internal sealed class SlotDnsRecords(StageContext context, IProgress<StageProgress> progress, CancellationToken cancellation)
{
    /// <summary>The same TTL that slot.sh uses.</summary>
    private const int TtlSeconds = 10;

    /// <returns>A warning that lists the slots whose records were missing, or null if no record was written.</returns>
    /// <exception cref="StageException">The hosted zone was deleted, or a missing record cannot be written.</exception>
    public async Task<string?> WriteMissingAsync()
    {
        var (stack, _) = await context.CreateProvisionStage().ReadAsync(context.Settings, cancellation);
        if (StackSlots.ClusterOf(stack) is not { } cluster) return null;

        var zone = stack.Named(Discovery.ZoneName)?.Id ?? throw ZoneDeletedError();
        var slotsWithoutRecord = await AwsFailures.OrElse(
            HandleLookupFailure, () => AwsFailures.Classify(zone, () => FindSlotsWithoutRecordAsync(zone, cluster), cancellation));
        if (slotsWithoutRecord.Count == 0) return null;

        var written = await AwsFailures.Explain(
            "The slots' missing DNS names could not be written",
            "ec2:DescribeInstances, ecs:Describe*, ecs:List*, route53:ChangeResourceRecordSets",
            () => AwsFailures.Classify(zone, () => WriteAsync(zone, slotsWithoutRecord), cancellation));
        if (written.Count == 0) return null;

        var warning = $"the private hosted zone lacked the DNS records of {Words.List(written)}, "
            + "so Quorum created them from the instances' private IP addresses";
        progress.Warn(warning);
        return warning;
    }

    private async Task<List<SlotOutputs>> FindSlotsWithoutRecordAsync(string zone, InfraOutputs cluster)
    {
        using var http = context.Aws.SigningClient(HostedZone.Service);
        var names = await new HostedZone(http, zone, cancellation).NamesAsync();
        return [.. cluster.Slots.ExceptBy(names, slot => slot.HostName)];
    }

    // An outage of the Route 53 API must not stop a roll, because Route 53 still resolves names during such an outage.
    private List<SlotOutputs> HandleLookupFailure(Exception failure)
    {
        if (failure.InnerException is AmazonServiceException { ErrorCode: "NoSuchHostedZone" }) throw ZoneDeletedError();

        progress.Report(new("DNS names", "not checked", Detail: failure.Message));
        return [];
    }

    /// <summary>
    /// Writes the DNS records. Instances that have not registered with ECS are skipped, because they are still booting and will write their
    /// own records.
    /// </summary>
    /// <returns>The slots whose names were written.</returns>
    private async Task<List<string>> WriteAsync(string zone, List<SlotOutputs> slots)
    {
        var running = await context.Aws.Ec2.TaggedAsync(context.Settings.ClusterName, SlotTag, [], ["running"], cancellation);
        var registered = (await context.EcsCluster.InstancesAsync(cancellation)).Select(instance => instance.Ec2InstanceId);
        var booted = running.IntersectBy(registered, instance => instance.InstanceId).ToLookup(instance => instance.Tags.Value(SlotTag));
        var bootedSlots = slots.FindAll(slot => booted.Contains(slot.Name));
        if (bootedSlots.Count == 0) return [];

        var records = bootedSlots.Select(slot =>
            (slot.HostName, booted[slot.Name].MaxBy(instance => instance.LaunchTime)!.PrivateIpAddress));
        using var http = await context.Aws.SigningWriteClientAsync(HostedZone.Service);
        await new HostedZone(http, zone, cancellation).WriteAsync(records, TtlSeconds);
        return bootedSlots.ConvertAll(slot => slot.Name);
    }

    private StageException ZoneDeletedError() => new(
        $"The private hosted zone {context.Settings.Infra.DnsZone} was deleted, so a node that restarts would not find the others.",
        $"ask an administrator to create it again: {Advice.ProvisionInfra}\nthen {Advice.Rerun}");
}
