namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Removes Quorum's filters, shutdown records and voting exclusions when their slot is done, the declaration has changed, or the change
/// cannot finish.
/// </summary>
internal static class Tidying
{
    public static ReshapeDecision? MarksAreNoLongerNeeded(ReshapeView view)
    {
        // No exclusion is kept before the first roll of a run, because that roll waits until every master may vote.
        var excluded = view.HasRolled ? InProgress(view) & view.LosingVote : SlotSet.Empty;
        return Keep(view, Draining(view), excluded);
    }

    /// <summary>
    /// Cleans up after a halt. A drain stays in effect, because hours of copying would otherwise be undone. The drain is cancelled only if
    /// it cannot finish, or if the cluster lacks shard copies and may need the drained slots for them.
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
    /// Removes Quorum's filters, shutdown records and exclusions from all but the given slots. A node that is stopping always keeps them,
    /// because it must not receive a shard or a vote.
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
