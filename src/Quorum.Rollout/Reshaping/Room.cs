using static Quorum.Foundation.Words;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Whether the slots of a layout can hold the shards, by Elasticsearch's rules: one copy of a shard on a node, an even share of its copies
/// in a zone, the filters and limits that people have set, and no disk above the low watermark. Only tiers that lose a slot are judged.
/// </summary>
/// <param name="emptied">A slot that still has its roles and must hold nothing.</param>
internal sealed class Room(ReshapeView view, Layout before, Layout after, SlotSet emptied)
{
    private const int MostNames = 5;
    private const double DefaultWatermark = 0.85;

    private readonly string _when = emptied.IsEmpty ? "" : $"while {view.Goal.Names(emptied)} is drained to change its roles, ";

    /// <summary>The cluster's filter without our own marks.</summary>
    private readonly AllocationFilter? _common = view.Marks.Hidden([]).Filter;

    public static long BytesOf(ShardView shard) => shard.Bytes * shard.Copies.Length;

    public static string Indices(IEnumerable<ShardView> shards)
    {
        var names = shards.Select(shard => shard.Index).Distinct().ToList();
        return string.Join(", ", names.Take(MostNames)) + (names.Count > MostNames ? $" and {names.Count - MostNames} more indices" : "");
    }

    public List<Finding> Lacks()
    {
        var closed = emptied | view.Marks.FilteredByOthers | (view.Shape.Leaving - view.Cluster.Joined);
        // A tier that vanishes is refused for that. Tiers on the same slots share their disks.
        var tiers = view.Cluster.Shards.GroupBy(after.TierOf).Where(tier => !after.Serving(tier.Key).IsEmpty);
        var pools = tiers.GroupBy(tier => after.Serving(tier.Key) - closed).Select(same => new Pool(
            string.Join(" and ", same.Select(tier => Layout.NameOf(tier.Key)).Order(StringComparer.Ordinal)),
            same.Key,
            same.Any(tier => !before.Serving(tier.Key).IsWithin(after.Serving(tier.Key) - emptied)),
            [.. same.SelectMany(tier => tier)])).ToList();
        return
        [
            .. pools.Where(pool => pool.Shrinks)
                .SelectMany(pool => TooFewNodes(pool).Concat(Forbidden(pool)).Concat(TooLittleDisk(pool, pools))),
        ];
    }

    private IEnumerable<Finding> TooFewNodes(Pool pool)
    {
        foreach (var shards in pool.Shards.GroupBy(shard => shard.LeastCopies ?? shard.Copies.Length))
        {
            var (copies, places) = (shards.Key, Places(pool, shards.Key));
            if (places >= copies) continue;
            var needs = $"{_when}each shard of {Indices(shards)} has {Count(copies, "copy", "copies")}, but tier {pool.Name} would have";
            var index = shards.First().Index;
            var orFewer = places < 2 ? "" : $$""", or PUT /{{index}}/_settings {"index.number_of_replicas":{{places - 1}}}""";
            yield return pool.Slots.Count < copies
                ? new("too-many-replicas", $"{needs} {Count(pool.Slots.Count, "node")}", $"declare more slots for the tier{orFewer}")
                : new(
                    "copy-loses-zone",
                    $"{needs} nodes in {Count(ByZone(pool).Count(), "zone")}, with places for {places}",
                    $"declare a slot of the tier in each zone{orFewer}");
        }
    }

    /// <summary>Copies that must move, and for which the tier has nodes enough, but which a setting keeps off them.</summary>
    private IEnumerable<Finding> Forbidden(Pool pool)
    {
        var open = Admitted(pool, _common);
        var moving = pool.Shards.GroupBy(shard => shard.Index)
            .Where(index => index.Any(shard => !shard.Placed.IsWithin(pool.Slots)) && Places(pool, Copies(index)) >= Copies(index));
        // Indices that one template made are told as one.
        var found = from index in moving
                    let obstacle = Against(index, Admitted(open, index.First().Filter))
                    where obstacle is not null
                    group index.First() by obstacle.Value into same
                    select new Finding(
                        same.Key.Name,
                        $"{_when}the copies of {Indices(same)} could not all move: {same.Key.Why}",
                        $"declare more slots that may hold them, or first change that setting: PUT /{same.First().Index}/_settings");
        foreach (var finding in found) yield return finding;
        var all = pool.Shards.Sum(shard => shard.LeastCopies ?? shard.Copies.Length);
        if (view.Cluster.MostPerNode is not { } most || all <= (long)most * open.Slots.Count) yield break;
        yield return new(
            "shards-per-node",
            $"{_when}tier {pool.Name} has {all} copies, but cluster.routing.allocation.total_shards_per_node={most} allows "
                + $"{most * open.Slots.Count} on {Count(open.Slots.Count, "node")}",
            "declare more slots for the tier, or first raise that setting");
    }

