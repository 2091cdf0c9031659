using Quorum.Foundation;
using Quorum.Infra.Config;
using Quorum.Rollout.Observing;

namespace Quorum.Features.Declarations.Fit;

/// <summary>Works out whether the planned nodes have room for every copy of an index.</summary>
/// <param name="clusterShardLimit">The cluster-wide limit of shards per node, if <c>cluster/</c> sets it.</param>
internal sealed class Placement(PlannedCluster cluster, SourcedSetting? clusterShardLimit)
{
    public const string AllocationPrefix = "index.routing.allocation.";
    public const string TierPreference = AllocationPrefix + "include._tier_preference";
    public const string ShardsPerNode = AllocationPrefix + "total_shards_per_node";

    /// <summary>The legacy tier filter. A node must satisfy both this filter and the tier preference.</summary>
    private const string RequiredTier = AllocationPrefix + "require._tier";

    /// <summary>
    /// Checks whether the planned nodes can hold all shards of the index. Returns an error if a primary would stay unassigned, or a warning
    /// if only a replica would.
    /// </summary>
    /// <returns>Null when the index can be green.</returns>
    public Incompatibility? Check(NewIndex index)
    {
        var tierSlots = SlotsOfTier(index);
        if (tierSlots.Count == 0) return MissingTierProblem(index);

        var required = index[RequiredTier];
        if (required is not null) tierSlots = [.. tierSlots.Intersect(cluster.SlotsInTier(required.Value))];
        if (tierSlots.Count == 0)
            return new(
                required!.Source,
                $"no node would match both the index's tier preference ({string.Join(',', TiersOf(index))}) and {required}",
                "delete the require._tier setting",
                IsRefused: true);

        var filters = index.Settings.Where(IsFilter).ToList();
        var filter = AllocationFilter.Of(filters.Select(setting => $"{setting}"));
        var slots = tierSlots.FindAll(slot => filter is null || cluster.PassesFilter(filter, slot));
        if (slots.Count == 0)
        {
            Remedy remedy = $"delete the filter, or give a node group that attribute: {Advice.Docs("node-groups")}";
            return new(filters[^1].Source, $"no node in the index's tier would match {filter}", remedy, IsRefused: true);
        }

        return CheckShardLimits(index, slots.Count, primariesOnly: true)
            ?? CheckNodeCount(index, slots, filters.LastOrDefault())
            ?? CheckShardLimits(index, slots.Count, primariesOnly: false);
    }

    private static bool IsFilter(SourcedSetting setting) =>
        setting.Name.StartsWith(AllocationPrefix, StringComparison.Ordinal)
        && AllocationFilter.Of([$"{setting}"]) is not null;

    /// <summary>Returns the slots of the first preferred tier that has any nodes, because Elasticsearch uses only that tier.</summary>
    private List<SlotSpec> SlotsOfTier(NewIndex index)
    {
        var tiers = TiersOf(index).Select(tier => cluster.SlotsInTier(tier).ToList());
        return tiers.FirstOrDefault(slots => slots.Count > 0) ?? [];
    }

    private static string[] TiersOf(NewIndex index)
    {
        var preference = index[TierPreference]?.Value;
        if (preference is not null) return preference.Split(',', StringSplitOptions.TrimEntries);

        return [index.IsInDataStream ? NodeRole.Hot : NodeRole.Content];
    }

    private static Incompatibility MissingTierProblem(NewIndex index) => new(
        index[TierPreference]?.Source ?? index.Template,
        $"no node of this profile is in the tier {string.Join(" or ", TiersOf(index))}",
        $"choose a tier that a node group has, or add such a group: {Advice.Docs("node-groups")}",
        IsRefused: true);

    private Incompatibility? CheckNodeCount(NewIndex index, List<SlotSpec> slots, SourcedSetting? filter)
    {
        // With zone awareness, a zone holds at most (copies / zones) copies of a shard, rounded up. Elasticsearch counts every zone that
        // has data nodes, even if the index's allocation filter excludes that zone.
        var perZone = (int)Math.Ceiling((double)index.Copies / cluster.ZoneCount);
        var capacity = slots.CountBy(slot => slot.Zone).Sum(zone => Math.Min(zone.Value, perZone));
        if (capacity >= index.Copies) return null;

        var cause = filter ?? index["index.auto_expand_replicas"] ?? index["index.number_of_replicas"];
        var nodes = Words.Count(slots.Count, "node");
        var zones = Words.Count(slots.DistinctBy(slot => slot.Zone).Count(), "zone");
        return new(
            cause?.Source ?? index.Template,
            $"only {capacity} of a shard's {index.Copies} copies can be allocated, because the index is limited to {nodes} in {zones}",
            "lower the number of replicas, or let more nodes hold them");
    }

    private Incompatibility? CheckShardLimits(NewIndex index, int nodes, bool primariesOnly)
    {
        var needed = (long)index.Shards * (primariesOnly ? 1 : index.Copies);
        foreach (var limit in new[] { index[ShardsPerNode], clusterShardLimit }.OfType<SourcedSetting>())
        {
            var max = NewIndex.ToNumber(limit.Value);
            if (max is null or < 1 || (long)max * nodes >= needed) continue;

            var what = primariesOnly ? "primary shards" : "shard copies";
            var requiredCopies = (long)index.Shards * index.Copies;
            return new(
                limit == clusterShardLimit ? index.Template : limit.Source,
                $"{limit} leaves room for only {(long)max * nodes} of an index's {needed} {what} on {Words.Count(nodes, "node")}",
                $"raise the limit to {Math.Ceiling((double)requiredCopies / nodes)} or more, "
                    + $"so that all primaries and replicas fit, or use fewer shards",
                IsRefused: primariesOnly);
        }

        return null;
    }
}
