using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// The cluster: what it is like, and what a roll changes of it.
internal sealed partial class ElasticsearchClient
{
    public Task<RootInfo> RootAsync(CancellationToken cancellation) => GetAsync<RootInfo>("/", cancellation);

    public Task<ClusterHealth> HealthAsync(CancellationToken cancellation) => GetAsync<ClusterHealth>("/_cluster/health", cancellation);

    /// <returns>Also the node that was asked. It has reached the master, which answers this call in every version.</returns>
    internal Task<(ClusterHealth Health, Uri Node)> MastersHealthAsync(CancellationToken cancellation) =>
        GetWithNodeAsync<ClusterHealth>("/_cluster/health", cancellation);

    /// <summary>The health after waiting; <see cref="ClusterHealth.TimedOut"/> when it did not come to that.</summary>
    /// <param name="until">E.g. <c>wait_for_status=green</c>.</param>
    /// <param name="index">Only this index; null for the whole cluster.</param>
    public Task<ClusterHealth> WaitAsync(string until, TimeSpan time, CancellationToken cancellation, string? index = null)
    {
        var path = $"/_cluster/health{(index is null ? "" : $"/{Escape(index)}")}?timeout={Span(time)}&{until}";
        // 408 has a complete health as its body, with timed_out.
        var call = new ElasticsearchCall(HttpMethod.Get, path)
        {
            Waits = time,
            Accepts = [HttpStatusCode.RequestTimeout],
            ReadsItself = [PartialResponse.TimedOut],
        };
        return SendAsync<ClusterHealth>(call, cancellation);
    }

    public async Task<IReadOnlyList<NodeInfo>> NodesAsync(CancellationToken cancellation) => (await NodeListAsync(cancellation)).Nodes;

    /// <returns>The members, and their number as the answer's header gives it.</returns>
    internal async Task<(IReadOnlyList<NodeInfo> Nodes, int Total)> NodeListAsync(CancellationToken cancellation)
    {
        var wire = await GetAsync<WireNodes<WireNode>>("/_nodes/settings,process,jvm?flat_settings=true", cancellation);
        IReadOnlyList<NodeInfo> nodes =
        [
            .. from node in wire.Nodes
               orderby node.Value.Name
               select new NodeInfo
               {
                   Id = node.Key,
                   Name = node.Value.Name,
                   Ip = node.Value.Ip ?? "",
                   Version = node.Value.Version ?? "",
                   Roles = node.Value.Roles ?? [],
                   Zone = node.Value.Attributes?.GetValueOrDefault("zone"),
                   Attributes = node.Value.Attributes,
                   Mlockall = node.Value.Process?.Mlockall,
                   Started = Time(node.Value.Jvm?.StartTimeInMillis),
                   Settings = Flat(node.Value.Settings),
               },
        ];
        return (nodes, wire.Header?.Total ?? nodes.Count);
    }

    public async Task<IReadOnlyList<NodeStats>> StatsAsync(CancellationToken cancellation)
    {
        var wire = await GetAsync<WireNodes<WireStats>>("/_nodes/stats/fs,jvm", cancellation);
        return
        [
            .. from node in wire.Nodes.Values
               orderby node.Name
               let uptime = node.Jvm?.UptimeInMillis
               select new NodeStats(
                   node.Name,
                   node.Fs?.Total?.TotalInBytes,
                   node.Fs?.Total?.AvailableInBytes,
                   node.Jvm?.Mem?.HeapUsedPercent,
                   uptime is { } up ? TimeSpan.FromMilliseconds(up) : null,
                   Time(node.Timestamp)),
        ];
    }

    /// <returns>Name of the elected master's node; null while there is none.</returns>
    public async Task<string?> MasterAsync(CancellationToken cancellation)
    {
        try
        {
            var wire = await GetAsync<List<Dictionary<string, string>>>("/_cat/master?format=json&h=node", cancellation);
            return wire is [{ } master, ..] && master["node"] != "-" ? master["node"] : null;
        }
        catch (ElasticsearchException e) when (e.Type == "master_not_discovered_exception")
        {
            return null;
        }
    }

    /// <summary>With default values, e.g. of the disk watermarks.</summary>
    public Task<ClusterSettings> SettingsAsync(CancellationToken cancellation) => SettingsAsync(withDefaults: true, cancellation);

    /// <summary>Returns the settings as the elected master applies them, including those of its <c>elasticsearch.yml</c>.</summary>
    internal async Task<ClusterSettings> EffectiveSettingsAsync(CancellationToken cancellation)
    {
        var (settings, nodes, master) = (SettingsAsync(cancellation), NodesAsync(cancellation), MasterAsync(cancellation));
        await Task.WhenAll(settings, nodes, master);
        return (await settings).ForNode(await nodes, await master);
    }

    internal async Task<ClusterSettings> SettingsAsync(bool withDefaults, CancellationToken cancellation)
    {
        var wire = await GetAsync<Dictionary<string, Dictionary<string, JsonElement>>>(
            $"/_cluster/settings?flat_settings=true{(withDefaults ? "&include_defaults=true" : "")}", cancellation);
        return new(Of("persistent"), Of("transient"), Of("defaults"));

        IReadOnlyDictionary<string, string> Of(string kind) => Flat(wire.GetValueOrDefault(kind));
    }

