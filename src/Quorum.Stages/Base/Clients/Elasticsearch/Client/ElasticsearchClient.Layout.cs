using System.Globalization;
using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch.Client;

/// <summary>The parts of the cluster state that a roll needs.</summary>
/// <param name="StateUuid">Changes with every state that the master publishes.</param>
/// <param name="Master">Name of the elected master's node.</param>
/// <param name="Copies">The copies, sorted by index, by shard, with the primary first, and then by node.</param>
/// <param name="Indices">The indices, with only their store type, policy, <c>wait_for_active_shards</c> and allocation settings.</param>
internal sealed record ClusterLayout(
    string? StateUuid,
    string? Master,
    Coordination Voting,
    IReadOnlyList<ShardCopy> Copies,
    IReadOnlyList<InSyncShard> InSync,
    IReadOnlyList<IndexSettings> Indices)
{
    /// <summary>The master's node id. A node of another cluster can have the master's name, but not its id.</summary>
    internal string? MasterId { get; init; }

    internal int NumberOfNodes { get; init; }

    /// <summary>The step of each index that has a lifecycle policy.</summary>
    internal IReadOnlyList<IlmStep> IlmSteps { get; init; } = [];

    internal IReadOnlyList<FailedCopy> Failed { get; init; } = [];

    /// <summary>The shards that previously held data and whose primary is now unassigned.</summary>
    internal HashSet<(string Index, int Shard)> ShardsAwaitingData { get; init; } = [];

    /// <summary>
    /// The number of unassigned primaries for which the master has yet to check the nodes' disks for a copy. Unlike
    /// <c>number_of_in_flight_fetch</c> in the cluster health, this includes checks that have not started.
    /// </summary>
    internal int PendingShardFetches { get; init; }
}

// This part reads shard placement from the cluster state, in a way that keeps the load on the master low. It avoids _cat/shards, which also
// collects statistics from every shard.
internal sealed partial class ElasticsearchClient
{
    private const string CopyPath = "routing_table.indices.*.shards.*";
    private const string IndexPath = "metadata.indices.*";
    private const string StoreTypeSetting = "index.store.type";
    private const string ActiveShardsSetting = "index.write.wait_for_active_shards";
    private const string PlacementSetting = "index.routing.allocation";
    private const string MaxRetriesSetting = "index.allocation.max_retries";
    private const int DefaultRetries = 5;
    private const string VotingFields = "cluster_uuid,metadata.cluster_uuid,metadata.cluster_coordination";

    private const string LayoutPath = "/_cluster/state/version,master_node,nodes,metadata,routing_table"
        + $"?filter_path=version,state_uuid,master_node,nodes.*.name,{VotingFields}"
        + $",{IndexPath}.in_sync_allocations,{IndexPath}.settings.{StoreTypeSetting},{IndexPath}.settings.{ActiveShardsSetting}"
        + $",{IndexPath}.settings.{PlacementSetting},{IndexPath}.settings.{MaxRetriesSetting}"
        + $",{IndexPath}.settings.{IlmSettings.PolicySetting},{IndexPath}.ilm.action,{IndexPath}.ilm.step"
        + $",{CopyPath}.unassigned_info.failed_attempts,{CopyPath}.unassigned_info.failed_nodes"
        + $",{CopyPath}.unassigned_info.details,{CopyPath}.unassigned_info.allocation_status"
        + $",{CopyPath}.state,{CopyPath}.primary,{CopyPath}.node,{CopyPath}.relocating_node,{CopyPath}.allocation_id.id";

    /// <summary>Reads the voting configuration and its exclusions.</summary>
    public async Task<Coordination> CoordinationAsync(CancellationToken cancellation) =>
        ToCoordination(await GetAsync<WireState>($"/_cluster/state/metadata?filter_path={VotingFields}", cancellation));

    /// <returns>The shard layout, and the node that responded. From Elasticsearch 9.2 on, a node responds from its own cluster state
    /// without contacting the master.</returns>
    internal async Task<(ClusterLayout Layout, Uri Node)> LatestLayoutAsync(
        ClusterLayout? previousLayout, CancellationToken cancellation)
    {
        if (previousLayout?.StateUuid is not null)
        {
            var (latest, queriedNode) = await GetWithNodeAsync<WireState>("/_cluster/state/version", cancellation);
            if (latest.StateUuid == previousLayout.StateUuid) return (previousLayout, queriedNode);

            // Try local=true first, to spare the master. Without it, the master sends the complete cluster state, including all mappings,
            // to the queried node, which only then applies filter_path.
            var local = await GetAsync<WireState>($"{LayoutPath}&local=true", cancellation);
            var isUpToDate = local.MasterNode is not null
                && local.ClusterUuid == latest.ClusterUuid
                && local.Version >= latest.Version;
            if (isUpToDate) return (ToLayout(local), queriedNode);
        }

        var (state, node) = await GetWithNodeAsync<WireState>(LayoutPath, cancellation);
        return (ToLayout(state), node);
    }

