using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;

namespace Quorum.Roll.Points;

/// <summary>
/// Records the rollback point in a deployment's entry: the task definition revisions that the slots ran before it changed the nodes.
/// </summary>
internal sealed class RollbackPoints(ProvisionedCluster cluster)
{
    private readonly RevisionStore _revisions = new(cluster);

    private DeployedStore Store => cluster.Context.Deployed;

    /// <summary>Reads the rollback point from the last roll's record, for a cluster whose history has none.</summary>
    public async Task<RollbackPoint?> FindFallbackPointAsync(CancellationToken cancellation)
    {
        if (await ReadLastRollPointAsync(cancellation) is not { } point) return null;

        var current = await cluster.Site.CurrentRevisionsAsync(cancellation);
        var isAtRollbackPoint = !point.Revisions.Except(current).Any();
        return isAtRollbackPoint || !point.IsFinished || await FindChangedAsync(point.Revisions, current, cancellation) is not []
            ? point
            : null;
    }

    /// <summary>
    /// Derives the revisions to roll back to from the record of the last roll, and saves them. Releases before 1.4.0 stored only that
    /// record. Call this before another roll overwrites the record.
    /// </summary>
    public async Task SaveLastRollPointAsync(CancellationToken cancellation)
    {
        if ((await Store.ReadAsync(cancellation)).LastChange?.Revisions is not null) return;
        if (await ReadLastRollPointAsync(cancellation, throwIfUnknown: false) is not { } point) return;
        if (await FindChangedAsync(point.Revisions, await cluster.Site.CurrentRevisionsAsync(cancellation), cancellation) is []) return;

        await SaveFallbackPointAsync(point, cancellation);
    }

    public Task SaveFallbackPointAsync(RollbackPoint point, CancellationToken cancellation) =>
        Store.RecordAsync(new DeploymentStep(StepKind.UnlistedRoll, StepState.Applied) { Point = point }, cancellation);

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

    private async Task<RollbackPoint?> ReadLastRollPointAsync(CancellationToken cancellation, bool throwIfUnknown = true)
    {
        var currentGoal = cluster.PresentGoal;
        if (await cluster.Site.Store.ReadRecordAsync(currentGoal, cancellation) is not { } roll) return null;

        var current = await cluster.Site.CurrentRevisionsAsync(cancellation);
        try
        {
            var slotsToRollBack =
                SlotsToRollBack.Of(roll, currentGoal, [.. currentGoal.Slots.Select(slot => current.GetValueOrDefault(slot.Name))]);
            if ((roll.TouchedSlots | slotsToRollBack).IsEmpty) return null;

            return new(roll.RollId, RevisionsBefore(roll, currentGoal, slotsToRollBack, current))
            {
                IsFinished = roll.End == RollEnd.Completed,
            };
        }
        catch (StageException) when (!throwIfUnknown)
        {
            return null;
        }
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
