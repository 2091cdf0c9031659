using System.IO.Enumeration;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Rollout;
using static Quorum.Foundation.Words;

namespace Quorum.Features.Snapshots.Unfinished;

/// <summary>The cluster that a snapshot is restored into.</summary>
/// <param name="Names">The names of its indices, aliases and data streams.</param>
/// <param name="Room">The bytes that each node can take before it reaches the low watermark, by node name.</param>
internal sealed record RestoreSite(
    IReadOnlyList<NodeInfo> Nodes, IReadOnlyDictionary<string, IndexSettings> Indices, IReadOnlySet<string> Names,
    IReadOnlyDictionary<string, long> Room)
{
    private const StringSplitOptions ListSplitOptions = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;

    public ElasticsearchVersion Oldest => Nodes.Min(node => ElasticsearchVersion.Parse(node.Version));

    /// <summary>The shards that had a primary once and have lost it, by index.</summary>
    internal IReadOnlyDictionary<string, int[]> LostShardsByIndex { get; init; } = new Dictionary<string, int[]>();

    /// <summary>The indices and data streams of each alias.</summary>
    internal IReadOnlyDictionary<string, string[]> Aliases { get; init; } = new Dictionary<string, string[]>();

    /// <summary>
    /// The empty hidden indices in this cluster that the restore replaces with their copies from the snapshot. The other properties of this
    /// object treat these indices as absent.
    /// </summary>
    internal IReadOnlyList<string> Placeholders { get; init; } = [];

    /// <summary>What needs the disk space, as a message calls it.</summary>
    internal string Work { get; init; } = "restore";

    /// <summary>The restore rate of each data node, in bytes per second.</summary>
    internal IReadOnlyList<long> RestoreRates { get; init; } = [];

    /// <param name="knownIndices">The settings of all indices, if the caller has just read them.</param>
    public static async Task<RestoreSite> ReadAsync(
        ElasticsearchClient client, CancellationToken cancellation, IReadOnlyList<IndexSettings>? knownIndices = null)
    {
        var settings = await client.EffectiveSettingsAsync(cancellation);
        var indices = (knownIndices ?? await client.IndexSettingsAsync(cancellation)).ToDictionary(index => index.Name);
        var (names, aliases) = (client.NamesInUseAsync(cancellation), client.AliasesAsync(cancellation));
        var (stats, shards) = (client.StatsAsync(cancellation), client.ShardsAsync(cancellation));
        await Task.WhenAll(names, aliases, stats, shards);

        var lowWatermark = DiskWatermark.Low(settings);
        var freeBytes = (await stats).ToDictionary(node => node.Name, node => Math.Max(0, UsableBytes(node)));
        var lost = (await shards)
            .Where(copy => copy is { Primary: true, State: ShardState.Unassigned })
            .Where(copy => copy.UnassignedReason is not ("NEW_INDEX_RESTORED" or "INDEX_CREATED"))
            .GroupBy(copy => copy.Index, copy => copy.Shard)
            .ToDictionary(index => index.Key, index => index.ToArray());

        var nodes = settings.Nodes;
        var rates = nodes.Where(node => node.HoldsData).Select(node => CopyRate.Of(node, settings) ?? long.MaxValue);
        return new(nodes, indices, await names, freeBytes) { LostShardsByIndex = lost, Aliases = await aliases, RestoreRates = [.. rates] };

        long UsableBytes(NodeStats node) => (long)(node.DiskAvailableBytes - (node.DiskTotalBytes * (1 - lowWatermark.ShareOn(node))) ?? 0);
    }

    /// <summary>
    /// Returns the cluster as it will be without these indices and data streams, and without the aliases that only they have.
    /// </summary>
    internal RestoreSite Without(IEnumerable<string> names)
    {
        var deleted = names.ToHashSet();
        deleted.UnionWith([.. Aliases.Where(alias => deleted.IsSupersetOf(alias.Value)).Select(alias => alias.Key)]);
        return this with
        {
            Names = Names.Except(deleted).ToHashSet(),
            Indices = Indices.Where(index => !deleted.Contains(index.Key)).ToDictionary(),
            Aliases = Aliases.Where(alias => !deleted.Contains(alias.Key))
                .ToDictionary(alias => alias.Key, alias => alias.Value.Except(deleted).ToArray()),
        };
    }

    /// <summary>Returns the indices that ILM may have renamed or may rename, by the names with which they were created.</summary>
    internal ILookup<string, string> VariantsByOriginalName() =>
        Indices.Values.Where(IndexNameVariants.MayBeManagedByIlm).Select(index => index.Name).ToLookup(IndexNameVariants.OriginalName);

    /// <summary>
    /// Returns the allocation filters that must be dropped so that the index can be allocated. Normally these are the filters that match no
    /// node. If no node satisfies the remaining filters together, all filters are returned.
    /// </summary>
    internal string[] UnsatisfiableFilters(IndexSettings? index)
    {
        var filters = FiltersOf(index).ToList();
        if (AnyNodeSatisfies(filters)) return [];

        var matchingNoNode = filters.FindAll(filter => !AnyNodeSatisfies([filter]));
        var unsatisfiable = AnyNodeSatisfies([.. filters.Except(matchingNoNode)]) ? matchingNoNode : filters;
        return [.. unsatisfiable.Select(filter => filter.Name)];
    }

    /// <summary>
    /// Returns a message for each data tier that the restore needs but the cluster lacks, and for a shortage of disk space. An index's tier
    /// and replica count are read from the original index. If the cluster has no such index, defaults are assumed.
    /// </summary>
    public IEnumerable<string> Lacks(SnapshotContent snapshot, IReadOnlyList<RestoredIndex> indices)
    {
        var byRole = indices.GroupBy(index => TierOf(index) ?? DefaultTier(index));
        foreach (var roleWithoutNodes in byRole.Where(role => !NodesOf(role.Key).Any()))
        {
            var names = Words.ShortList(roleWithoutNodes.Select(index => index.Name));
            yield return $"no node has the role {roleWithoutNodes.Key}, needed by {names}";
        }

        // Report only the first shortage of disk space. Check each tier first, and then all data nodes together.
        var tiers = indices.GroupBy(TierOf).Where(tier => tier.Key is not null && NodesOf(tier.Key).Any());
        var tierShortage = tiers.Select(tier => FindDiskShortage(snapshot, tier.Key, tier)).OfType<string>().FirstOrDefault();
        var shortage = tierShortage ?? FindDiskShortage(snapshot, tier: null, indices);
        if (shortage is not null) yield return shortage;
    }

    public long Needed(SnapshotContent snapshot, IEnumerable<RestoredIndex> indices) => indices.Sum(index =>
    {
        var bytes = snapshot.IndexDetails.GetValueOrDefault(index.Name)?.SizeInBytes ?? 0;
        return bytes * (1 + ReplicasOf(index));
    });

    /// <summary>
    /// Returns how many replicas the index's tier can hold, at one shard copy per node. Returns at least 1, so that an index does not lose
    /// its only replica while a node is briefly down.
    /// </summary>
    internal int MaxReplicas(IndexSettings index) => Math.Max(1, NodesOf(TierOf(index)).Count() - 1);

    /// <param name="tier">Null means all data nodes.</param>
    public long RoomOf(string? tier) => NodesOf(tier).Sum(node => Room.GetValueOrDefault(node.Name));

    private static IEnumerable<Filter> FiltersOf(IndexSettings? index)
    {
        if (index is null) yield break;

        foreach (var (name, value) in index.All)
        {
            var values = value.Split(',', ListSplitOptions);
            if (name.Split('.', 5) is not ["index", "routing", "allocation", var kind, var attribute]) continue;

            var isFilter = kind is "require" or "include" or "exclude" && attribute != "_tier_preference";
            if (isFilter && values.Length > 0) yield return new(name, kind, attribute, values);
        }
    }

    /// <summary>Returns true if some node matches at least one include filter and passes all require and exclude filters.</summary>
    private bool AnyNodeSatisfies(List<Filter> filters)
    {
        var includes = filters.FindAll(filter => filter.Kind == "include");
        var others = filters.FindAll(filter => filter.Kind != "include");
        return NodesOf(null).Any(node => IsIncluded(node) && others.TrueForAll(filter => filter.Admits(node)));

        bool IsIncluded(NodeInfo node) => includes.Count == 0 || includes.Exists(filter => filter.Admits(node));
    }

    /// <returns>Null when the indices fit on the nodes of the tier.</returns>
    private string? FindDiskShortage(SnapshotContent snapshot, string? tier, IEnumerable<RestoredIndex> indices)
    {
        var nodes = $"the {tier ?? "data"} nodes";
        var needed = Needed(snapshot, indices);
        var freeBytes = RoomOf(tier);
        if (needed > freeBytes)
            return $"the {Work} needs {Size(needed)} with replicas, but {nodes} have only {Size(freeBytes)} free below the low watermark";

        var details = indices.Select(index => snapshot.IndexDetails.GetValueOrDefault(index.Name));
        var largestShard = details.Max(detail => detail?.SizeInBytes / Math.Max(1, detail?.ShardCount ?? 1)) ?? 0;
        var maxFreeBytes = NodesOf(tier).Select(node => Room.GetValueOrDefault(node.Name)).DefaultIfEmpty().Max();
        if (largestShard <= maxFreeBytes) return null;

        return $"a shard needs {Size(largestShard)}, "
            + $"but none of {nodes} has more than {Size(maxFreeBytes)} free below the low watermark";
    }

    private int ReplicasOf(RestoredIndex index)
    {
        var original = Indices.GetValueOrDefault(index.Name);
        return int.TryParse(original?["index.number_of_replicas"], out var replicas) ? Math.Min(replicas, MaxReplicas(original!)) : 1;
    }

    private string? TierOf(RestoredIndex index) => TierOf(Indices.GetValueOrDefault(index.Name));

    private string? TierOf(IndexSettings? index)
    {
        var tiers = index?["index.routing.allocation.include._tier_preference"]?.Split(',', ListSplitOptions) ?? [];
        return tiers.FirstOrDefault(tier => NodesOf(tier).Any()) ?? tiers.FirstOrDefault();
    }

    private static string DefaultTier(RestoredIndex index)
    {
        if (index.Stream is null) return "data_content";
        return index.Name.StartsWith("partial-", StringComparison.Ordinal) ? "data_frozen" : "data_hot";
    }

    private IEnumerable<NodeInfo> NodesOf(string? tier) =>
        Nodes.Where(node => tier is null ? node.HoldsData : node.Roles.Contains(tier) || node.Roles.Contains("data"));

    private sealed record Filter(string Name, string Kind, string Attribute, string[] Values)
    {
        public bool Admits(NodeInfo node)
        {
            var value = Attribute switch
            {
                "_name" => node.Name,
                "_id" => node.Id,
                "_ip" or "_host" or "_host_ip" or "_publish_ip" => node.Ip,
                _ => node.Settings.GetValueOrDefault($"node.attr.{Attribute}", ""),
            };
            var matches = Values.Count(pattern =>
                FileSystemName.MatchesSimpleExpression(pattern, value, ignoreCase: false));

            return Kind switch
            {
                "require" => matches == Values.Length,
                "include" => matches > 0,
                _ => matches == 0,
            };
        }
    }
}
