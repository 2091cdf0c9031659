using System.Globalization;
using System.Text.Json.Nodes;

namespace Quorum.Elasticsearch;

/// <summary>What a roll needs of one cluster state.</summary>
/// <param name="StateUuid">Changes with every state that the master publishes.</param>
/// <param name="Master">Name of the elected master's node.</param>
/// <param name="Copies">In the order index, shard, primary first, node.</param>
/// <param name="Indices">With only the store type and the number of copies that a write waits for.</param>
public sealed record ClusterLayout(
    string? StateUuid, string? Master, Coordination Voting, IReadOnlyList<ShardCopy> Copies, IReadOnlyList<InSyncShard> InSync,
    IReadOnlyList<IndexSettings> Indices)
{
    /// <summary>Unlike its name, no node of another cluster has it.</summary>
    internal string? MasterId { get; init; }

    internal int NumberOfNodes { get; init; }
}

// The cluster state, read so that a large one costs the master little. _cat/shards would also collect statistics from every shard.
public sealed partial class ElasticsearchClient
{
    private const string EachCopy = "routing_table.indices.*.shards.*", EachIndex = "metadata.indices.*";
    private const string StoreType = "index.store.type", WaitForActive = "index.write.wait_for_active_shards";
    private const string VotingFields = "cluster_uuid,metadata.cluster_uuid,metadata.cluster_coordination";

    private const string LayoutPath = "/_cluster/state/version,master_node,nodes,metadata,routing_table"
        + $"?filter_path=version,state_uuid,master_node,nodes.*.name,{VotingFields}"
        + $",{EachIndex}.in_sync_allocations,{EachIndex}.settings.{StoreType},{EachIndex}.settings.{WaitForActive}"
        + $",{EachCopy}.state,{EachCopy}.primary,{EachCopy}.node,{EachCopy}.allocation_id.id";

    /// <summary>Voting configuration and exclusions.</summary>
    public async Task<Coordination> CoordinationAsync(CancellationToken cancellation) =>
        Voting(await GetAsync<WireState>($"/_cluster/state/metadata?filter_path={VotingFields}", cancellation));

    /// <param name="known">The last answer. It is returned as long as the master has published nothing since.</param>
    public async Task<ClusterLayout> LayoutAsync(ClusterLayout? known, CancellationToken cancellation)
    {
        if (known?.StateUuid is not null)
        {
            var latest = await GetAsync<WireState>("/_cluster/state/version", cancellation);
            if (latest.StateUuid == known.StateUuid) return known;
            // The node that answers applies the filter: the master would have to send it everything, mappings included.
            var local = await GetAsync<WireState>($"{LayoutPath}&local=true", cancellation);
            if (local.MasterNode is not null && local.ClusterUuid == latest.ClusterUuid && local.Version >= latest.Version)
                return Layout(local);
        }
        return Layout(await GetAsync<WireState>(LayoutPath, cancellation));
    }

    private static ClusterLayout Layout(WireState state)
    {
        var (copies, inSync) = (new List<ShardCopy>(), new List<InSyncShard>());
        var indices = state.Metadata?.Indices ?? [];
        foreach (var (index, routing) in (state.RoutingTable?.Indices ?? []).OrderBy(index => index.Key, StringComparer.Ordinal))
        {
            foreach (var (shard, placed) in routing.Shards.OrderBy(shard => Number(shard.Key)))
            {
                copies.AddRange(placed
                    .Select(copy => new ShardCopy(index, Number(shard), copy.Primary, copy.State, NameOf(copy.Node), copy.Node))
                    .OrderByDescending(copy => copy.Primary)
                    .ThenBy(copy => copy.NodeName, StringComparer.Ordinal));
                var ids = indices.GetValueOrDefault(index)?.InSyncAllocations?.GetValueOrDefault(shard) ?? [];
                var nodes = placed.Where(copy => copy.AllocationId is { Id: var id } && ids.Contains(id)).Select(copy => copy.Node);
                inSync.Add(new(index, Number(shard), [.. nodes.OfType<string>()]));
            }
        }
        return new(
            state.StateUuid, NameOf(state.MasterNode), Voting(state), copies, inSync,
            [.. indices.Select(index => new IndexSettings(index.Key, Pick(index.Value.Settings, StoreType, WaitForActive)))])
        {
            MasterId = state.MasterNode,
            NumberOfNodes = state.Nodes?.Count ?? 0,
        };

        string? NameOf(string? id) => id is null ? null : state.Nodes?.GetValueOrDefault(id)?.Name ?? id;

        static int Number(string shard) => int.Parse(shard, CultureInfo.InvariantCulture);
    }

    private static Dictionary<string, string> Pick(JsonNode? nested, params string[] names) => names
        .Select(name => (Name: name, Value: name.Split('.').Aggregate(nested, (parent, part) => parent?[part])))
        .Where(setting => setting.Value is not null)
        .ToDictionary(setting => setting.Name, setting => $"{setting.Value}");

    private static Coordination Voting(WireState state)
    {
        var voting = state.Metadata?.ClusterCoordination;
        return new(
            state.Metadata?.ClusterUuid ?? state.ClusterUuid ?? "",
            [.. (voting?["last_committed_config"] as JsonArray ?? []).Select(id => (string)id!)],
            [.. (voting?["voting_config_exclusions"] as JsonArray ?? []).Select(node => (string)node!["node_name"]!)]);
    }

    private sealed record WireState(
        string? ClusterUuid = null, long? Version = null, string? StateUuid = null, string? MasterNode = null,
        Dictionary<string, WireNode>? Nodes = null, WireMetadata? Metadata = null, WireRouting? RoutingTable = null);

    private sealed record WireMetadata(
        string? ClusterUuid = null, JsonObject? ClusterCoordination = null, Dictionary<string, WireIndex>? Indices = null);

    private sealed record WireIndex(Dictionary<string, List<string>>? InSyncAllocations = null, JsonObject? Settings = null);
}
