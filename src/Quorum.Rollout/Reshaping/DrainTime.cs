namespace Quorum.Rollout.Reshaping;

/// <summary>Estimates how long a drain takes. Elasticsearch limits the bytes that each node sends or takes in a second.</summary>
internal static class DrainTime
{
    /// <summary>A shorter drain is not worth a figure.</summary>
    private const double LeastSeconds = 120;

    /// <returns>Null when the drain is short, or a rate is not known.</returns>
    public static double? SecondsOf(ReshapeView view, SlotSet slots)
    {
        var nodes = view.Cluster.Nodes;
        var rates = slots.AsEnumerable().Select(slot => nodes[slot]?.CopyRate).ToList();
        if (rates.Count == 0 || rates.Contains(null)) return null;

        // A slot that has not started yet is taken to be as fast as the slowest one that it replaces.
        var slowest = rates.Min()!.Value;
        var tiers = slots.AsEnumerable().Aggregate(SlotRoles.None, (all, slot) => all | nodes[slot]!.Roles) & SlotRoles.AnyData;
        var takers = view.Declared.Serving((tiers & SlotRoles.Data) != 0 ? SlotRoles.AnyData : tiers | SlotRoles.Data) - slots;
        var taken = takers.AsEnumerable().Sum(slot => (double)(nodes[slot]?.CopyRate ?? slowest));

        var sending = slots.AsEnumerable().Max(slot => (double)view.LoadOf(SlotSet.Of(slot)).Bytes / nodes[slot]!.CopyRate!.Value);
        var seconds = Math.Max(sending, taken > 0 ? view.LoadOf(slots).Bytes / taken : 0);
        return seconds < LeastSeconds ? null : seconds;
    }
}
