using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;
using static Quorum.Foundation.Words;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Checks whether each tier that loses a slot can still hold its shards. It applies Elasticsearch's allocation rules: one copy of a shard
/// per node, zone awareness, allocation filters, shard limits and the low disk watermark.
/// </summary>
/// <param name="drainedSlots">A slot that must hand over all its shards before its node roles change.</param>
internal sealed class CapacityCheck(ReshapeView view, RoleLayout before, RoleLayout after, SlotSet drainedSlots)
{
    private const int MaxNames = 5;
    private const double DefaultWatermark = 0.85;

    private readonly string _messagePrefix =
        drainedSlots.IsEmpty ? "" : $"{view.Goal.Names(drainedSlots)} must be drained to change its roles, but cannot be: ";

    /// <summary>
    /// The cluster-wide allocation filter as the user set it, without the node names that Quorum adds temporarily to drain slots.
    /// </summary>
    private readonly AllocationFilter? _clusterFilter =
        AllocationFilter.Of([.. view.Marks.ClusterWithoutMarks([]).StuckSettings, .. view.Cluster.ConfiguredFilters]);

    public static long BytesOf(ShardView shard) => shard.Bytes * shard.Copies.Length;

    public static string DescribeIndices(IEnumerable<ShardView> shards)
    {
        var names = shards.Select(shard => shard.Index).Distinct().ToList();
        var shown = List(names, MaxNames);
        return names.Count > MaxNames ? $"{shown} indices" : shown;
    }

    public List<Finding> FindShortages()
    {
        var pools = Pools();
        var findings = new List<Finding>();
        foreach (var pool in pools.Where(pool => pool.LosesSlots))
        {
            var allowedPool = ApplyFilter(pool, _clusterFilter);
            findings.AddRange(TooFewNodes(pool));
            findings.AddRange(FindBlockedByFilter(pool, allowedPool));
            findings.AddRange(TooManyShardsPerNode(pool, allowedPool));
            findings.AddRange(TooLittleDisk(pool, pools));
        }

        return findings;
    }

    /// <summary>Combines tiers that use the same slots into one pool, because those tiers share the same disks.</summary>
    private List<Pool> Pools()
    {
        var unavailableSlots = drainedSlots | view.Marks.FilteredByOthers | (view.Shape.Leaving - view.Cluster.Joined);

        // Skip a tier that loses all its nodes, because a separate check refuses that.
        return view.Cluster.Shards
            .GroupBy(after.TierOf)
            .Where(tier => !after.SlotsWithAnyRole(tier.Key).IsEmpty)
            .GroupBy(tier => after.SlotsWithAnyRole(tier.Key) - unavailableSlots)
            .Select(tiers => PoolOf(tiers.Key, tiers))
            .ToList();
    }

    private Pool PoolOf(SlotSet slots, IEnumerable<IGrouping<SlotRoles, ShardView>> tiers)
    {
        var names = tiers.Select(tier => RoleLayout.NameOf(tier.Key)).Order(StringComparer.Ordinal);
        var losesSlots = tiers.Any(tier => !before.SlotsWithAnyRole(tier.Key).IsWithin(after.SlotsWithAnyRole(tier.Key) - drainedSlots));
        return new(string.Join("/", names), slots, losesSlots, [.. tiers.SelectMany(tier => tier)]);
    }

    private IEnumerable<Finding> TooFewNodes(Pool pool)
    {
        foreach (var shards in pool.Shards.GroupBy(NeededCopies))
        {
            var copies = shards.Key;
            var maxCopies = MaxCopies(pool, copies);
            if (maxCopies >= copies) continue;

            var messageStart = $"{_messagePrefix}each shard of {DescribeIndices(shards)} has {Count(copies, "copy", "copies")}, "
                + $"but tier {pool.Name} would have";
            var index = shards.First().Index;
            var fewerReplicasHint = maxCopies < 2
                ? ""
                : $$""", or reduce the replicas: PUT /{{index}}/_settings {"index.number_of_replicas":{{maxCopies - 1}}}""";

            if (pool.Slots.Count < copies)
            {
                yield return new(
                    "too-many-replicas",
                    $"{messageStart} only {Count(pool.Slots.Count, "node")}",
                    $"declare more slots for the tier{fewerReplicasHint}");
            }
            else
            {
                yield return new(
                    "copy-loses-zone",
                    $"{messageStart} nodes in {Count(ByZone(pool).Count(), "zone")}, "
                    + $"so zone awareness would allocate only {maxCopies} of the copies",
                    $"give the tier a slot in each zone{fewerReplicasHint}");
            }
        }
    }

