namespace Quorum.Rollout.Reshaping;

/// <summary>Takes our marks back: their slot is done, the declaration has changed, or the run halts.</summary>
internal static class Tidying
{
    public static ReshapeDecision? MarksAreNoLongerNeeded(ReshapeView view)
    {
        var atWork = view.Changing.IsEmpty ? view.ToStop : view.Next(view.Changing);
        // The first roll of a run waits until every master may vote.
        var excluded = view.HasRolled ? atWork & view.LosingVote : SlotSet.Empty;
        return Keep(view, atWork.Where(slot => view.ToStop.Contains(slot) || view.MustBeEmptied(slot)), excluded);
    }

    public static ReshapeDecision? AfterAHalt(ReshapeView view) => Keep(view, SlotSet.Empty, SlotSet.Empty);

    /// <summary>A node that is about to end keeps its marks in any case: it must get neither a copy nor a vote.</summary>
    private static ReshapeDecision? Keep(ReshapeView view, SlotSet draining, SlotSet excluded)
    {
        var (marks, kept) = (view.Marks, draining | view.Ending);
        if (marks.FiltersBeyond(kept) || marks.RecordsBeyond(kept & (view.Shape.Leaving | view.Ending)).Any())
            return new(ReshapeKind.EndDrain, kept);
        if (!marks.ExcludesBeyond(excluded | view.Ending)) return null;
        return ReshapeReason.ExclusionOfOthers(view) is { } theirs
            ? ReshapeDecider.Wait(view, theirs, view.Policy.ShortBudget)
            : new(ReshapeKind.ClearVotingExclusions);
    }
}
