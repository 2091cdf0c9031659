using Quorum.Rollout.Observing;

namespace Quorum.Rollout;

/// <summary>How a slot's state follows from what was read.</summary>
internal sealed partial class RollView
{
    /// <summary>The instances' clocks and that of ECS may differ by this much.</summary>
    private static readonly TimeSpan ClockSkew = TimeSpan.FromSeconds(5);

    private readonly bool _oursAreBack;
    private SlotSet? _unfit;
    private Rules.Obstacle?[]? _wouldLose;
    private Rules.Obstacle?[]? _cannotReturn;

    private void Sort(int slot)
    {
        var service = Ecs.Slots[slot];
        if (IsReadTooEarly(slot, service)) ReadTooEarly = slot;
        if (!service.Exists)
        {
            Missing |= SlotSet.Of(slot);
            return;
        }
        if (IsSetByOthers(slot, service)) SetByOthers = slot;
        var behind = InstanceToReplace(slot);
        if (IsWithoutAgent(slot) && (service.Desired > 0 || service.LiveTasks > 0)) SortWithoutAgent(slot, service);
        else if (service.Desired == 0) SortStopped(slot, service, behind);
        else SortWanted(slot, service, behind);
    }

    /// <summary>Its node may run whatever ECS was told. So it stays outdated, and under the rules, until its instance is ended.</summary>
    private void SortWithoutAgent(int slot, SlotService service)
    {
        var only = SlotSet.Of(slot);
        Outdated |= only;
        WithoutAgent |= only;
        if (service.Desired == 0) Leaving |= only;
        if (!Cluster.Joined.Contains(slot) && IsOut(service)) OutOfCluster |= only;
    }

    private void SortStopped(int slot, SlotService service, InstanceView? behind)
    {
        var only = SlotSet.Of(slot);
        var needsItsInstance = Goal.Slots[slot].Target is { } target && target != service.TaskDefinition;
        if (service.LiveTasks > 0) Stopping |= only;
        else if (behind is not null && (IsOurs(slot) || needsItsInstance || (_oursAreBack && !service.InstanceReady))) ToReplace |= only;
        else if (HasWhereToStart(slot, service, behind)) Stopped |= only;
        else AwaitingInstance |= only;
    }

    private void SortWanted(int slot, SlotService service, InstanceView? behind)
    {
        var only = SlotSet.Of(slot);
        var target = Goal.Slots[slot];
        var joined = Cluster.Joined.Contains(slot) && !IsGhost(slot, service);
        if (target.Target is not null && service.TaskDefinition != target.Target)
        {
            Outdated |= only;
            if (service.LiveTasks > 1 || service.Task is { Phase: TaskPhase.Stopping }) Leaving |= only;
            if (!joined && IsOut(service)) OutOfCluster |= only;
            return;
        }
        var isUpByEcsAlone = !ClusterRead && Policy.EcsAlone && service.Task is { Health: TaskHealth.Healthy };
        if ((joined || isUpByEcsAlone) && RunsItsRevision(service))
        {
            if (behind is null) Up |= only;
            else Outdated |= only;
            if (HasWrongImage(service.Task!, target)) WithWrongImage = slot;
            return;
        }
        if (HasFailed(slot, service))
        {
            // It does not come by waiting, and the instance may be the cause: that one is going to be replaced.
            if (behind is not null && (_oursAreBack || IsOurs(slot)) && !joined && IsOut(service))
            {
                Outdated |= only;
                OutOfCluster |= only;
                return;
            }
            Failed |= only;
        }
        Starting |= only;
    }

    // ---- instances ----------------------------------------------------------------------------------------------------------------------

    /// <summary>The slot's instance, when it is behind and this roll has not replaced it already.</summary>
    private InstanceView? InstanceToReplace(int slot)
    {
        if (Observation.Instances?.BehindOf(slot, Goal) is not { } behind) return null;
        if (Record.ReplacedOf(slot) is not { } replaced || replaced == behind.Id) return behind;
        // EC2 may schedule an event for the new instance before an interrupted roll is resumed.
        if (behind.Id == Goal.Slots[slot].Unwanted?.Id) return behind;
        CameBehind = slot;
        return null;
    }

    /// <summary>Somebody wants this very instance to go, and ECS can neither stop nor start a task on it.</summary>
    private bool IsWithoutAgent(int slot) =>
        !Ecs.Slots[slot].InstanceReady && InstanceToReplace(slot) is { } behind && behind.Id == Goal.Slots[slot].Unwanted?.Id;

