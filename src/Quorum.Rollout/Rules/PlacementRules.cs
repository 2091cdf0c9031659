using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Rollout.Observing;
using static Quorum.Foundation.Words;

namespace Quorum.Rollout.Rules;

/// <summary>An index whose allocation settings allow too few nodes for its shard copies.</summary>
/// <param name="Why">A message that names the setting and the number of copies that it allows.</param>
/// <param name="ResetRequest">The request that resets the setting.</param>
internal sealed record ConstrainedIndex(string Index, string Why, string ResetRequest);

/// <summary>
/// Finds shard copies that would stay unassigned after a restart. A copy that violates an allocation setting stays on its node if no other
/// node can take it, so the cluster is green. After that node restarts, the setting prevents the copy from being assigned.
/// </summary>
internal static class PlacementRules
{
    public const string Name = "copies-return";

    public const string IndexShardLimit = "index." + Prefix + "total_shards_per_node", IndexEnable = "index." + Prefix + "enable";

    private const string Prefix = "routing.allocation.";
    private const string ShrinkPin = Prefix + "require._id";
    private const string TierPreference = "index." + Prefix + "include._tier_preference";

    /// <summary>
    /// Blocks the roll if a restart would leave shard copies unassigned. All slots that have yet to restart are checked together, so that
    /// the roll halts before it stops the first node.
    /// </summary>
    public static Obstacle? CheckCopiesReassignable(RollView view)
    {
        if (!view.CanBeRefusedWhole) return null;

        var constrained = FindConstrained(view, view.Outdated);
        if (constrained is null) return null;

        return new(
            $"some shard copies of {constrained.Index} would stay unassigned after a restart: {constrained.Why}",
            $"{ResetAdvice(constrained)}, then {Advice.Rerun}\n{RuleAdvice.OrSkip(Name)}")
        {
            IsPassing = view.Cluster.Shrinking.Contains(constrained.Index),
        };
    }

    /// <summary>Returns true if the index's tier preference and allocation filters allow its shards on the slot.</summary>
    public static bool MayHold(RollView view, ShardView shard, int slot) =>
        TierSlots(view, shard).Contains(slot) && Admits(view, shard, slot);

    public static string ResetAdvice(ConstrainedIndex constrained) => constrained.ResetRequest.Contains(ShrinkPin, StringComparison.Ordinal)
        ? $"check whether an ILM shrink added the setting: GET /{constrained.Index}/_ilm/explain; if a shrink is running, wait for it. "
            + "Otherwise, note the setting's value (you need it to retry a failed shrink) "
            + $"and remove the setting: {constrained.ResetRequest}"
        : $"change the setting or reset it (if ILM is shrinking the index, let that finish first): {constrained.ResetRequest}";

    /// <summary>Finds an index that would permanently lack shard copies after a restart of these slots.</summary>
    public static ConstrainedIndex? FindConstrained(RollView view, SlotSet restarting) =>
        FindConstrained(view, (shards, excluded) => shards.Any(shard => shard.Placed.Overlaps(excluded & restarting)))
        ?? OverClusterLimit(view, restarting);

    /// <summary>Finds an index that lacks copies now, because of its settings.</summary>
    public static ConstrainedIndex? FindUnderReplicated(RollView view) =>
        FindConstrained(view, (shards, _) => shards.Any(shard => shard.Unassigned > 0));

    /// <summary>Finds an index that lacks copies because its allocation is off. No restart helps it, not even in a rollback.</summary>
    public static ConstrainedIndex? FindSwitchedOff(RollView view) => view.Policy.SkipRules.Contains(Name)
        ? null
        : FindConstrained(view, (shards, _) => IsSwitchedOff(shards[0]) && shards.Any(shard => shard.Unassigned > 0));

    /// <param name="isRelevant">Selects the indices to check. It receives an index's shards, and the slots that violate the
    /// index's allocation settings.</param>
    private static ConstrainedIndex? FindConstrained(RollView view, Func<List<ShardView>, SlotSet, bool> isRelevant)
    {
        if (!view.Cluster.Shards.Any(HasAllocationConstraints)) return null;

        foreach (var index in view.Cluster.Shards.Where(HasAllocationConstraints).GroupBy(shard => shard.Index))
        {
            List<ShardView> shards = [.. index];
            var first = shards[0];
            var tier = TierSlots(view, first);
            var allowedSlots = IsSwitchedOff(first) ? SlotSet.Empty : tier.Where(slot => Admits(view, first, slot));
            var overShardLimit = first.MostPerNode is { } max ? allowedSlots.Where(slot => CopiesOn(shards, slot) > max) : SlotSet.Empty;
            if (!isRelevant(shards, (view.Goal.All - allowedSlots) | overShardLimit)) continue;

            var constrained = FindTooFewNodes(view, shards, tier, allowedSlots);
            if (constrained is not null && !view.AwaitedByShrinks.ContainsKey(index.Key)) return constrained;
        }

        return null;
    }

    private static bool Admits(RollView view, ShardView shard, int slot) =>
        shard.Filter?.Admits(view.Goal.Slots[slot], view.Cluster.Nodes[slot]) != false;

    // A primary without replicas always returns to the node that has its data, regardless of allocation settings.
    private static bool HasAllocationConstraints(ShardView shard) =>
        !shard.LacksReplica && (shard.Filter is not null || shard.MostPerNode is not null || !shard.Tiers.IsEmpty || IsSwitchedOff(shard));