    /// <returns>Null when this Elasticsearch has no node shutdown records (before 7.15, or a distribution without them).</returns>
    public async Task<IReadOnlyList<ShutdownRecord>?> ShutdownsAsync(CancellationToken cancellation)
    {
        // An Elasticsearch without this call takes the path for "nodes named shutdown" and answers with an empty object.
        var wire = await GetIfKnownAsync<JsonObject>("/_nodes/shutdown", cancellation);
        return wire?["nodes"] is not JsonArray records
            ? null
            :
            [
                .. records.Select(record => new ShutdownRecord(
                    (string)record!["node_id"]!, ((string)record["type"]!).ToUpperInvariant(), (string?)record["reason"] ?? "")),
            ];
    }

    /// <returns>Null before 8.7.</returns>
    public async Task<HealthReport?> HealthReportAsync(CancellationToken cancellation)
    {
        if (await GetIfKnownAsync<HealthReport>("/_health_report?verbose=false", cancellation) is not { } brief) return null;

        // The causes are read only where needed. Those of the shards are expensive for the master, and Status explains them itself.
        var indicators = brief.Indicators.ToDictionary();
        foreach (var (name, indicator) in brief.Indicators)
        {
            if (name == "shards_availability" || indicator.Status is not (HealthStatus.Yellow or HealthStatus.Red)) continue;

            var verbose = await GetIfKnownAsync<HealthReport>($"/_health_report/{Escape(name)}", cancellation);
            indicators[name] = verbose?.Indicators.GetValueOrDefault(name) ?? indicator;
        }

        return new(indicators);
    }

    /// <summary>Certificates of the node that answers.</summary>
    /// <returns>Null when this Elasticsearch does not have the call.</returns>
    public async Task<IReadOnlyList<CertificateInfo>?> CertificatesAsync(CancellationToken cancellation) =>
        await GetIfKnownAsync<List<CertificateInfo>>("/_ssl/certificates", cancellation);

    /// <summary>Asks every node at once whether it knows an elected master, and waits for none of them for long.</summary>
    /// <returns>What is wrong, in words; null when some node knows one.</returns>
    public async Task<string?> WhyAwayAsync(CancellationToken cancellation) => (await SurveyAsync(cancellation)).WhyUnreachable;

    internal async Task<NodeSurvey> SurveyAsync(CancellationToken cancellation)
    {
        var survey = await _transport.Members.SurveyAsync(failedNode: null, headStart: TimeSpan.Zero, cancellation);
        // A wrong password is no trouble of the cluster.
        return survey.RefusesLogin ? throw _transport.Members.LoginRefusedError("GET /_cluster/state", survey) : survey;
    }

    /// <returns>The uuid of the cluster whose elected master this node follows; null when it follows none, or does not tell soon.</returns>
    internal async Task<string?> ClusterOfAsync(Uri node, CancellationToken cancellation) =>
        (await _transport.Only(node).Members.SurveyAsync(failedNode: null, headStart: TimeSpan.Zero, cancellation)).Member?.ClusterUuid;

    internal const string BriefViewPath = "/_cluster/state/master_node,nodes?local=true&filter_path=master_node,nodes.*.name";

    internal const string WholeViewPath = "/_cluster/state/master_node,nodes,routing_table?local=true&filter_path=master_node,nodes.*.name"
        + $",{CopyPath}.state,{CopyPath}.primary,{CopyPath}.recovery_source.type"
        + $",{CopyPath}.unassigned_info.allocation_status,{CopyPath}.unassigned_info.failed_attempts";

    public async Task<LocalView> LocalViewAsync(CancellationToken cancellation) =>
        View(await GetAsync<WireView>(WholeViewPath, cancellation));

    /// <param name="needsNames">Whether to read the names of the nodes, given their number.</param>
    /// <returns>Null when the node has a master and every primary, and the names are not needed.</returns>
    internal async Task<LocalView?> BriefLocalViewAsync(Func<int, bool> needsNames, CancellationToken cancellation)
    {
        var health = await GetAsync<ClusterHealth>("/_cluster/health?local=true&filter_path=status,number_of_nodes", cancellation);
        if (health.Status == HealthStatus.Red) return await LocalViewAsync(cancellation);

        return needsNames(health.NumberOfNodes) ? View(await GetAsync<WireView>(BriefViewPath, cancellation)) : null;
    }

    private static LocalView View(WireView wire)
    {
        var red = from index in wire.RoutingTable?.Indices ?? []
                  from shard in index.Value.Shards
                  where !shard.Value.Any(copy => copy.Primary && (copy.Serves || copy.IsBeingCreated))
                  select $"{index.Key}[{shard.Key}]";
        return new(wire.HasMaster, (wire.Nodes ?? []).Values.Select(node => node.Name).ToHashSet(StringComparer.Ordinal), [.. red]);
    }

