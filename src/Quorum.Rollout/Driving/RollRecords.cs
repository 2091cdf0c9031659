using System.Collections.Immutable;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Driving;

/// <summary>How a run finds its record: it goes on with an unfinished roll to the same goal, or begins one.</summary>
internal static class RollRecords
{
    private const int IdEntropy = 0x10000;

    /// <summary>True when <paramref name="record"/> is an unfinished roll to this goal.</summary>
    public static bool GoesOn(RollRecord? record, Goal goal) =>
        record is { End: RollEnd.Running or RollEnd.Halted } && record.Fingerprint == goal.Fingerprint;

    public static RollRecord For(RollRecord? found, Goal goal, EcsSnapshot ecs, ClusterSnapshot cluster, DateTimeOffset now, double chance)
    {
        if (GoesOn(found, goal)) return found!.End == RollEnd.Running ? found : AfterHalt(found, now);
        var unfinished = found is { End: RollEnd.Running or RollEnd.Halted or RollEnd.Superseded, ChangesRoles: false } ? found : null;
        var fresh = new RollRecord
        {
            RollId = $"{now.UtcDateTime:yyyyMMdd-HHmmss}-{(int)(chance * IdEntropy):x4}",
            Fingerprint = goal.Fingerprint,
            Since = now,
            Previous = [.. Enumerable.Range(0, goal.Slots.Length).Select(slot => Previous(slot, ecs, cluster, unfinished))],
            Intended = RollRecord.IntendedAfter(found, goal, ecs),
            Nodes = found?.Nodes ?? [],
            Held = unfinished?.Held ?? [],
            AllocationSet = found?.AllocationSet ?? false,
            ChangesRoles = goal.Slots.Zip(ecs.Slots, GetsOtherRoles).Contains(true)
                || (found is { ChangesRoles: true } && !found.OpenSet.IsWithin(cluster.Joined)),
            LastPace = found is { Pace.IsKnown: true } ? found.Pace : found?.LastPace ?? default,
        };
        return unfinished?.Fingerprint == goal.Fingerprint ? KeepTouched(fresh, unfinished, goal, ecs) : fresh;
    }

    /// <summary>
    /// The record of an unfinished roll, after a later run has found every slot on its revision. Slots that are not on what they ran
    /// before stay touched, so that they can be taken back.
    /// </summary>
    /// <returns>Null when it is up to date already, or when the run left some of its slots as they were.</returns>
    internal static RollRecord? Finished(RollRecord? found, Goal goal, Observation seen)
    {
        if (found is null || seen.Cluster.Unread is not null) return null;

        // The goal can be met without a roll, as when the team has adopted a manual change.
        var updated = found with { Intended = RollRecord.IntendedAfter(found, goal, seen.Ecs) };
        if (found.End is not (RollEnd.Running or RollEnd.Halted))
            return updated.Intended.SequenceEqual(found.Intended) ? null : updated;
        if (!found.TouchedSlots.All(slot => goal.Slots[slot].Target is not null)) return null;
        var touched = found.Touched.RemoveAll(touch => found.PreviousOf(touch.Slot)?.TaskDefinition == goal.Slots[touch.Slot].Target);
        return updated.TurnForward() with
        {
            End = RollEnd.Completed,
            EndReason = "",
            Touched = touched,
            AllocationSet = seen.Record.AllocationSet,
        };
    }

    /// <summary>
    /// A person has looked: earlier stops are judged, the budgets start anew, an instance that came wrong may be replaced once more.
    /// </summary>
    private static RollRecord AfterHalt(RollRecord halted, DateTimeOffset now) =>
        halted with { End = RollEnd.Running, EndReason = "", Since = now, Replaced = [] };

    /// <summary>What the way back leads to: what the slot runs now, or what ran before an unfinished roll put that there.</summary>
    private static PreviousRevision? Previous(int slot, EcsSnapshot ecs, ClusterSnapshot cluster, RollRecord? unfinished)
    {
        if (ecs.Slots[slot] is not { Exists: true, TaskDefinition: { } running } service) return null;
        if (unfinished?.PreviousOf(slot) is { } proven && running != proven.TaskDefinition)
        {
            // Put there by that roll, or by one before it, which it found unfinished itself.
            var isUnproven = unfinished.TouchedSlots.Contains(slot) || running == proven.Found;
            if (isUnproven) return proven with { Found = running };
        }
        return new PreviousRevision(running, cluster.Nodes[slot]?.Version ?? service.Version);
    }

    /// <summary>
    /// A superseded roll to the same goal had taken slots down or to it already. They stay touched: a slot that does not come back must
    /// have a way back, and what it ran before only the old record knows.
    /// </summary>
    private static RollRecord KeepTouched(RollRecord fresh, RollRecord found, Goal goal, EcsSnapshot ecs)
    {
        var touched = found.Touched.RemoveAll(touch => !IsDownOrArrived(touch.Slot, goal, ecs));
        return touched.IsEmpty
            ? fresh
            : fresh with { Replaced = found.Replaced, Touched = touched, SetsDone = found.SetsDone, CanaryDone = found.CanaryDone };
    }

    private static bool GetsOtherRoles(RollSlot slot, SlotService service) =>
        slot.Target is not null && slot.Target != service.TaskDefinition && service.Roles is { } now && now.Duties() != slot.Roles.Duties();

    private static bool IsDownOrArrived(int slot, Goal goal, EcsSnapshot ecs) =>
        ecs.Slots[slot].Desired == 0 || ecs.Slots[slot].TaskDefinition == goal.Slots[slot].Target;
}
