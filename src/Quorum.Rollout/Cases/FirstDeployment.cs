using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Cases;

/// <summary>There is no data yet, so all slots come at once and no rule about copies applies.</summary>
internal static class FirstDeployment
{
    public static Decision? HasNotFormedTheCluster(RollView view)
    {
        if (view.Bootstrapped is not null) return null;
        var cluster = view.Cluster;
        if (!view.Missing.IsEmpty) return new Decision(DecisionKind.Create, view.Missing, Next: Reads.Ecs);
        var formed = cluster.ClusterUuid.Length > 0 && cluster.ElectedMaster >= 0;
        if (formed && cluster.Health == HealthStatus.Green && view.Away.IsEmpty)
        {
            return new Decision(DecisionKind.MarkBootstrapped, view.Goal.All, Next: Reads.None);
        }
        // It was formed, the runner died before it noted so, and another goal came meanwhile. That is an ordinary roll.
        if (formed && !view.Outdated.IsEmpty && view.Goal.Masters.IsWithin(cluster.Joined)) return null;
        if (!view.Stopped.IsEmpty) return new Decision(DecisionKind.Start, view.Stopped, Next: Reads.Ecs);
        if (!view.Stopping.IsEmpty) return new Decision(DecisionKind.Wait, view.Stopping, WaitFor.TaskStopped, Next: Reads.Ecs);

        // An earlier first deployment failed and another goal is given now: nothing was ever formed, nothing can be lost.
        var isAnyHealthy = view.Ecs.Slots.Any(service => service.Task is { Health: TaskHealth.Healthy });
        if (!formed && !isAnyHealthy && !view.Outdated.IsEmpty && view.Outdated.IsWithin(view.OutOfCluster))
        {
            return new Decision(DecisionKind.Stop, view.Outdated, Next: Reads.Ecs);
        }
        if (FailedSlots.Untried(view) is { IsEmpty: false } again) return new Decision(DecisionKind.Stop, again, Next: Reads.Ecs);
        if (!view.Failed.IsEmpty) return Decider.Halt(HaltReason.NotFormed, view, view.Failed.First);
        return Decider.Wait(view, WaitFor.Formation, HaltReason.NotFormed(view, view.Away.First), view.Policy.JoinBudget, view.Away);
    }
}