    /// <summary>
    /// Finds shard copies that could not leave a draining slot, because allocation filters or their index's <c>total_shards_per_node</c>
    /// keep them off the remaining nodes.
    /// </summary>
    /// <param name="allowedPool">The tier's slots that the cluster-wide allocation filter allows.</param>
    private IEnumerable<Finding> FindBlockedByFilter(Pool pool, Pool allowedPool)
    {
        // A shrink pins its index only for a while, and the drain waits for it.
        var indicesToMove = pool.Shards
            .GroupBy(shard => shard.Index)
            .Where(index => !IlmWork.IsPartOfAShrink(view.Cluster, index.Key))
            .Where(index => index.Any(shard => !shard.Placed.IsWithin(pool.Slots)))
            .Where(index => MaxCopies(pool, CopiesPerShard(index)) >= CopiesPerShard(index));

        // Indices that are blocked by the same setting, such as indices from one template, are reported in one message.
        return from index in indicesToMove
               let obstacle = FindObstacle(index, ApplyFilter(allowedPool, index.First().Filter))
               where obstacle is not null
               group index.First() by obstacle.Value into blockedShards
               select new Finding(
                   blockedShards.Key.Name,
                   $"{_messagePrefix}some shard copies of {DescribeIndices(blockedShards)} "
                       + $"would have no node to move to: {blockedShards.Key.Why}",
                   "declare more slots that can hold these shards, or first change the allocation setting that blocks them: "
                       + $"PUT /{blockedShards.First().Index}/_settings"
                       + (_clusterFilter is null
                           ? ""
                           : "; for a cluster-wide filter, use PUT /_cluster/settings, or deploy elasticsearch.yml"));
    }

    private IEnumerable<Finding> TooManyShardsPerNode(Pool pool, Pool allowedPool)
    {
        if (view.Cluster.MostPerNode is not { } max) yield break;

        var copies = pool.Shards.Sum(NeededCopies);
        var nodes = allowedPool.Slots.Count;
        if (copies <= (long)max * nodes) yield break;

        yield return new(
            "shards-per-node",
            $"{_messagePrefix}tier {pool.Name} has {copies} shard copies, "
                + $"but cluster.routing.allocation.total_shards_per_node={max} allows only "
                + $"{max * nodes} on {Count(nodes, "node")}",
            "declare more slots for the tier, or first raise total_shards_per_node");
    }

    private (string Name, string Why)? FindObstacle(IGrouping<string, ShardView> index, Pool allowedPool)
    {
        var shard = index.First();
        var copies = CopiesPerShard(index);
        var maxCopies = MaxCopies(allowedPool, copies);
        if (maxCopies < copies)
        {
            var filters = string.Join(" and ", new[] { shard.Filter, _clusterFilter }.OfType<AllocationFilter>());
            var capacityText = maxCopies == 0 ? "none" : $"only {maxCopies}";
            var reason = $"{filters} leaves room for {capacityText} of each shard's {Count(copies, "copy", "copies")}";
            return ("allocation-filter", reason);
        }

        if (shard.MostPerNode is not { } max) return null;

        var shards = index.Count();
        var capacity = ByZone(allowedPool).Sum(slots => Math.Min((long)max * slots.Count, shards * MaxCopiesInZone(slots, copies)));
        var totalCopies = shards * copies;
        if (capacity >= totalCopies) return null;

        return (
            "shards-per-node",
            $"index.routing.allocation.total_shards_per_node={max} leaves room for only {capacity} of {totalCopies} copies");
    }

    private static int NeededCopies(ShardView shard) => shard.LeastCopies ?? shard.Copies.Length;

    private static int CopiesPerShard(IEnumerable<ShardView> index) => index.Max(NeededCopies);

    private Pool ApplyFilter(Pool pool, AllocationFilter? filter)
    {
        if (filter is null) return pool;

        var slots = pool.Slots.Where(slot => filter.Admits(view.Goal.Slots[slot], view.Cluster.Nodes[slot]));
        return pool with { Slots = slots };
    }

