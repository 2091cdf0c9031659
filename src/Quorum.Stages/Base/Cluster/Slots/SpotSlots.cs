using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using static Quorum.Base.Clients.Aws.TaggedInstances;

namespace Quorum.Base.Cluster.Slots;

/// <summary>A slot that runs on a Spot instance, or whose Auto Scaling group is about to launch a Spot instance.</summary>
/// <param name="Instances">The slot's instances, oldest first. The oldest has the volume. A slot has two instances during a
/// replacement.</param>
internal sealed record SpotSlot(SlotGroup Group, IReadOnlyList<Instance> Instances)
{
    public string Name => Group.Slot;

    public IEnumerable<string> SpotInstances =>
        Instances.Where(instance => instance.InstanceLifecycle == InstanceLifecycleType.Spot).Select(instance => instance.InstanceId);
}

/// <summary>
/// Finds the slots that use Spot instances, and moves a stopped slot to On-Demand. Changing a group's purchase option makes Auto Scaling
/// replace its instance, so a group is switched only when its instance is about to be terminated anyway.
/// </summary>
internal sealed class SpotSlots(AwsClients aws, Goal presentGoal)
{
    public static Remedy NextStep => $"to move these slots to On-Demand instances in a roll, run {Advice.Deploy}";

    public static string Warning(IEnumerable<string> slots) => $"AWS can reclaim the Spot instances of {Words.List(slots)} at any time";

    public async Task<List<SpotSlot>> FindAsync(CancellationToken cancellation)
    {
        var cluster = presentGoal.ClusterName;
        using var http = aws.SigningClient(ScalingActivities.Service);
        var groups = await new SlotGroups(http).ReadAsync(cluster, cancellation);
        var instances = await aws.Ec2.InstancesAsync(cluster, SlotTag, [], ["pending", "running"], cancellation);

        var bySlot = instances.OrderBy(instance => instance.LaunchTime).ToLookup(instance => instance.Tags.Value(SlotTag));
        var slots = groups
            .Where(group => bySlot.Contains(group.Slot) && presentGoal.IndexOf(group.Slot) >= 0)
            .Select(group => new SpotSlot(group, [.. bySlot[group.Slot]]))
            .Where(slot => slot.Group.LaunchesSpot || slot.SpotInstances.Any());
        return [.. slots.OrderBy(slot => slot.Name, StringComparer.Ordinal)];
    }

    /// <summary>Adds a warning and the next step if a slot is on Spot, or a warning that this could not be checked.</summary>
    public Task<StageOutcome> WarnAsync(StageOutcome outcome, CancellationToken cancellation) => AwsFailures.OrElse(
        failure => outcome.Warn($"the slots were not checked for Spot instances: {failure.Message}"), async () =>
    {
        var slots = await FindAsync(cancellation);
        return slots is [] ? outcome : outcome.Warn(Warning(slots.Select(slot => slot.Name)), NextStep);
    });

    /// <summary>
    /// Wraps the EC2 adapter so that a terminated Spot instance is replaced by an On-Demand instance. The wrapper switches the Auto Scaling
    /// group to On-Demand just before it terminates the instance.
    /// </summary>
    public IInstancePort Wrap(IInstancePort port) => new OnDemandSwitchPort(this, port);

    private async Task SwitchToOnDemandAsync(SlotGroup group, CancellationToken cancellation)
    {
        using var http = await aws.SigningWriteClientAsync(ScalingActivities.Service);
        await new SlotGroups(http).SwitchToOnDemandAsync(group, cancellation);
    }

    private sealed class OnDemandSwitchPort(SpotSlots spot, IInstancePort port) : IInstancePort
    {
        public ValueTask<InstanceSnapshot> ReadAsync(Goal goal, CancellationToken cancellation) => port.ReadAsync(goal, cancellation);

        public async ValueTask TerminateAsync(string instanceId, CancellationToken cancellation)
        {
            var slots = await spot.FindAsync(cancellation);
            var slot = slots.Find(each => each.Instances.Any(instance => instance.InstanceId == instanceId));
            if (slot is { Group.LaunchesSpot: true }) await spot.SwitchToOnDemandAsync(slot.Group, cancellation);

            // Also terminate any Spot instance that Auto Scaling has already launched as a replacement.
            foreach (var id in (slot?.SpotInstances ?? []).Union([instanceId])) await port.TerminateAsync(id, cancellation);
        }
    }
}
