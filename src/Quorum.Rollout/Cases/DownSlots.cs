namespace Quorum.Rollout.Cases;

/// <summary>Slots without a running node. They only ever get better by being started, whatever else is wrong.</summary>
internal static class DownSlots
{
    /// <summary>
    /// A slot that somebody else stopped gets the new revision now. It is noted first, so that there is a way back for it too.
    /// </summary>
    public static Decision? StoppedByOthers(RollView view)
    {
        if (view.Bootstrapped is null || view.Record.Direction == RollDirection.Back) return null;
        var revised = view.Stopped.Where(slot => !view.Goal.Refreshes || view.Goal.Slots[slot].Target is not null);
        var unnoted = (view.ToReplace | revised) - view.Record.TouchedSlots;
        return unnoted.IsEmpty ? null : new Decision(DecisionKind.OpenSet, view.Record.OpenSet | unnoted, Next: Reads.None);
    }

    /// <summary>
    /// Not while another slot is on its way out of the cluster: with the first one back all copies may be started, and then Elasticsearch
    /// moves shards to the node that is about to end.
    /// </summary>
    public static Decision? Stopped(RollView view)
    {
        var leaving = (view.Stopping & view.Cluster.Joined).Where(slot => view.Now - StoppingSince(view, slot) <= view.Policy.StopTimeout);
        return view.Stopped.IsEmpty || !leaving.IsEmpty ? null : new Decision(DecisionKind.Start, view.Stopped);
    }

    public static Decision? Stopping(RollView view)
    {
        if (view.Stopping.IsEmpty) return null;
        var stuck = view.Stopping.Where(slot => view.Now - StoppingSince(view, slot) > view.Policy.StopTimeout + view.Policy.StopGrace);

        // An agent that has come back between two runs has only just sent its SIGTERM.
        if (view.Now - view.Memory.StartedAt < view.Policy.StopTimeout) stuck = stuck.Where(slot => !view.Ecs.Slots[slot].InstanceReady);
        var next = MovesDuringAStop.NeedMonitoring(view) ? Reads.Both : Reads.Ecs;
        return stuck.IsEmpty
            ? new Decision(DecisionKind.Wait, view.Stopping, WaitFor.TaskStopped, Next: next)
            : Decider.Halt(HaltReason.StopStuck, view, stuck.First);
    }

    /// <summary>A read that does not show the stop request yet counts from our own write. The end of its instance counts anew.</summary>
    private static DateTimeOffset StoppingSince(RollView view, int slot)
    {
        var since = view.Ecs.Slots[slot].Task?.StoppingAt ?? view.Memory.WriteOf(slot)?.At ?? view.Memory.StartedAt;
        return view.Record.ReplacedOf(slot) is not null && view.Memory.ReplacedAt > since ? view.Memory.ReplacedAt : since;
    }

    /// <summary>In a version change new slots come last.</summary>
    public static Decision? WithoutService(RollView view) => view.Missing.IsEmpty || (view.IsVersionChange && view.ClusterRead)
        ? null
        : new Decision(DecisionKind.Create, view.Missing, Next: Reads.Ecs);

    public static Decision? Starting(RollView view)
    {
        if (view.Starting.IsEmpty) return null;
        if (!view.ClusterRead)
        {
            // Without a master nothing joins: when voters are down with a revision that they cannot run, they come first.
            if (!view.Policy.EcsAlone && view.Outdated.Overlaps(view.OutOfCluster)) return null;
            var unreadable = HaltReason.ClusterUnreadable(view.Cluster.Unread!);
            return Decider.Wait(view, WaitFor.Join, unreadable, view.Policy.JoinBudget, view.Starting);
        }
        return view.Record.TouchedSlots.Overlaps(view.Starting)
            ? new Decision(DecisionKind.Wait, view.Starting, WaitFor.Join)
            : Decider.Wait(view, WaitFor.Join, HaltReason.SlotNotUp(view, view.Starting.First), view.Policy.JoinBudget, view.Starting);
    }
}
