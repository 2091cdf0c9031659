using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Base.Cluster.Deployments.Points;

/// <summary>A roll that the history does not have.</summary>
/// <param name="HasChanges">True if the slots still run a change that a rollback would undo.</param>
internal sealed record UnlistedRoll(RollbackPoint Point, bool HasChanges);

/// <summary>
/// Records the rollback point in a deployment's entry: the task definition revisions that the slots ran before it changed the nodes.
/// </summary>
internal sealed class RollbackPoints(ProvisionedCluster cluster)
{
    private readonly RevisionStore _revisions = new(cluster);

    private DeployedStore Store => cluster.Context.Deployed;

    /// <summary>
    /// Converts the record of the last roll into a rollback point, for a history that has none. Releases before 1.4.0 stored only that
    /// record.
    /// </summary>
    /// <returns>Null if the history has a point, or if the record shows no restart.</returns>
    public async Task<UnlistedRoll?> ReadUnlistedRollAsync(Deployed deployed, bool throwIfUnknown, CancellationToken cancellation)
    {
        if (deployed.LastChange?.Revisions is not null) return null;

        var goal = cluster.PresentGoal;
        if (await cluster.Site.Store.ReadRecordAsync(goal, cancellation) is not { } roll) return null;

        var current = await cluster.Site.CurrentRevisionsAsync(cancellation);
        SlotSet slots;
        try
        {
            slots = SlotsToRollBack.Of(roll, goal, [.. goal.Slots.Select(slot => current.GetValueOrDefault(slot.Name))]);
        }
        catch (StageException) when (!throwIfUnknown)
        {
            return null;
        }

        if ((roll.TouchedSlots | slots).IsEmpty) return null;

        var revisions = RevisionsBefore(roll, goal, slots, current);
        var point = new RollbackPoint(roll.RollId, revisions) { IsFinished = roll.End == RollEnd.Completed };
        var hasChanges = await FindChangedAsync(revisions, current, cancellation) is not [];
        var isAtPoint = !revisions.Except(current).Any();
        return hasChanges || isAtPoint || !point.IsFinished ? new(point, hasChanges) : null;
    }

    public Task SaveAsync(UnlistedRoll roll, CancellationToken cancellation) =>
        Store.RecordAsync(new DeploymentStep(StepKind.UnlistedRoll, StepState.Applied) { Point = roll.Point }, cancellation);

    /// <summary>Keeps the last roll's point in the history. Call this before another roll overwrites the record.</summary>
    public async Task SaveLastRollPointAsync(CancellationToken cancellation)
    {
        var deployed = await Store.ReadAsync(cancellation);
        var roll = await ReadUnlistedRollAsync(deployed, throwIfUnknown: false, cancellation);
        if (roll is { HasChanges: true }) await SaveAsync(roll, cancellation);
    }

    /// <summary>
    /// Records that this run's deployment is about to stop or create its first slot. A roll that only renews certificates, replaces
    /// instances or adds slots gets no rollback point, and a roll that is not part of a deployment is not recorded.
    /// </summary>
    public async Task BeginAsync(Goal goal, RollRecord roll, CancellationToken cancellation)
    {
        if (Store.StepOf(StepKind.Nodes) is not { State: StepState.Planned or StepState.Begun } step) return;

        // A step that already has its point is recorded again, because the write may have failed the first time.
        if (step.Point is null) step = await WithRollbackPointAsync(step, goal, roll, cancellation);
        await Store.RecordAsync(step with { State = StepState.Begun }, cancellation);
    }

    /// <summary>
    /// Returns true if no slot has this run's change any more. An automatic rollback does not reach the slots that the deployment added.
    /// </summary>
    public async Task<bool> IsUndoneAsync(CancellationToken cancellation)
    {
        if (Store.StepOf(StepKind.Nodes)?.Point is not { } point) return false;

        var current = await cluster.Site.CurrentRevisionsAsync(cancellation);
        return current.Keys.All(point.Revisions.ContainsKey) && await FindChangedAsync(point.Revisions, current, cancellation) is [];
    }

    private async Task<DeploymentStep> WithRollbackPointAsync(
        DeploymentStep step, Goal goal, RollRecord roll, CancellationToken cancellation)
    {
        var revisions = await VerifiedRevisionsAsync(goal, roll, cancellation);
        var before = await _revisions.ReadAsync(revisions, cancellation);
        var after = await _revisions.ReadAsync(RevisionStore.TargetsOf(goal), cancellation);
        if (after.Keys.FirstOrDefault(IsChanged) is not { } changedSlot) return step;

        var next = after[changedSlot];
        var previous = before.GetValueOrDefault(changedSlot) ?? before.Values.FirstOrDefault() ?? next;
        var secrets = Manifest.OfSecrets(previous.Secrets).ChangesTo(Manifest.OfSecrets(next.Secrets));
        return step with
        {
            Point = new(roll.RollId, revisions) { Secrets = next.Secrets },
            Changes = [.. step.Changes ?? [], .. secrets],
        };

        bool IsChanged(string slot) => before.TryGetValue(slot, out var revision)
            ? revision.HasRevertibleChangesIn(after[slot])
            : before.Values.All(other => other.Image != after[slot].Image);
    }

    /// <summary>Returns the slots' revisions before the roll, but never a revision that only an unfinished deployment has run.</summary>
    private async Task<Dictionary<string, string>> VerifiedRevisionsAsync(Goal goal, RollRecord roll, CancellationToken cancellation)
    {
        var before = RevisionsBefore(roll, goal, goal.All, await cluster.Site.CurrentRevisionsAsync(cancellation));
        if ((await Store.ReadAsync(cancellation)).LastChange is not { IsUnfinished: true, Revisions: { } verifiedRevisions }) return before;

        foreach (var slot in await FindChangedAsync(verifiedRevisions, before, cancellation)) before[slot] = verifiedRevisions[slot];
        return before.IntersectBy(verifiedRevisions.Keys, slot => slot.Key).ToDictionary();
    }

    /// <summary>
    /// Returns the revision before the roll for each of the given slots, and the current revision for the others. Slots that the roll
    /// added are left out.
    /// </summary>
    private static Dictionary<string, string> RevisionsBefore(RollRecord roll, Goal goal, SlotSet slots, Dictionary<string, string> current)
    {
        var before = new Dictionary<string, string>(current);
        foreach (var slot in goal.All)
        {
            var name = goal.Slots[slot].Name;
            if (roll.PreviousOf(slot) is not { } previous) before.Remove(name);
            else if (slots.Contains(slot)) before[name] = previous.TaskDefinition;
        }

        return before;
    }

    /// <summary>
    /// Compares two task definition revisions of each slot, and returns the slots that have a change to roll back. Differences that a
    /// rollback never reverts, such as renewed certificates, do not count.
    /// </summary>
    private async Task<List<string>> FindChangedAsync(
        IReadOnlyDictionary<string, string> earlier, IReadOnlyDictionary<string, string> later, CancellationToken cancellation)
    {
        var before = await _revisions.ReadAsync(earlier.Except(later), cancellation);
        var after = await _revisions.ReadAsync(later.Except(earlier), cancellation);
        return [.. before.Keys.Intersect(after.Keys).Where(slot => before[slot].HasRevertibleChangesIn(after[slot]))];
    }
}
