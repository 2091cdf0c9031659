using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;

namespace Quorum.Elasticsearch;

/// <summary>What a snapshot holds. Elasticsearch does not tell the settings of its indices.</summary>
/// <param name="Version">
/// The version that wrote it. From 8.11 on, this names the releases that share its format, such as
/// <c>8.16.0-8.16.6</c>, or that format's number.
/// </param>
/// <param name="Indices">All its indices, including those of data streams and features.</param>
public sealed record SnapshotContent(string Snapshot, string State, IReadOnlyList<string> Indices, string Version = "")
{
    public long StartTimeInMillis { get; init; }

    public long EndTimeInMillis { get; init; }

    public bool IncludeGlobalState { get; init; }

    public IReadOnlyList<string> DataStreams { get; init; } = [];

    public IReadOnlyList<FeatureState> FeatureStates { get; init; } = [];

    public IReadOnlyList<SnapshotFailure> Failures { get; init; } = [];

    public Dictionary<string, IndexDetail> IndexDetails { get; init; } = [];

    public JsonObject? Metadata { get; init; }

    public DateTimeOffset Started => DateTimeOffset.FromUnixTimeMilliseconds(StartTimeInMillis);
}

public sealed record FeatureState(string FeatureName, IReadOnlyList<string> Indices);

public sealed record SnapshotFailure(string Index);

/// <param name="SizeInBytes">The size of the primaries.</param>
public sealed record IndexDetail(int ShardCount, long SizeInBytes);

/// <summary>What one call restores.</summary>
/// <param name="Names">Indices and data streams.</param>
/// <param name="As">
/// The new name, with <c>$1</c> for the old one. A renamed copy has no aliases and no lifecycle policy.
/// </param>
public sealed record RestoreOrder(IReadOnlyList<string> Names, string? As = null)
{
    public IReadOnlyList<string> Features { get; init; } = [];

    public bool GlobalState { get; init; }

    /// <summary>Index settings that are not restored.</summary>
    internal IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>False leaves the snapshot's aliases out. A closed index that is overwritten keeps its own.</summary>
    internal bool Aliases { get; init; } = true;

    /// <summary>Index settings that replace the snapshot's, or null.</summary>
    internal JsonObject? Settings { get; init; }
}

// This part restores from a snapshot.
public sealed partial class ElasticsearchClient
{
    /// <summary>A request line holds 4 KiB, which includes the API and the query.</summary>
    private const int NameBytesPerPath = 3500;

    /// <summary>The master changes this many indices well within a request's time.</summary>
    private const int NamesPerPath = 100;

    /// <summary>Starts a restore. Elasticsearch accepts all of it or nothing.</summary>
    public Task RestoreAsync(string repository, string snapshot, RestoreOrder order, CancellationToken cancellation)
    {
        // An empty list would mean all.
        var body = new JsonObject
        {
            ["indices"] = JsonSerializer.SerializeToNode(order.Names.DefaultIfEmpty("-*")),
            ["feature_states"] = JsonSerializer.SerializeToNode(order.Features.DefaultIfEmpty("none")),
            ["include_global_state"] = order.GlobalState,
        };
        if (order.As is not null || !order.Aliases) body["include_aliases"] = false;
        if (order.As is not null)
        {
            body["rename_pattern"] = "^(.+)$";
            body["rename_replacement"] = order.As;
        }

        string[] ignored = order.As is null ? [.. order.Ignored] : ["index.lifecycle.name", .. order.Ignored];
        if (ignored.Length > 0) body["ignore_index_settings"] = JsonSerializer.SerializeToNode(ignored);
        if (order.Settings is not null) body["index_settings"] = order.Settings.DeepClone();

        return StartAsync(HttpMethod.Post, repository, snapshot, "/_restore", body, cancellation);
    }

    /// <param name="names">Any number of indices and data streams.</param>
    internal async Task ChangeSettingsOfAsync(IEnumerable<string> names, JsonObject settings, CancellationToken cancellation)
    {
        foreach (var some in InBatches(names))
            await ChangeAsync(HttpMethod.Put, $"/{Escape(some)}/_settings", settings, cancellation);
    }

    /// <summary>Joins the names by commas, into as few texts as fit into a path each.</summary>
    internal static IEnumerable<string> InBatches(IEnumerable<string> names)
    {
        var all = names.ToList();
        var longest = all.Select(name => Escape($"{name},").Length).DefaultIfEmpty(1).Max();
        return all.Chunk(Math.Clamp(NameBytesPerPath / longest, 1, NamesPerPath)).Select(some => string.Join(',', some));
    }

    /// <summary>Makes the cluster forget the repository. Its files stay.</summary>
    public Task DeleteRepositoryAsync(string name, CancellationToken cancellation) =>
        DeleteAsync($"/_snapshot/{Escape(name)}", cancellation);

    /// <summary>Returns the names of all indices, aliases and data streams, including closed and hidden ones.</summary>
    public async Task<IReadOnlySet<string>> NamesInUseAsync(CancellationToken cancellation)
    {
        var byKind = await GetAsync<Dictionary<string, List<WireName>>>(AllNamesPath, cancellation);
        return byKind.SelectMany(kind => kind.Value).Select(each => each.Name).ToHashSet();
    }

    /// <summary>Tells why no node has this copy, in Elasticsearch's words.</summary>
    public async Task<string> WhyUnassignedAsync(ShardCopy copy, CancellationToken cancellation)
    {
        var said = await ExplainAsync(copy.Index, copy.Shard, copy.Primary, cancellation);
        var refusals = from node in said["node_allocation_decisions"] as JsonArray ?? []
                       from decider in node["deciders"] as JsonArray ?? []
                       where $"{decider["decision"]}" == "NO" && $"{decider["decider"]}" != "restore_in_progress"
                       select decider["explanation"];
        var reason = refusals.FirstOrDefault() ?? said["unassigned_info"]?["details"] ?? said["allocate_explanation"];
        return $"{reason}".Split('\n')[0];
    }

    private Task<JsonObject> ExplainAsync(string index, int shard, bool primary, CancellationToken cancellation)
    {
        var body = new JsonObject { ["index"] = index, ["shard"] = shard, ["primary"] = primary };
        var call = new ElasticsearchCall(HttpMethod.Post, "/_cluster/allocation/explain") { Body = Json(body) };
        return SendAsync<JsonObject>(call, cancellation);
    }


    private sealed record WireName(string Name);
}
