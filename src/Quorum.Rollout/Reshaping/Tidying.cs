namespace Quorum.Rollout.Reshaping;

/// <summary>Takes our marks back when their slot is done, the declaration has changed or they cannot reach their goal.</summary>
internal static class Tidying
{
    public static ReshapeDecision? MarksAreNoLongerNeeded(ReshapeView view)
    {
        // No exclusion is kept before the first roll of a run, because that roll waits until every master may vote.
        var excluded = view.HasRolled ? AtWork(view) & view.LosingVote : SlotSet.Empty;
        return Keep(view, Draining(view), excluded);
    }

    /// <summary>
    /// A drain outlasts a halt, because hours of copying would otherwise move back. It ends only when it cannot finish, or when the
    /// cluster lacks copies and may need the drained slots for them.
    /// </summary>
    public static ReshapeDecision? AfterAHalt(ReshapeView view, IEnumerable<Finding> why)
    {
        var canFinish = view.Slots.ClusterRead
            && view.Cluster.Health == HealthStatus.Green
            && why.All(finding => finding.Name is not (ReshapeReason.StalledName or ReshapeReason.DrainingName))
            && Refusals.Of(view).IsEmpty;
        return Keep(view, canFinish ? Draining(view) : SlotSet.Empty, SlotSet.Empty);
    }

    private static SlotSet AtWork(ReshapeView view) => view.Changing.IsEmpty ? view.ToStop : view.Next(view.Changing);

    private static SlotSet Draining(ReshapeView view) =>
        AtWork(view).Where(slot => view.ToStop.Contains(slot) || view.MustBeEmptied(slot));

    /// <summary>
    /// Takes back all marks but those of the given slots. A node that is about to end always keeps its marks, because
    /// it must get neither a copy nor a vote.
    /// </summary>
    private static ReshapeDecision? Keep(ReshapeView view, SlotSet draining, SlotSet excluded)
    {
        var marks = view.Marks;
        var kept = draining | view.Ending;
        var keptRecords = kept & (view.Shape.Leaving | view.Ending);
        if (marks.FiltersBeyond(kept) || marks.RecordsBeyond(keptRecords).Any()) return new(ReshapeKind.EndDrain, kept);

        if (!marks.ExcludesBeyond(excluded | view.Ending)) return null;

        var theirs = ReshapeReason.ExclusionOfOthers(view);
        if (theirs is not null) return ReshapeDecider.Wait(view, theirs, view.Policy.ShortBudget);

        return new(ReshapeKind.ClearVotingExclusions);
    }
}