    private (string Name, string Why)? Against(IGrouping<string, ShardView> index, Pool admitted)
    {
        var (shard, copies) = (index.First(), Copies(index));
        if (Places(admitted, copies) is var places && places < copies)
        {
            var filters = string.Join(" and ", new[] { shard.Filter, _common }.OfType<AllocationFilter>());
            return ("allocation-filter", $"{filters} leaves places for {places} of each shard's {Count(copies, "copy", "copies")}");
        }
        if (shard.MostPerNode is not { } most) return null;
        var fit = ByZone(admitted).Sum(slots => Math.Min((long)most * slots.Count, index.Count() * InZone(slots, copies)));
        var all = index.Count() * copies;
        return fit >= all
            ? null
            : ("shards-per-node", $"index.routing.allocation.total_shards_per_node={most} leaves places for {fit} of {all} copies");
    }

    private static int Copies(IEnumerable<ShardView> index) => index.Max(shard => shard.LeastCopies ?? shard.Copies.Length);

    private Pool Admitted(Pool pool, AllocationFilter? filter) => filter is null
        ? pool
        : pool with { Slots = pool.Slots.Where(slot => filter.Admits(view.Goal.Slots[slot], view.Cluster.Nodes[slot])) };

    private IEnumerable<Finding> TooLittleDisk(Pool pool, List<Pool> all)
    {
        const string name = "no-room", wayOut = "declare more slots or larger volumes for the tier, or delete data first";
        if (pool.Slots.IsEmpty) yield break;
        var loads = (from other in all
                     where other.Slots.IsWithin(pool.Slots)
                     from shards in other.Shards.GroupBy(shard => shard.Copies.Length)
                     select (Pool: other, Copies: shards.Key, Bytes: shards.Sum(shard => shard.Bytes))).ToList();
        var needed = loads.Sum(load => load.Bytes * Math.Min(load.Copies, Places(load.Pool, load.Copies)));
        // Room in one zone is of no use to copies that must be in another.
        var zones = ByZone(pool).Select(slots => (Slots: slots, Bytes: slots.AsEnumerable().Sum(Usable))).ToList();
        var fits = zones.Sum(zone =>
            Math.Min(zone.Bytes, loads.Sum(load => load.Bytes * InZone(load.Pool.Slots & zone.Slots, load.Copies))));
        var (largest, disk) = (pool.Shards.MaxBy(shard => shard.Bytes)!, pool.Slots.AsEnumerable().Max(Usable));
        if (needed > fits)
        {
            var each = string.Join(", ", zones.Select(zone => $"{Size(zone.Bytes)} in {view.Goal.Slots[zone.Slots.First].Zone}"));
            yield return new(
                name,
                $"{_when}tier {pool.Name} holds {Size(needed)}, but only {Size(fits)} would fit (below the low watermark: {each})",
                wayOut);
        }
        else if (largest.Bytes > disk)
        {
            yield return new(
                name, $"{_when}shard {largest} has {Size(largest.Bytes)}, but no disk of tier {pool.Name} takes over {Size(disk)}", wayOut);
        }
    }

    private IEnumerable<SlotSet> ByZone(Pool pool) =>
        Enumerable.Range(0, view.Goal.Zones.Length).Select(zone => view.Goal.InZone(zone) & pool.Slots).Where(slots => !slots.IsEmpty);

    private int Places(Pool pool, int copies) => ByZone(pool).Sum(slots => InZone(slots, copies));

    /// <summary>How many copies of one shard these slots of a zone may hold. A zone that is being left still counts.</summary>
    private int InZone(SlotSet slots, int copies) => Math.Min(slots.Count, (int)Math.Ceiling((double)copies / view.Goal.Zones.Length));

    /// <summary>A slot that has no node yet is taken to have the watermark of the others.</summary>
    private long Usable(int slot)
    {
        var node = view.Cluster.Nodes[slot] ?? view.Cluster.Nodes.FirstOrDefault(each => each is not null);
        return (long)(view.Shape.DiskBytes(slot) * (node?.LowWatermark ?? DefaultWatermark));
    }

    /// <summary>The shards that must be on these slots.</summary>
    private sealed record Pool(string Name, SlotSet Slots, bool Shrinks, List<ShardView> Shards);
}
