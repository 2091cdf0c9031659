namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Removes the allocation filters, shutdown records and voting exclusions that Quorum set to remove or change a slot. This happens when the
/// slot's change is complete, is no longer declared, or cannot finish.
/// </summary>
internal static class Tidying
{
    public static ReshapeDecision? MarksAreNoLongerNeeded(ReshapeView view)
    {
        // Clear Quorum's voting exclusions before a run's first roll, because that roll would wait until no master is excluded.
        var excluded = view.HasRolled ? InProgress(view) & view.LosingVote : SlotSet.Empty;
        return Keep(view, Draining(view), excluded);
    }

    /// <summary>
    /// Cleans up after a halt. Slots normally keep draining, because cancelling would undo hours of shard relocation. Draining is cancelled
    /// only if it cannot finish, or if unassigned shard copies may need those slots.
    /// </summary>
    public static ReshapeDecision? AfterAHalt(ReshapeView view, IEnumerable<Finding> why)
    {
        var canFinish = view.Slots.ClusterRead
            && view.Cluster.Health == HealthStatus.Green
            && why.All(finding => finding.Name is not (ReshapeReason.StalledName or ReshapeReason.DrainingName))
            && Refusals.Of(view).IsEmpty;
        return Keep(view, canFinish ? Draining(view) : SlotSet.Empty, SlotSet.Empty);
    }

    private static SlotSet InProgress(ReshapeView view) => view.Changing.IsEmpty ? view.ToStop : view.Next(view.Changing);

    private static SlotSet Draining(ReshapeView view) =>
        InProgress(view).Where(slot => view.ToStop.Contains(slot) || view.MustBeEmptied(slot));

    /// <summary>
    /// Decides to remove the allocation filters, shutdown records and voting exclusions that Quorum no longer needs. They stay in place for
    /// the given slots. They also stay for any node that is stopping, so that the node cannot receive shards or vote again.
    /// </summary>
    private static ReshapeDecision? Keep(ReshapeView view, SlotSet draining, SlotSet excluded)
    {
        var marks = view.Marks;
        var kept = draining | view.ShuttingDown;
        var keptRecords = kept & (view.Shape.Leaving | view.ShuttingDown);
        if (marks.FiltersBeyond(kept) || marks.RecordsBeyond(keptRecords).Any()) return new(ReshapeKind.EndDrain, kept);

        if (!marks.ExcludesBeyond(excluded | view.ShuttingDown)) return null;

        var theirs = ReshapeReason.ExclusionOfOthers(view);
        if (theirs is not null) return ReshapeDecider.Wait(view, theirs, view.Policy.ShortBudget);

        return new(ReshapeKind.ClearVotingExclusions);
    }
}