    /// <summary>
    /// Tells the cluster that this node will restart, so that it waits for the node's copies instead of rebuilding them elsewhere.
    /// </summary>
    /// <param name="allocationDelay">How long the cluster waits.</param>
    public Task PutRestartAsync(string nodeId, string reason, TimeSpan allocationDelay, CancellationToken cancellation) => ChangeAsync(
        HttpMethod.Put, $"/_nodes/{Escape(nodeId)}/shutdown",
        new JsonObject { ["type"] = "restart", ["reason"] = reason, ["allocation_delay"] = Span(allocationDelay) }, cancellation);

    /// <summary>Removes the record if it exists.</summary>
    public Task DeleteShutdownAsync(string nodeId, CancellationToken cancellation) =>
        DeleteAsync($"/_nodes/{Escape(nodeId)}/shutdown", cancellation);

    /// <summary>Sets persistent cluster settings.</summary>
    /// <param name="values">Null removes a setting.</param>
    public Task PutSettingsAsync(IReadOnlyDictionary<string, string?> values, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Put, "/_cluster/settings", new JsonObject { ["persistent"] = Object(values) }, cancellation);

    /// <param name="value">Null removes the setting.</param>
    internal Task PutTransientSettingAsync(string name, string? value, CancellationToken cancellation) => ChangeAsync(
        HttpMethod.Put, "/_cluster/settings", new JsonObject { ["transient"] = new JsonObject { [name] = value } }, cancellation);

    /// <summary>Flushes the translogs, so that recovery after a restart has little to replay.</summary>
    /// <remarks>It is sent once: while a primary is missing, every node takes a minute to answer, and flushes the rest at once.</remarks>
    public Task FlushAsync(CancellationToken cancellation) =>
        _transport.SendAsync(new(HttpMethod.Post, "/_flush", MayRepeat: false), cancellation);

    internal async Task RetryFailedCopiesAsync(CancellationToken cancellation)
    {
        var path = await ReroutePathAsync(cancellation);
        await ChangeAsync(HttpMethod.Post, $"{path}&retry_failed=true", null, cancellation);
    }

    /// <summary>Without <c>allow_primary</c>, Elasticsearch refuses to cancel a primary that has started.</summary>
    internal async Task CancelArrivalAsync(string index, int shard, string nodeId, CancellationToken cancellation)
    {
        var cancel = new JsonObject { ["cancel"] = new JsonObject { ["index"] = index, ["shard"] = shard, ["node"] = nodeId } };
        var commands = new JsonObject { ["commands"] = new JsonArray(cancel) };
        var path = await ReroutePathAsync(cancellation);

        // It is sent once: by the time of a repeat the move may have ended, and the cancel would remove a started replica.
        await _transport.SendAsync(new(HttpMethod.Post, path, MayRepeat: false) { Body = Json(commands) }, cancellation);
    }

    private sealed record WireNodes<T>(Dictionary<string, T> Nodes, [property: JsonPropertyName("_nodes")] WireCount? Header = null);

    private sealed record WireCount(int Total);

    private sealed record WireNode(
        string Name, string? Ip = null, string? Version = null, List<string>? Roles = null, Dictionary<string, string>? Attributes = null,
        Dictionary<string, JsonElement>? Settings = null, WireProcess? Process = null, WireJvm? Jvm = null);

    private sealed record WireProcess(bool? Mlockall = null);

    private sealed record WireStats(string Name, WireFs? Fs = null, WireJvm? Jvm = null, long? Timestamp = null);

    private sealed record WireJvm(long? StartTimeInMillis = null, long? UptimeInMillis = null, WireMem? Mem = null);

    private sealed record WireMem(int? HeapUsedPercent = null);

    private sealed record WireFs(WireDisk? Total = null);

    private sealed record WireDisk(long? TotalInBytes = null, long? AvailableInBytes = null);

    private sealed record WireView(string? MasterNode = null, Dictionary<string, WireNode>? Nodes = null, WireRouting? RoutingTable = null)
    {
        public bool HasMaster => MasterNode is { Length: > 0 };
    }

    private sealed record WireRouting(Dictionary<string, WireShards>? Indices = null);

    private sealed record WireShards(Dictionary<string, List<WireCopy>> Shards);

    private sealed record WireCopy(
        ShardState State, bool Primary, string? Node = null, WireAllocation? AllocationId = null, WireSource? RecoverySource = null,
        WireUnassigned? UnassignedInfo = null, string? RelocatingNode = null)
    {
        public bool Serves => State is ShardState.Started or ShardState.Relocating;

        /// <summary>Of a new, restored or resized index. Elasticsearch calls that yellow, unless it failed or no node takes it.</summary>
        public bool IsBeingCreated => RecoverySource?.Type is "EMPTY_STORE" or "SNAPSHOT" or "LOCAL_SHARDS"
            && UnassignedInfo is { FailedAttempts: 0, AllocationStatus: not "deciders_no" };
    }

    private sealed record WireSource(string Type);

    private sealed record WireUnassigned(
        string? AllocationStatus = null, int FailedAttempts = 0, List<string>? FailedNodes = null, string? Details = null);

    private sealed record WireAllocation(string Id);
}
