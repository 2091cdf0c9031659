using Quorum.Rollout.Observing;
using static Quorum.Foundation.Words;
using static Quorum.Rollout.Rules.RuleAdvice;

namespace Quorum.Rollout.Rules;

/// <summary>What becomes of shards while the set is down.</summary>
internal static class CopyRules
{
    public const string ZeroReplicasName = "zero-replicas";

    /// <summary>
    /// A shard whose only started copies are in the set is gone while the set is down. Looks at the shard table itself, also when the
    /// cluster is green: settings only say where copies should be.
    /// </summary>
    public static Obstacle? CopyOutsideSet(RollView view, SlotSet set)
    {
        foreach (var shard in view.Cluster.Shards)
        {
            // An index without replicas is another rule's business, and that one may be switched off.
            if (shard.Copies.Length == 1 && (shard.IsMounted || view.Policy.SkipRules.Contains(ZeroReplicasName))) continue;
            if (!shard.Touches(set) || shard.HasStartedOutside(set)) continue;
            if (IsLeftAfterMoves(shard, set, needed: 1)) return Moving(view, shard);

            return new(
                $"shard {shard} has no started copy outside the slots that would restart, so it would be unavailable. "
                    + $"The shard is on {view.Goal.Names(shard.Placed)}",
                $"{HowToGetAReplica(view, shard)}; then run again");
        }
        return null;
    }

    /// <summary>If ILM pins an index to an old node during a stop, that node can be left with the only copy of a shard.</summary>
    private static string HowToGetAReplica(RollView view, ShardView shard) => view.AwaitedByShrinks.ContainsKey(shard.Index)
        ? "let the shard get a second copy: an ILM shrink has pinned its index to a node that is not upgraded yet. "
            + "Find an upgraded node in the index's tier (GET /_cat/nodes?full_id=true&h=id,name,version), and pin the index to its ID: "
            + $$"""PUT /{{shard.Index}}/_settings {"index.routing.allocation.require._id":"ID"}"""
        : $"find and fix what keeps the replica from starting in another zone: {ExplainAllocation(shard, primary: false)}";

    /// <summary>
    /// An index without replicas is away as long as its node is: that must be somebody's decision. It is asked for before the first stop,
    /// and not when half of the slots have restarted.
    /// </summary>
    public static Obstacle? ZeroReplicas(RollView view, SlotSet set)
    {
        var restarting = view.Record.SetsDone == 0 && view.CanBeRefusedWhole ? set | view.Outdated : set;
        var replicated = view.Cluster.Shards.Where(shard => !shard.LacksReplica).Select(shard => shard.Index).Distinct();
        Obstacle? passing = null;
        foreach (var shard in view.Cluster.Shards)
        {
            if (!shard.LacksReplica || !shard.Touches(restarting)) continue;
            if (IlmWork.IsIntermediateIndex(shard.Index, replicated))
            {
                if (shard.Touches(set)) passing ??= BeingBuilt(view, shard);
                continue;
            }

            var indices = view.Cluster.Shards.Where(each => each.LacksReplica).Select(each => each.Index).Distinct();
            return new(
                $"shard {shard} on {view.Goal.Names(shard.Placed)} has no replica (indices without replicas: {string.Join(", ", indices)})",
                $$"""add a replica: PUT /{{shard.Index}}/_settings {"index.number_of_replicas":1}; {{OrSkip(ZeroReplicasName)}}""");
        }
        return passing;
    }

    private static Obstacle BeingBuilt(RollView view, ShardView shard)
    {
        var text = $"Elasticsearch is still building {shard.Index} for ILM, "
            + $"and the only copy of its shard {shard.Number} is on {view.Goal.Names(shard.Placed)}, which must restart";
        var fix = $$"""give the index a replica: PUT /{{shard.Index}}/_settings {"index.number_of_replicas":1}""";

        // Advice is otherwise shown only after the wait, and a rollback is urgent.
        var isRollback = view.Policy.TakesBack || view.Record.Direction == RollDirection.Back;
        if (isRollback) text += $"; to continue sooner, {fix}";

        return new(text, $"wait until the index is complete, or {fix}; then run again") { IsPassing = true };
    }

    /// <summary>An index that demands more active copies than are left refuses writes until the set is back.</summary>
    public static Obstacle? WaitForActiveShards(RollView view, SlotSet set)
    {
        foreach (var shard in view.Cluster.Shards)
        {
            if (shard.WaitForActive <= 1 || !shard.Touches(set)) continue;
            var left = shard.StartedOutside(set);
            if (left >= shard.WaitForActive) continue;
            if (IsLeftAfterMoves(shard, set, shard.WaitForActive)) return Moving(view, shard);

            return new(
                $"shard {shard} would have {Count(left, "started copy", "started copies")} during the restart, but its index requires "
                    + $"{shard.WaitForActive} for each write",
                $$"""require only one copy: PUT /{{shard.Index}}/_settings {"index.write.wait_for_active_shards":"1"}; """
                    + $"{OrSkip("wait-for-active-shards")}");
        }
        return null;
    }

    /// <summary>One copy can leave a zone while another enters it. Until they arrive, neither is sure to be outside the set.</summary>
    private static bool IsLeftAfterMoves(ShardView shard, SlotSet set, int needed) =>
        shard.Copies.Count(copy => copy.Serves && !set.Contains(copy.Target ?? copy.Slot)) >= needed;

    private static Obstacle Moving(RollView view, ShardView shard)
    {
        var moves = shard.Copies
            .Where(copy => copy.State == CopyState.Relocating)
            .Select(copy => $"from {view.NameOf(copy.Slot)} to {view.NameOf(copy.Target ?? ClusterSnapshot.Foreign)}");
        return new($"shard {shard} is moving {List(moves)}, so a restart now could leave it with too few copies", WatchRecoveriesHint)
        {
            IsPassing = true,
        };
    }
}
