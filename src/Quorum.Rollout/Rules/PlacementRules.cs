using System.Text.Json.Nodes;
using Quorum.Foundation;
using static Quorum.Foundation.Words;

namespace Quorum.Rollout.Rules;

/// <summary>An index whose settings leave too few places for its copies.</summary>
/// <param name="Why">Names the setting, and counts the places.</param>
/// <param name="Cure">The request that takes the setting back.</param>
internal sealed record CrampedIndex(string Index, string Why, string Cure);

/// <summary>
/// Elasticsearch leaves a copy on a node that a setting forbids, as long as no other node may take it. The cluster is
/// green, but once that node restarts, the copy has nowhere to return.
/// </summary>
internal static class PlacementRules
{
    public const string Name = "copies-return";

    private const string Prefix = "routing.allocation.";
    private const string Limit = Prefix + "total_shards_per_node";
    private const string ShrinkPin = Prefix + "require._id";
    private const string TierPreference = "index." + Prefix + "include._tier_preference";

    /// <summary>It looks at every slot that is still to restart, so that a roll halts before its first stop.</summary>
    public static Obstacle? CopiesReturn(RollView view)
    {
        if (!view.CanBeRefusedWhole) return null;

        var cramped = Find(view, view.Outdated);
        if (cramped is null) return null;

        return new(
            $"copies of {cramped.Index} could not return after a restart: {cramped.Why}",
            $"{HowToFree(cramped)}, then {Advice.Again}\n{WaysOut.OrSkip(Name)}")
        {
            IsPassing = view.Cluster.Shrinking.Contains(cramped.Index),
        };
    }

    /// <summary>Returns true when the index's tier and filters admit the slot.</summary>
    public static bool MayHold(RollView view, ShardView shard, int slot) => InTier(view, shard).Contains(slot) && Admits(view, shard, slot);

    public static string HowToFree(CrampedIndex cramped) => cramped.Cure.Contains(ShrinkPin, StringComparison.Ordinal)
        ? $"GET /{cramped.Index}/_ilm/explain shows whether a shrink has set this; if that has failed, note the value, and "
            + $"set it again before you retry the shrink. Unless a shrink is running, remove it: {cramped.Cure}"
        : $"when no shrink needs the setting any more, change it or take it back: {cramped.Cure}";

    /// <summary>Finds an index that would lack copies for good after a restart of these slots.</summary>
    public static CrampedIndex? Find(RollView view, SlotSet restarting) =>
        Find(view, (shards, barred) => shards.Any(shard => shard.Placed.Overlaps(barred & restarting)))
        ?? OverClusterLimit(view, restarting);

    /// <summary>Finds an index that lacks copies now, because of its settings.</summary>
    public static CrampedIndex? FindLacking(RollView view) =>
        Find(view, (shards, _) => shards.Any(shard => shard.Unassigned > 0));

    /// <param name="matters">Gets an index's shards, and the slots that hold more of them than they may.</param>
    private static CrampedIndex? Find(RollView view, Func<List<ShardView>, SlotSet, bool> matters)
    {
        if (!view.Cluster.Shards.Any(HasPlacement)) return null;

        foreach (var index in view.Cluster.Shards.Where(HasPlacement).GroupBy(shard => shard.Index))
        {
            List<ShardView> shards = [.. index];
            var first = shards[0];
            var tier = InTier(view, first);
            var admitted = tier.Where(slot => Admits(view, first, slot));
            var crowded = first.MostPerNode is { } most ? admitted.Where(slot => CopiesOn(shards, slot) > most) : SlotSet.Empty;
            if (!matters(shards, (view.Goal.All - admitted) | crowded)) continue;

            var cramped = TooFewPlaces(view, shards, tier, admitted);
            if (cramped is not null && !view.AwaitedByShrinks.ContainsKey(index.Key)) return cramped;
        }

        return null;
    }

    private static bool Admits(RollView view, ShardView shard, int slot) =>
        shard.Filter?.Admits(view.Goal.Slots[slot], view.Cluster.Nodes[slot]) != false;

    // A sole primary returns to its data whatever the settings say.
    private static bool HasPlacement(ShardView shard) =>
        !shard.LacksReplica && (shard.Filter is not null || shard.MostPerNode is not null || !shard.Tiers.IsEmpty);

