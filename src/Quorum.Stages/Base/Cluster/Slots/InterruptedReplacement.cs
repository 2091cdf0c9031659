using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// Finishes replacing a slot's EC2 instance after a roll was interrupted. This must happen before the slot starts again. Otherwise the slot
/// could have no instance, or start on a Spot instance that Auto Scaling is about to terminate.
/// </summary>
internal sealed class InterruptedReplacement(RollSite site, SpotSlots spot, Policy policy, IClock clock)
{
    private Goal PresentGoal => site.PresentGoal;

    public async Task FinishAsync(CancellationToken cancellation)
    {
        // SSM records which instances the interrupted roll was replacing. If SSM cannot be read, assume none, so that the slots can still
        // start.
        var oldInstanceBySlot = await AwsFailures.OrElse(_ => [], () => StoppedForReplacementAsync(cancellation));
        if (oldInstanceBySlot.Count == 0) return;

        await AwsFailures.Explain(
            "The interrupted replacement of an instance could not be finished",
            "autoscaling:DescribeAutoScalingGroups, ec2:DescribeInstances, ec2:TerminateInstances",
            async () =>
            {
                var terminated = await TerminateLeftoverSpotAsync(oldInstanceBySlot, cancellation);
                return await AwaitNewInstancesAsync(oldInstanceBySlot, terminated, cancellation);
            });
    }

    /// <returns>The id of the instance that the roll was replacing, by the slot's index.</returns>
    private async Task<Dictionary<int, string>> StoppedForReplacementAsync(CancellationToken cancellation)
    {
        var record = await site.Store.ReadRecordAsync(PresentGoal, cancellation);
        if (record is null or { End: RollEnd.Completed } || record.Replaced.All(id => id is null)) return [];

        var services = (await site.Ecs.ReadAsync(PresentGoal, cancellation)).Slots;
        var stopped = PresentGoal.All.Where(slot => record.ReplacedOf(slot) is not null && services[slot] is { Desired: 0, LiveTasks: 0 });
        return stopped.AsEnumerable().ToDictionary(slot => slot, slot => record.ReplacedOf(slot)!);
    }

    private async Task<List<string>> TerminateLeftoverSpotAsync(Dictionary<int, string> oldInstanceBySlot, CancellationToken cancellation)
    {
        var onSpot = await spot.FindAsync(cancellation);
        var switched = onSpot.Where(slot => !slot.Group.LaunchesSpot && oldInstanceBySlot.ContainsKey(PresentGoal.IndexOf(slot.Name)));
        var instances = switched.SelectMany(slot => slot.SpotInstances).ToList();
        foreach (var id in instances) await site.Instances.TerminateAsync(id, cancellation);
        return instances;
    }

    /// <summary>Waits for the replacement instances. A timeout is not reported here, but by the command that starts the slot.</summary>
    private ValueTask<bool> AwaitNewInstancesAsync(
        Dictionary<int, string> oldInstanceBySlot, List<string> terminated, CancellationToken cancellation)
    {
        var slots = PresentGoal.All.Where(oldInstanceBySlot.ContainsKey);
        var wait = new Wait($"the new instance of {PresentGoal.Names(slots)}", policy.InstanceBudget, policy.Poll.Longest, clock);
        return wait.UntilAsync(HaveLaunchedAsync, cancellation);

        async Task<bool> HaveLaunchedAsync()
        {
            var instances = await site.Instances.ReadAsync(PresentGoal, cancellation);
            var services = (await site.Ecs.ReadAsync(PresentGoal, cancellation)).Slots;

            // Do not wait for a new instance if the slot still has its old one: the roll was interrupted before terminating that instance.
            return slots.All(slot => instances.OnlyOf(slot)?.Id is { } id
                && !terminated.Contains(id)
                && (id == services[slot].ReadyInstance || id == oldInstanceBySlot[slot]));
        }
    }
}