    private static bool IsSwitchedOff(ShardView shard) =>
        shard.Enable is "none" or "new_primaries" || shard is { Enable: "primaries", Copies.Length: > 1 };

    private static ConstrainedIndex? FindTooFewNodes(RollView view, List<ShardView> shards, SlotSet tier, SlotSet allowedSlots)
    {
        var first = shards[0];
        var copies = first.Copies.Length;

        if (IsSwitchedOff(first))
            return new(first.Index, $"{IndexEnable} is {first.Enable}", BuildResetRequest(first.Index, [IndexEnable]));

        // Report nothing if the index has more replicas than all data nodes could hold. This check only looks for allocation settings that
        // leave replicas unassigned.
        if (MaxCopies(view, view.Goal.Data, copies) < copies) return null;

        if (MaxCopies(view, tier, copies) < copies)
            return DescribeConstraint($"its {TierPreference}", tier, [TierPreference]);

        if (MaxCopies(view, allowedSlots, copies) < copies)
            return DescribeConstraint($"{first.Filter}", allowedSlots, first.Filter!.SettingNames);

        if (first.MostPerNode is not { } max) return null;

        var totalCopies = shards.Count * copies;
        var capacity = Zones(view, allowedSlots)
            .Sum(zone => Math.Min((long)max * zone.Count, shards.Count * MaxCopiesInZone(view, zone, copies)));
        if (capacity >= totalCopies) return null;

        var reason = $"{IndexShardLimit}={max} leaves room for only {capacity} of {totalCopies} copies";
        return new(first.Index, reason, BuildResetRequest(first.Index, [IndexShardLimit]));

        ConstrainedIndex DescribeConstraint(string setting, SlotSet allowed, IEnumerable<string> names) => new(
            first.Index,
            $"{setting} restricts the index to {List(view.Goal.NamesOf(allowed), none: "no slot")}, "
                + $"so only {MaxCopies(view, allowed, copies)} of each shard's {Count(copies, "copy", "copies")} can be assigned",
            BuildResetRequest(first.Index, names));
    }

    private static ConstrainedIndex? OverClusterLimit(RollView view, SlotSet restarting)
    {
        if (view.Cluster.MostPerNode is not { } max) return null;

        var shards = view.Cluster.Shards;
        foreach (var slot in restarting.Where(each => CopiesOn(shards, each) > max))
        {
            var shard = shards.First(each => each.Touches(SlotSet.Of(slot)));
            var tier = TierSlots(view, shard).AsEnumerable().ToList();
            var tierCopies = tier.Sum(each => CopiesOn(shards, each));
            var capacity = (long)max * tier.Count;
            if (tierCopies <= capacity) continue;

            return new(
                shard.Index,
                $"{DisablingSettings.ShardLimit}={max} leaves room for only {capacity} of {tierCopies} copies",
                view.Cluster.Settings.Find(DisablingSettings.ShardLimit)!.ResetRequest("-1"));
        }

        return null;
    }

    /// <summary>Returns the slots of the index's tier, which is the first tier in its tier preference that has a node.</summary>
    private static SlotSet TierSlots(RollView view, ShardView shard)
    {
        foreach (var tier in shard.Tiers)
        {
            var tierSlots = view.Goal.All.Where(slot => (RolesOf(view, slot) & tier) != 0);
            if (!tierSlots.IsEmpty) return tierSlots;
        }

        return shard.Tiers.IsEmpty ? view.Goal.Data : SlotSet.Empty;
    }

    /// <summary>
    /// Returns the slot's current and planned node roles combined. For example, a slot that changes from hot to warm counts as both.
    /// Otherwise its hot shards would seem unable to return after the restart, which could halt the roll.
    /// </summary>
    private static SlotRoles RolesOf(RollView view, int slot) =>
        (view.Goal.Slots[slot].Roles | (view.Cluster.Nodes[slot]?.Roles ?? SlotRoles.None)).Duties();

    /// <summary>Counts the shard copies on a slot. As in Elasticsearch, a relocating copy counts towards its target node.</summary>
    private static int CopiesOn(IEnumerable<ShardView> shards, int slot) =>
        shards.Sum(shard => shard.Copies.Count(copy => (copy.Target ?? copy.Slot) == slot));

    private static int MaxCopies(RollView view, SlotSet slots, int copies) =>
        Zones(view, slots).Sum(zone => MaxCopiesInZone(view, zone, copies));

    private static IEnumerable<SlotSet> Zones(RollView view, SlotSet slots) =>
        Enumerable.Range(0, view.Goal.Zones.Length).Select(zone => view.Goal.InZone(zone) & slots);

    /// <summary>Returns how many copies of a shard a zone can hold, given that zone awareness spreads the copies evenly.</summary>
    private static int MaxCopiesInZone(RollView view, SlotSet zone, int copies) =>
        Math.Min(zone.Count, (int)Math.Ceiling((double)copies / view.Goal.Zones.Length));

    public static string BuildResetRequest(string index, IEnumerable<string> settings)
    {
        var body = new JsonObject(settings.Select(name => KeyValuePair.Create<string, JsonNode?>(name, null)));
        return $"PUT /{index}/_settings {body.ToJsonString()}";
    }
}
