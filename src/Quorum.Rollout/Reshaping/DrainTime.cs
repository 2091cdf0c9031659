namespace Quorum.Rollout.Reshaping;

/// <summary>Estimates how long a drain takes, based on the recovery rate limit of each node.</summary>
internal static class DrainTime
{
    /// <summary>No estimate is shown for a drain that is shorter than this.</summary>
    private const double MinSecondsToShow = 120;

    /// <summary>Estimates how many seconds it takes to move all shards off the slots.</summary>
    /// <returns>Null if a recovery rate is unknown, or if the estimate is under two minutes and not worth showing.</returns>
    public static double? SecondsOf(ReshapeView view, SlotSet slots)
    {
        var nodes = view.Cluster.Nodes;
        var rates = slots.AsEnumerable().Select(slot => nodes[slot]?.CopyRate).ToList();
        if (rates.Count == 0 || rates.Contains(null)) return null;

        // A slot without a running node reports no recovery rate. For such a slot, use the lowest rate among the draining slots.
        var slowestRate = rates.Min()!.Value;
        var tiers = slots.AsEnumerable().Aggregate(SlotRoles.None, (all, slot) => all | nodes[slot]!.Roles) & SlotRoles.AnyData;
        var receivers = view.Declared.SlotsWithAnyRole((tiers & SlotRoles.Data) != 0 ? SlotRoles.AnyData : tiers | SlotRoles.Data) - slots;
        var receiveRate = receivers.AsEnumerable().Sum(slot => (double)(nodes[slot]?.CopyRate ?? slowestRate));

        var sendSeconds = slots.AsEnumerable().Max(slot => (double)view.ShardLoadOf(SlotSet.Of(slot)).Bytes / nodes[slot]!.CopyRate!.Value);
        var seconds = Math.Max(sendSeconds, receiveRate > 0 ? view.ShardLoadOf(slots).Bytes / receiveRate : 0);
        return seconds < MinSecondsToShow ? null : seconds;
    }
}
