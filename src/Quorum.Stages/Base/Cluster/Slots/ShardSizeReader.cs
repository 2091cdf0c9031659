using System.Globalization;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// Adds each shard's size and tiers to the observed cluster state. Reading the sizes queries every data node, so it is done only when slots
/// are leaving or changing roles.
/// </summary>
internal sealed class ShardSizeReader(Shape shape)
{
    private static readonly TimeSpan CacheTime = TimeSpan.FromSeconds(30);

    private Dictionary<(string, int), long> _sizes = [];
    private Dictionary<string, IndexSettings> _indices = [];
    private HashSet<string> _knownIndices = [];
    private DateTimeOffset _readAt = DateTimeOffset.MinValue;

    public async Task<ClusterSnapshot> AddAsync(
        ClusterSnapshot cluster, EcsSnapshot ecs, ElasticsearchClient client, CancellationToken cancellation)
    {
        if (cluster.Unread is not null) return cluster;

        var reshaped = shape.Leaving | RoleChanges.Pending(shape.Goal, ecs);
        if (reshaped.IsEmpty) return cluster;

        var isStale = cluster.At - _readAt > CacheTime;
        if (isStale || cluster.Shards.Any(shard => !_knownIndices.Contains(shard.Index)))
        {
            _sizes = await client.ShardSizesAsync(cancellation);
            var indices = await client.IndexSettingsAsync(cancellation);
            _indices = indices.ToDictionary(index => index.Name);
            _knownIndices = [.. cluster.Shards.Select(shard => shard.Index)];
            _readAt = cluster.At;
        }
        return cluster with { Shards = [.. cluster.Shards.Select(WithSizeAndTiers)] };
    }

    private ShardView WithSizeAndTiers(ShardView shard)
    {
        var index = _indices.GetValueOrDefault(shard.Index);
        var fewestReplicas = index?["index.auto_expand_replicas"]?.Split('-')[0];
        var autoExpands = int.TryParse(fewestReplicas, CultureInfo.InvariantCulture, out var replicas);
        return shard with
        {
            Bytes = _sizes.GetValueOrDefault((shard.Index, shard.Number)),
            Tiers = ShardTable.TiersOf(index),
            LeastCopies = autoExpands ? replicas + 1 : null,
        };
    }
}
