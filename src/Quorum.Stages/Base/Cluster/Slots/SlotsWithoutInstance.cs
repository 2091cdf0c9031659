using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout.Reporting;

namespace Quorum.Base.Cluster.Slots;

internal sealed class NoInstanceException(string cluster)
    : StageException($"No slot of cluster {cluster} has an instance.", $"wait for the instances to start, then run {Advice.Status}");

/// <summary>
/// Adds Auto Scaling's explanation to messages about slots that have no instance. An explanation that cannot be read is omitted.
/// </summary>
internal sealed class SlotsWithoutInstance(StageContext context, InfraOutputs infra)
{
    /// <summary>
    /// Warns about slots whose instance failed to launch. Other slots without an instance get no warning, because their instance is usually
    /// still starting.
    /// </summary>
    public async Task<StageOutcome> WarnAsync(StageOutcome outcome, CancellationToken cancellation)
    {
        var missing = await FindAsync(cancellation);
        var failedLaunches = missing.Where(slot => slot.Activity is { HasFailed: true });
        return outcome.Warn(MissingInstance.Describe(failedLaunches));
    }

    public async Task<RollReport> ExplainAsync(RollReport halted, CancellationToken cancellation)
    {
        var missing = await FindAsync(cancellation);
        return halted with
        {
            Reason = string.Join(Environment.NewLine, MissingInstance.Describe(missing).Prepend(halted.Reason)),
            WayOut = MissingInstance.NextStepsOf(missing, halted.WayOut),
        };
    }

    public async Task<StageException> ExplainAsync(StageException halt, CancellationToken cancellation)
    {
        var missing = await FindAsync(cancellation);
        if (missing.Count == 0) return halt;

        var message = string.Join(Environment.NewLine, MissingInstance.Describe(missing).Prepend(halt.Message));
        return new(message, MissingInstance.NextStepsOf(missing, halt.Remedy.ToString()), halt);
    }

    private async Task<IReadOnlyList<MissingInstance>> FindAsync(CancellationToken cancellation)
    {
        var slots = await AwsFailures.OrElse(_ => [], () => FindSlotsAsync(cancellation));
        if (slots.Count == 0) return [];

        using var autoScaling = context.Aws.SigningClient(ScalingActivities.Service);
        return await Concurrently.SelectAsync(
            slots,
            slot => MissingInstance.ReadAsync(autoScaling, slot.Name, slot.AutoScalingGroup, cancellation),
            cancellation);
    }

    private async Task<List<SlotOutputs>> FindSlotsAsync(CancellationToken cancellation)
    {
        var instances = await context.Aws.Ec2.InstancesAsync(
            infra.ClusterName, TaggedInstances.SlotTag, [], ["pending", "running"], cancellation);
        var slotsWithInstance = instances.Select(instance => instance.Tags.Value(TaggedInstances.SlotTag));
        return [.. infra.Slots.ExceptBy(slotsWithInstance, slot => slot.Name)];
    }
}