    private static CrampedIndex? TooFewPlaces(RollView view, List<ShardView> shards, SlotSet tier, SlotSet admitted)
    {
        var first = shards[0];
        var copies = first.Copies.Length;

        // An index with more copies than the cluster has places is not cramped by a setting.
        if (Places(view, view.Goal.Data, copies) < copies) return null;

        if (Places(view, tier, copies) < copies)
            return Cramped($"its {TierPreference}", tier, [TierPreference]);

        if (Places(view, admitted, copies) < copies)
            return Cramped($"{first.Filter}", admitted, first.Filter!.SettingNames);

        if (first.MostPerNode is not { } most) return null;

        var all = shards.Count * copies;
        var fit = Zones(view, admitted)
            .Sum(zone => Math.Min((long)most * zone.Count, shards.Count * InZone(view, zone, copies)));
        if (fit >= all) return null;

        var why = $"index.{Limit}={most} leaves places for {fit} of {all} copies";
        return new(first.Index, why, Reset(first.Index, [$"index.{Limit}"]));

        CrampedIndex Cramped(string setting, SlotSet allowed, IEnumerable<string> names) => new(
            first.Index,
            $"{setting} allows {List(view.Goal.NamesOf(allowed), none: "no slot")}, "
                + $"with places for {Places(view, allowed, copies)} of each shard's {Count(copies, "copy", "copies")}",
            Reset(first.Index, names));
    }

    private static CrampedIndex? OverClusterLimit(RollView view, SlotSet restarting)
    {
        if (view.Cluster.MostPerNode is not { } most) return null;

        var shards = view.Cluster.Shards;
        foreach (var slot in restarting.Where(each => CopiesOn(shards, each) > most))
        {
            var shard = shards.First(each => each.Touches(SlotSet.Of(slot)));
            var tier = InTier(view, shard).AsEnumerable().ToList();
            var held = tier.Sum(each => CopiesOn(shards, each));
            var fit = (long)most * tier.Count;
            if (held <= fit) continue;

            return new(
                shard.Index,
                $"cluster.{Limit}={most} leaves places for {fit} of {held} copies",
                $$$"""PUT /_cluster/settings {"persistent":{"cluster.{{{Limit}}}":null}}""");
        }

        return null;
    }

    /// <summary>Elasticsearch uses the first of an index's tiers that has a node.</summary>
    private static SlotSet InTier(RollView view, ShardView shard)
    {
        foreach (var tier in shard.Tiers)
        {
            var serving = view.Goal.All.Where(slot => (RolesOf(view, slot) & tier) != 0);
            if (!serving.IsEmpty) return serving;
        }

        return shard.Tiers.IsEmpty ? view.Goal.Data : SlotSet.Empty;
    }

    /// <summary>A role counts if the slot has it now or gets it, so that a change of roles is not in the way.</summary>
    private static SlotRoles RolesOf(RollView view, int slot) =>
        (view.Goal.Slots[slot].Roles | (view.Cluster.Nodes[slot]?.Roles ?? SlotRoles.None)).Duties();

    /// <summary>Elasticsearch's limits count a moving copy at its target.</summary>
    private static int CopiesOn(IEnumerable<ShardView> shards, int slot) =>
        shards.Sum(shard => shard.Copies.Count(copy => (copy.Target ?? copy.Slot) == slot));

    private static int Places(RollView view, SlotSet slots, int copies) =>
        Zones(view, slots).Sum(zone => InZone(view, zone, copies));

    private static IEnumerable<SlotSet> Zones(RollView view, SlotSet slots) =>
        Enumerable.Range(0, view.Goal.Zones.Length).Select(zone => view.Goal.InZone(zone) & slots);

    /// <summary>A zone takes no more than its even share of a shard's copies.</summary>
    private static int InZone(RollView view, SlotSet zone, int copies) =>
        Math.Min(zone.Count, (int)Math.Ceiling((double)copies / view.Goal.Zones.Length));

    private static string Reset(string index, IEnumerable<string> settings)
    {
        var body = new JsonObject(settings.Select(name => KeyValuePair.Create<string, JsonNode?>(name, null)));
        return $"PUT /{index}/_settings {body.ToJsonString()}";
    }
}