    private IEnumerable<Finding> TooLittleDisk(Pool pool, List<Pool> pools)
    {
        if (pool.Slots.IsEmpty) yield break;

        var oversizedShard = WhyLargestShardDoesNotFit(pool);
        var reason = WhyDataDoesNotFit(pool, pools) ?? oversizedShard;
        if (reason is null) yield break;

        yield return new(
            "no-room",
            _messagePrefix + reason,
            oversizedShard is null
                ? "declare more slots or larger volumes for the tier, or delete data first"
                : "declare larger volumes for the tier, or delete data first");
    }

    private string? WhyDataDoesNotFit(Pool pool, List<Pool> pools)
    {
        var loads = pools.Where(other => other.Slots.IsWithin(pool.Slots)).SelectMany(LoadsOf).ToList();
        var neededBytes = loads.Sum(load => load.Bytes * Math.Min(load.Copies, MaxCopies(load.Pool, load.Copies)));

        // Free space in one zone does not help shard copies that must be in another zone.
        var zones = ByZone(pool).Select(slots => (Slots: slots, Bytes: slots.AsEnumerable().Sum(UsableBytes))).ToList();
        var capacityBytes = zones.Sum(zone => Math.Min(zone.Bytes, MaxBytesIn(zone.Slots, loads)));
        if (neededBytes <= capacityBytes) return null;

        var perZone = zones.Select(zone => $"{Size(zone.Bytes)} in {view.Goal.Slots[zone.Slots.First].Zone}");
        return $"tier {pool.Name} holds {Size(neededBytes)}, but only {Size(capacityBytes)} would fit "
            + $"after the change (capacity below the low watermark: {List(perZone)})";
    }

    private string? WhyLargestShardDoesNotFit(Pool pool)
    {
        var largest = pool.Shards.MaxBy(shard => shard.Bytes)!;
        var maxDiskBytes = pool.Slots.AsEnumerable().Max(UsableBytes);
        if (largest.Bytes <= maxDiskBytes) return null;

        return $"shard {largest} is {Size(largest.Bytes)}, but no disk of tier {pool.Name} can hold more than {Size(maxDiskBytes)}";
    }

    private static IEnumerable<Load> LoadsOf(Pool pool) => pool.Shards
        .GroupBy(shard => shard.Copies.Length)
        .Select(shards => new Load(pool, Copies: shards.Key, Bytes: shards.Sum(shard => shard.Bytes)));

    private long MaxBytesIn(SlotSet zone, List<Load> loads) =>
        loads.Sum(load => load.Bytes * MaxCopiesInZone(load.Pool.Slots & zone, load.Copies));

    private IEnumerable<SlotSet> ByZone(Pool pool) => Enumerable.Range(0, view.Goal.Zones.Length)
        .Select(zone => view.Goal.InZone(zone) & pool.Slots)
        .Where(slots => !slots.IsEmpty);

    private int MaxCopies(Pool pool, int copies) => ByZone(pool).Sum(slots => MaxCopiesInZone(slots, copies));

    /// <summary>
    /// Returns how many copies of one shard Elasticsearch allows on these slots, which share a zone. For example, with four copies and
    /// three zones, zone awareness allows two per zone. Each slot can take only one.
    /// </summary>
    private int MaxCopiesInZone(SlotSet slots, int copies)
    {
        var evenShare = (int)Math.Ceiling((double)copies / view.Goal.Zones.Length);
        return Math.Min(slots.Count, evenShare);
    }

    /// <summary>
    /// Returns the slot's capacity in bytes below the low watermark. A slot without a node is assumed to have the same watermark as the
    /// other nodes.
    /// </summary>
    private long UsableBytes(int slot)
    {
        var node = view.Cluster.Nodes[slot] ?? view.Cluster.Nodes.FirstOrDefault(each => each is not null);
        return (long)(view.Shape.DiskBytes(slot) * (node?.LowWatermark ?? DefaultWatermark));
    }

    /// <summary>Holds a set of slots and the shards that must be on them.</summary>
    private sealed record Pool(string Name, SlotSet Slots, bool LosesSlots, List<ShardView> Shards);

    /// <summary>The combined size of the shards that share the same slots and have the same number of replicas.</summary>
    /// <param name="Bytes">The total size of the shards, counting one copy of each.</param>
    private sealed record Load(Pool Pool, int Copies, long Bytes);
}