    private static ClusterLayout ToLayout(WireState state)
    {
        var indices = state.Metadata?.Indices ?? [];
        var settings = indices.ToDictionary(
            index => index.Key, index => FlattenSettings(index.Value.Settings, "").ToDictionary());
        var routings = state.RoutingTable?.Indices ?? [];

        var copies = new List<ShardCopy>();
        var inSync = new List<InSyncShard>();
        var failed = new List<FailedCopy>();
        var awaitingData = new HashSet<(string, int)>();
        var pendingShardFetches = 0;
        foreach (var (index, routing) in routings.OrderBy(index => index.Key, StringComparer.Ordinal))
        {
            var maxAttempts = MaxAttempts(settings.GetValueOrDefault(index));
            var inSyncIds = indices.GetValueOrDefault(index)?.InSyncAllocations;
            foreach (var (key, shardCopies) in routing.Shards.OrderBy(shard => ParseNumber(shard.Key)))
            {
                var shard = ParseNumber(key);
                copies.AddRange(CopiesOf(state, index, shard, shardCopies));
                inSync.Add(InSyncOf(index, shard, shardCopies, inSyncIds?.GetValueOrDefault(key) ?? []));
                failed.AddRange(FailedCopiesOf(state, index, shard, shardCopies, maxAttempts));

                var hasHadData = inSyncIds?.GetValueOrDefault(key) is [_, ..];
                if (!hasHadData || shardCopies.Exists(copy => copy.Node is not null)) continue;

                awaitingData.Add((index, shard));
                var status = shardCopies.Find(copy => copy.Primary)?.UnassignedInfo?.AllocationStatus;
                if (status is "no_attempt" or "fetching_shard_data") pendingShardFetches++;
            }
        }

        // An index keeps its last step after the policy's setting is removed, but ILM no longer works on it.
        var steps = indices
            .Where(index => !string.IsNullOrEmpty(settings[index.Key].GetValueOrDefault(IlmSettings.PolicySetting)))
            .Select(index => new IlmStep(index.Key, index.Value.Ilm?.Action, index.Value.Ilm?.Step));
        var indexSettings = settings.Select(index => new IndexSettings(index.Key, index.Value));
        var master = NodeNameOf(state, state.MasterNode);
        return new(state.StateUuid, master, ToCoordination(state), copies, inSync, [.. indexSettings])
        {
            Failed = failed,
            IlmSteps = [.. steps],
            ShardsAwaitingData = awaitingData,
            PendingShardFetches = pendingShardFetches,
            MasterId = state.MasterNode,
            NumberOfNodes = state.Nodes?.Count ?? 0,
        };
    }

    private static int MaxAttempts(Dictionary<string, string>? settings)
    {
        var configured = settings?.GetValueOrDefault(MaxRetriesSetting);
        var retries = configured is null ? DefaultRetries : ParseNumber(configured);
        return Math.Max(1, retries);
    }

    private static IEnumerable<ShardCopy> CopiesOf(
        WireState state, string index, int shard, IEnumerable<WireCopy> shardCopies) => shardCopies
        .Select(copy => new ShardCopy(index, shard, copy.Primary, copy.State, NodeNameOf(state, copy.Node), copy.Node)
        {
            TargetName = copy.State == ShardState.Relocating ? NodeNameOf(state, copy.RelocatingNode) : null,
        })
        .OrderByDescending(copy => copy.Primary)
        .ThenBy(copy => copy.NodeName, StringComparer.Ordinal);

    private static InSyncShard InSyncOf(string index, int shard, IEnumerable<WireCopy> shardCopies, List<string> inSyncIds)
    {
        var nodes = shardCopies
            .Where(copy => copy.AllocationId is not null && inSyncIds.Contains(copy.AllocationId.Id))
            .Select(copy => copy.Node)
            .OfType<string>();
        return new(index, shard, [.. nodes]);
    }

    private static IEnumerable<FailedCopy> FailedCopiesOf(
        WireState state, string index, int shard, IEnumerable<WireCopy> shardCopies, int maxAttempts) =>
        from copy in shardCopies
        let info = copy.UnassignedInfo ?? new()
        where copy.State == ShardState.Unassigned && info.FailedAttempts >= maxAttempts
        let names = (info.FailedNodes ?? []).Select(id => NodeNameOf(state, id)!)
        select new FailedCopy(index, shard, [.. names], info.Details ?? "");

    private static string? NodeNameOf(WireState state, string? id)
    {
        if (id is null) return null;

        return state.Nodes?.GetValueOrDefault(id)?.Name ?? id;
    }

    private static int ParseNumber(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static IEnumerable<(string Name, string Value)> FlattenSettings(JsonNode? nested, string name) => nested switch
    {
        JsonObject parts => parts.SelectMany(part => FlattenSettings(part.Value, ChildName(name, part.Key))),
        JsonArray values => [(name, string.Join(',', values))],
        null => [],
        _ => [(name, $"{nested}")],
    };

    private static string ChildName(string parent, string child) => parent.Length == 0 ? child : $"{parent}.{child}";

    private static Coordination ToCoordination(WireState state)
    {
        var clusterUuid = state.Metadata?.ClusterUuid ?? state.ClusterUuid ?? "";
        var voting = state.Metadata?.ClusterCoordination;
        var voters = voting?["last_committed_config"] as JsonArray ?? [];
        var exclusions = voting?["voting_config_exclusions"] as JsonArray ?? [];

        return new(
            clusterUuid,
            [.. voters.Select(id => (string)id!)],
            [.. exclusions.Select(node => (string)node!["node_name"]!)]);
    }

    private sealed record WireState(
        string? ClusterUuid = null, long? Version = null, string? StateUuid = null, string? MasterNode = null,
        Dictionary<string, WireNode>? Nodes = null, WireMetadata? Metadata = null, WireRouting? RoutingTable = null);

    private sealed record WireMetadata(
        string? ClusterUuid = null,
        JsonObject? ClusterCoordination = null,
        Dictionary<string, WireIndex>? Indices = null);

    private sealed record WireIndex(
        Dictionary<string, List<string>>? InSyncAllocations = null,
        JsonObject? Settings = null,
        WireIlm? Ilm = null,
        Dictionary<string, WireRollover>? RolloverInfo = null);
}
