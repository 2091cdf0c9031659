using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Removes the allocation filters, shutdown records and voting exclusions that Quorum set to remove or change a slot. This happens when the
/// slot's change is complete, is no longer declared, or cannot finish.
/// </summary>
internal static class DecommissionCleanup
{
    public static ReshapeDecision? ClearObsoleteExclusions(ReshapeView view)
    {
        // An interrupted run may have left voting exclusions. Clear them first, because the roll at the start of this run waits until no
        // master is excluded. Quorum sets them again later if it needs them.
        var excludedFromVoting = view.HasRolled ? SlotsBeingChanged(view) & view.LosingVote : SlotSet.Empty;
        return ClearAllExcept(view, SlotsToKeepDraining(view), excludedFromVoting);
    }

    /// <summary>
    /// Returns the next clean-up step after a change of slots or roles has halted. Quorum's voting exclusions are cleared. A drain
    /// continues if the cluster is green and the drain can finish, because cancelling it could undo hours of shard relocation.
    /// </summary>
    public static ReshapeDecision? NextStepAfterHalt(ReshapeView view, IEnumerable<Finding> haltReasons)
    {
        var canFinish = view.RollView.ClusterRead
            && view.Cluster.Health == HealthStatus.Green
            && haltReasons.All(finding => finding.Name is not (ReshapeReason.StalledName or ReshapeReason.DrainingName))
            && Refusals.Of(view).IsEmpty;
        return ClearAllExcept(view, canFinish ? SlotsToKeepDraining(view) : SlotSet.Empty, SlotSet.Empty);
    }

    private static SlotSet SlotsBeingChanged(ReshapeView view) =>
        view.ChangingRoles.IsEmpty ? view.ToStop : view.FirstInOrder(view.ChangingRoles);

    private static SlotSet SlotsToKeepDraining(ReshapeView view) =>
        SlotsBeingChanged(view).Where(slot => view.ToStop.Contains(slot) || view.MustBeEmptied(slot)) - view.Shrinking;

    /// <summary>
    /// Returns the next step that deletes Quorum's obsolete allocation filters, shutdown records or voting exclusions. Those of a stopping
    /// node are kept until the node has exited.
    /// </summary>
    /// <param name="draining">The slots that must keep draining.</param>
    /// <param name="excludedFromVoting">The slots that must stay excluded from voting.</param>
    private static ReshapeDecision? ClearAllExcept(ReshapeView view, SlotSet draining, SlotSet excludedFromVoting)
    {
        var marks = view.Marks;
        var kept = draining | view.ShuttingDown;
        var keptRecords = kept & (view.Shape.Leaving | view.ShuttingDown);
        if (marks.HasFiltersExcept(kept) || marks.RecordsExcept(keptRecords).Any()) return new(ReshapeKind.EndDrain, kept);

        if (!marks.HasVotingExclusionsExcept(excludedFromVoting | view.ShuttingDown)) return null;

        var foreignExclusion = ReshapeReason.ForeignVotingExclusion(view);
        if (foreignExclusion is not null) return ReshapeDecider.Wait(view, foreignExclusion, view.Policy.ShortBudget);

        return new(ReshapeKind.ClearVotingExclusions);
    }
}
