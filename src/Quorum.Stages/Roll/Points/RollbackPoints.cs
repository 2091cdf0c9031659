using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;

namespace Quorum.Roll.Points;

/// <summary>Keeps what the slots ran before the last change to the nodes. The roll record cannot, because any roll replaces it.</summary>
internal sealed class RollbackPoints(ProvisionedCluster cluster)
{
    private readonly RevisionStore _revisions = new(cluster);

    private DeployedStore Store => cluster.Context.Deployed;

    /// <summary>Returns the point that a rollback goes back to, or null if no deployment is known to have changed the nodes.</summary>
    public async Task<RollbackPoint?> FindAsync(DeploymentHistory history, CancellationToken cancellation)
    {
        if (history.RollbackPoint is { } kept) return kept;
        if (await OfLastRollAsync(cancellation) is not { } point) return null;

        var current = await cluster.Site.CurrentAsync(cancellation);
        var isReached = !point.Revisions.Except(current).Any();
        return isReached || !point.IsFinished || await ChangedAsync(point.Revisions, current, cancellation) is not [] ? point : null;
    }

    /// <summary>A release before 1.4.0 kept only the roll record. Call this before another roll replaces that.</summary>
    public async Task KeepLastRollAsync(CancellationToken cancellation)
    {
        if ((await Store.ReadRecordAsync(cancellation)).History.RollbackPoint is not null) return;
        if (await OfLastRollAsync(cancellation, mustBeKnown: false) is not { } point) return;
        if (await ChangedAsync(point.Revisions, await cluster.Site.CurrentAsync(cancellation), cancellation) is []) return;

        await Store.ChangeAsync(now => now with { History = now.History with { RollbackPoint = point } }, cancellation);
    }

    /// <summary>Call this before a deployment's roll stops its first slot. A renewal or a new instance leaves the point as it is.</summary>
    public async Task MoveAsync(Goal goal, RollRecord roll, CancellationToken cancellation)
    {
        var targets = RevisionStore.TargetsOf(goal);
        var before = Before(roll, goal, goal.All, await cluster.Site.CurrentAsync(cancellation));
        if (await ChangedAsync(before, targets, cancellation) is not [var changed, ..]) return;

        // What an unfinished deployment has left on a slot was never proved, so it is nothing to go back to.
        if ((await Store.ReadRecordAsync(cancellation)).History.RollbackPoint is { IsFinished: false } unfinished)
        {
            foreach (var slot in await ChangedAsync(unfinished.Revisions, before, cancellation)) before[slot] = unfinished.Revisions[slot];
        }

        var former = (await _revisions.ReadAsync(before, cancellation))[changed];
        var next = (await _revisions.ReadAsync(targets, cancellation))[changed];
        var secrets = Manifest.OfSecrets(former.Secrets).Describe(Manifest.OfSecrets(next.Secrets));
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
            var back = SlotsToTakeBack.Of(roll, present, [.. present.Slots.Select(slot => current.GetValueOrDefault(slot.Name))]);
            if ((roll.TouchedSlots | back).IsEmpty) return null;

            return new(roll.RollId, Before(roll, present, back, current)) { IsFinished = roll.End == RollEnd.Completed };
        }
        catch (StageException) when (!mustBeKnown)
        {
            return null;
        }
    }

    /// <summary>Returns what these slots ran before a roll, and what the others run now.</summary>
    private static Dictionary<string, string> Before(RollRecord roll, Goal goal, SlotSet slots, Dictionary<string, string> current)
    {
        var before = new Dictionary<string, string>(current);
        foreach (var slot in slots)
        {
            if (roll.PreviousOf(slot) is { } previous) before[goal.Slots[slot].Name] = previous.TaskDefinition;
        }

        return before;
    }

    /// <summary>Names the slots whose two revisions differ in more than a restart, certificates, memory or the stack.</summary>
    private async Task<List<string>> ChangedAsync(
        IReadOnlyDictionary<string, string> earlier, IReadOnlyDictionary<string, string> later, CancellationToken cancellation)
    {
        var before = await _revisions.ReadAsync(earlier.Except(later), cancellation);
        var after = await _revisions.ReadAsync(later.Except(earlier), cancellation);
        return [.. before.Keys.Intersect(after.Keys).Where(slot => before[slot].IsChangedIn(after[slot]))];
    }
}
