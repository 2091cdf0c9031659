using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;
using static Quorum.Foundation.Words;
using static Quorum.Rollout.Rules.RuleAdvice;

namespace Quorum.Rollout.Reshaping;

/// <summary>The reasons why a change of slots or roles may wait. If a wait times out, the run halts and reports the same reason.</summary>
internal static class ReshapeReason
{
    public const string DrainingName = "draining";
    public const string StalledName = "drain-stalled";
    public const string ShrinkingName = "shrinking";
    public const string ListVotersAdvice =
        "to find out which nodes vote, see GET /_cluster/state?filter_path=metadata.cluster_coordination; then run again";

    public static readonly Finding AwaitingEcsUpdate = new("settling", "waiting for ECS to show the latest change", "run again");

    public static readonly Finding AwaitingBalancerDrain =
        new("balancer", "waiting until the load balancer stops sending connections to the slots that are being removed", "run again");

    public static Finding Draining(ReshapeView view, SlotSet slots)
    {
        var timeText = DrainTime.SecondsOf(view, slots) is { } seconds ? $", about {RoundedSeconds(seconds)} to go" : "";
        return new(DrainingName, DescribeRemaining(view, slots) + timeText, WatchRecoveriesHint) { AwaitsWork = true };
    }

    public static Finding DrainStalled(ReshapeView view, SlotSet slots)
    {
        var (shard, copy) = FirstCopyOn(view, slots);
        return new(
            StalledName,
            $"{DescribeRemaining(view, slots)}, and shard {shard} is not moving",
            "make sure that a remaining node without a copy of the shard can take it, "
                + "or revert your change to the slots; then run again. "
                + $"See GET /{shard.Index}/_settings and {ExplainAllocation(shard, copy.Primary)}");
    }

    /// <summary>Finds a shrink that runs on these slots, or whose pin keeps a copy from leaving them.</summary>
    public static Finding? AwaitingIlmShrink(ReshapeView view, SlotSet slots)
    {
        var findings =
            from shrink in IlmWork.Shrinks(view.Cluster)
            where slots.Contains(shrink.Slot) || view.Cluster.Shards.Any(shard => shard.Index == shrink.Index && shard.Touches(slots))
            let text = $"ILM is shrinking {shrink.Index} on {view.RollView.NameOf(shrink.Slot)}, and the drain can finish only afterwards"
            let remedy = $"see what the shrink waits for: GET /{shrink.Index}/_ilm/explain and GET /_ilm/status; then run again"
            select new Finding(ShrinkingName, text, remedy) { AwaitsWork = true };
        return findings.FirstOrDefault();
    }

    public static (ShardView Shard, CopyView Copy) FirstCopyOn(ReshapeView view, SlotSet slots)
    {
        var shard = view.Cluster.Shards.First(each => each.Touches(slots));
        return (shard, shard.Copies.First(copy => copy.Touches(slots)));
    }

    public static Finding StillVotes(ReshapeView view, SlotSet slot) =>
        new("still-votes", $"{view.Goal.Names(slot)} was excluded from voting, but is still in the voting configuration", ListVotersAdvice);

    public static Finding InUseAgain(string slot, bool isVoter) => new(
        "in-use-again",
        $"the roles of {slot} cannot change now: Quorum had {(isVoter ? "excluded the slot from voting" : "drained the slot")}, "
            + $"but {slot} {(isVoter ? "is in the voting configuration" : "holds shard copies")} again",
        "check that nobody else is changing the cluster's allocation filters or voting exclusions; then run again");

    public static Finding Stopping(ReshapeView view, SlotSet slots) => new(
        "stopping",
        $"ECS has not finished stopping {view.Goal.Names(slots)}",
        "check the ECS agent on the slot's instance; then run again");

    public static Finding? ForeignVotingExclusion(ReshapeView view)
    {
        var names = view.Marks.ExcludedByOthers;
        if (names.IsEmpty) return null;

        return new(
            "exclusion-of-others",
            $"somebody else excluded {List(names)} from voting. This change needs a temporary voting exclusion too, "
                + $"and clearing that one would also clear theirs",
            "if nobody needs the exclusions, clear them: DELETE /_cluster/voting_config_exclusions?wait_for_removal=false; then run again");
    }

    private static string DescribeRemaining(ReshapeView view, SlotSet slots)
    {
        var (copies, bytes) = view.ShardLoadOf(slots);
        var slotsWithCopies = view.WithCopies(slots);
        return $"{Count(copies, "shard copy", "shard copies")} ({Size(bytes)}) left on {view.Goal.Names(slotsWithCopies)}";
    }
}
