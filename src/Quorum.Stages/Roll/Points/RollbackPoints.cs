using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;

namespace Quorum.Roll.Points;

/// <summary>
/// Stores the rollback point: the task definition revisions that the slots ran before the last change to the nodes. The point is stored
/// separately from the last roll's progress, which every roll overwrites.
/// </summary>
internal sealed class RollbackPoints(ProvisionedCluster cluster)
{
    private readonly RevisionStore _revisions = new(cluster);

    private DeployedStore Store => cluster.Context.Deployed;

    /// <summary>Returns the revisions that Rollback would return to, or null if no deployment is known to have changed the nodes.</summary>
    public async Task<RollbackPoint?> FindAsync(DeploymentHistory history, CancellationToken cancellation)
    {
        if (history.RollbackPoint is { } kept) return kept;
        if (await OfLastRollAsync(cancellation) is not { } point) return null;

        var current = await cluster.Site.CurrentAsync(cancellation);
        var isReached = !point.Revisions.Except(current).Any();
        return isReached || !point.IsFinished || await ChangedAsync(point.Revisions, current, cancellation) is not [] ? point : null;
    }

    /// <summary>
    /// Derives the revisions to roll back to from the record of the last roll, and saves them. Releases before 1.4.0 stored only that
    /// record. Call this before another roll overwrites the record.
    /// </summary>
    public async Task KeepLastRollAsync(CancellationToken cancellation)
    {
        if ((await Store.ReadRecordAsync(cancellation)).History.RollbackPoint is not null) return;
        if (await OfLastRollAsync(cancellation, mustBeKnown: false) is not { } point) return;
        if (await ChangedAsync(point.Revisions, await cluster.Site.CurrentAsync(cancellation), cancellation) is []) return;

        await Store.ChangeAsync(now => now with { History = now.History with { RollbackPoint = point } }, cancellation);
    }

    /// <summary>
    /// Updates the revisions that Rollback would return to. Call this before a deployment stops its first slot. A roll that only renews
    /// certificates or replaces instances leaves the saved revisions unchanged.
    /// </summary>
    public async Task MoveAsync(Goal goal, RollRecord roll, CancellationToken cancellation)
    {
        var targets = RevisionStore.TargetsOf(goal);
        var before = Before(roll, goal, goal.All, await cluster.Site.CurrentAsync(cancellation));
        if (await ChangedAsync(before, targets, cancellation) is not [var changed, ..]) return;

        // A revision from an unfinished deployment was never verified, so keep the earlier revision as the rollback target.
        if ((await Store.ReadRecordAsync(cancellation)).History.RollbackPoint is { IsFinished: false } unfinished)
        {
            foreach (var slot in await ChangedAsync(unfinished.Revisions, before, cancellation)) before[slot] = unfinished.Revisions[slot];
        }

        var old = (await _revisions.ReadAsync(before, cancellation))[changed];
        var next = (await _revisions.ReadAsync(targets, cancellation))[changed];
        var secrets = Manifest.OfSecrets(old.Secrets).Describe(Manifest.OfSecrets(next.Secrets));
        await Store.ChangeAsync(WithPoint, cancellation);

        DeploymentRecord WithPoint(DeploymentRecord now)
        {
            var point = new RollbackPoint(roll.RollId, before) { Number = Store.NumberIn(now.Deployed), Secrets = next.Secrets };
            return now.Listing(secrets) with { History = now.History with { RollbackPoint = point } };
        }
    }

    private async Task<RollbackPoint?> OfLastRollAsync(CancellationToken cancellation, bool mustBeKnown = true)
    {
        var present = cluster.PresentGoal;
        if (await cluster.Site.Store.ReadRecordAsync(present, cancellation) is not { } roll) return null;

        var current = await cluster.Site.CurrentAsync(cancellation);
        try
        {
            var back = SlotsToRollBack.Of(roll, present, [.. present.Slots.Select(slot => current.GetValueOrDefault(slot.Name))]);
            if ((roll.TouchedSlots | back).IsEmpty) return null;

            return new(roll.RollId, Before(roll, present, back, current)) { IsFinished = roll.End == RollEnd.Completed };
        }
        catch (StageException) when (!mustBeKnown)
        {
            return null;
        }
    }

    /// <summary>Returns the revision before the roll for each of the given slots, and the current revision for all other slots.</summary>
    private static Dictionary<string, string> Before(RollRecord roll, Goal goal, SlotSet slots, Dictionary<string, string> current)
    {
        var before = new Dictionary<string, string>(current);
        foreach (var slot in slots)
        {
            if (roll.PreviousOf(slot) is { } previous) before[goal.Slots[slot].Name] = previous.TaskDefinition;
        }

        return before;
    }

    /// <summary>
    /// Compares two task definition revisions of each slot, and returns the slots that have a change to roll back. Differences that a
    /// rollback never reverts, such as renewed certificates, do not count.
    /// </summary>
    private async Task<List<string>> ChangedAsync(
        IReadOnlyDictionary<string, string> earlier, IReadOnlyDictionary<string, string> later, CancellationToken cancellation)
    {
        var before = await _revisions.ReadAsync(earlier.Except(later), cancellation);
        var after = await _revisions.ReadAsync(later.Except(earlier), cancellation);
        return [.. before.Keys.Intersect(after.Keys).Where(slot => before[slot].IsChangedIn(after[slot]))];
    }
}