    /// <summary>
    /// This roll stopped it. A slot that somebody else stopped is started as it is first: an instance is replaced in its turn, not because
    /// its slot happens to be down. One that nothing can start on is replaced only while no slot is down by our hand.
    /// </summary>
    private bool IsOurs(int slot) => Record.TouchedSlots.Contains(slot);

    private bool AreOursBack() =>
        Record.TouchedSlots.IsWithin(Cluster.Joined) && Record.TouchedSlots.All(slot => Ecs.Slots[slot].Desired > 0);

    private bool HasWhereToStart(int slot, SlotService service, InstanceView? behind)
    {
        if (Goal.Slots[slot].Launch is null) return true;
        if (behind is not null || CameBehind == slot) return service.InstanceReady;
        // While the former instance's agent still seems connected, ECS would place the task there.
        return Observation.Instances?.OnlyOf(slot) is { } only && only.Id == service.ReadyInstance;
    }

    // ---- the node -----------------------------------------------------------------------------------------------------------------------

    private static bool RunsItsRevision(SlotService service) =>
        service is { LiveTasks: 1, Task: { Phase: TaskPhase.Running } task } && task.TaskDefinition == service.TaskDefinition;

    private static bool HasWrongImage(TaskView task, RollSlot target) =>
        target.Digest.Length > 0 && task.Digest.Length > 0 && task.Digest != target.Digest;

    /// <summary>The cluster still lists the process that was stopped: it notices a loss late, or was read before.</summary>
    private bool IsGhost(int slot, SlotService service)
    {
        if (Cluster.Nodes[slot]?.StartedAt is not { } started) return false;
        var latest = started + ClockSkew;
        // A task that took long to end may end after the next one began: what began with the present task is the present task.
        if (service.Task?.StartedAt is { } begun && latest >= begun) return false;
        return latest < service.LastStop?.StoppedAt || latest < service.LastFailure?.StoppedAt;
    }

    /// <summary>Without a running task there is no node; a healthy one may be one that we merely cannot reach.</summary>
    private bool IsOut(SlotService service)
    {
        if (!ClusterRead && Policy.EcsAlone) return true;
        if (!IsEcsBelieved) return false;
        if (service.Task is not { Phase: TaskPhase.Running } task) return true;
        if (!ClusterRead) return service.FailedTasks > 0 && task.Health != TaskHealth.Healthy;
        // Another cluster cannot tell who is in ours.
        if (Rules.ClusterRules.SameCluster(this, SlotSet.Empty) is not null) return false;
        return service.FailedTasks > 0 || Now - (task.StartedAt ?? service.DeploymentStarted) > Policy.JoinBudget;
    }

    private bool HasFailed(int slot, SlotService service)
    {
        if (service.Rollout == RolloutState.Failed || service.FailedTasks >= Policy.MaxFailedTasks) return true;
        // Whether it joined is not known while the cluster cannot be read.
        if (!ClusterRead) return false;
        return Now - Memory.AwaitedSince(slot, service.DeploymentStarted) > Policy.JoinBudget;
    }

    // ---- the service --------------------------------------------------------------------------------------------------------------------

    private bool IsReadTooEarly(int slot, SlotService service)
    {
        if (Memory.WriteOf(slot) is not { } write || Ecs.At - write.At >= Policy.StaleReadWindow) return false;
        return service.Desired != write.Desired
            || service.TaskDefinition != write.TaskDefinition
            || IsOtherDeployment(service, write);
    }

    private bool IsSetByOthers(int slot, SlotService service) =>
        Goal.Slots[slot].Target is not null && (HasForeignRevision(slot, service) || IsTakenBack(slot, service));

    private bool HasForeignRevision(int slot, SlotService service)
    {
        var (revision, target, previous) = (service.TaskDefinition, Goal.Slots[slot], Record.PreviousOf(slot));
        return revision != target.Target
            && revision != target.Abandoned
            && revision != previous?.TaskDefinition
            && revision != previous?.Found;
    }

    /// <summary>
    /// Our own call brought the target, and another deployment than the one it returned took it away again. Being stable on the earlier
    /// revision is no success.
    /// </summary>
    private bool IsTakenBack(int slot, SlotService service)
    {
        var target = Goal.Slots[slot].Target;
        return Memory.WriteOf(slot) is { Desired: > 0 } write
            && write.TaskDefinition == target
            && service.TaskDefinition != target
            && IsOtherDeployment(service, write);
    }

    private static bool IsOtherDeployment(SlotService service, ServiceWrite write) =>
        write.Deployment is not null && service.Deployment is not null && service.Deployment != write.Deployment;

}
