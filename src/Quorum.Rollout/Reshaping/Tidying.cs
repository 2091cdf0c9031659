namespace Quorum.Rollout.Reshaping;

/// <summary>Takes our marks back when their slot is done, the declaration has changed or the run halts.</summary>
internal static class Tidying
{
    public static ReshapeDecision? MarksAreNoLongerNeeded(ReshapeView view)
    {
        var atWork = view.Changing.IsEmpty ? view.ToStop : view.Next(view.Changing);
        var draining = atWork.Where(slot => view.ToStop.Contains(slot) || view.MustBeEmptied(slot));

        // No exclusion is kept before the first roll of a run, because that roll waits until every master may vote.
        var excluded = view.HasRolled ? atWork & view.LosingVote : SlotSet.Empty;
        return Keep(view, draining, excluded);
    }

    public static ReshapeDecision? AfterAHalt(ReshapeView view) => Keep(view, SlotSet.Empty, SlotSet.Empty);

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
