using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Sharing;

namespace Quorum.Base.Clients.Elasticsearch.Client;

/// <summary>The contents of a snapshot. Index settings are missing because Elasticsearch does not report them.</summary>
/// <param name="Version">The Elasticsearch version that wrote the snapshot. From 8.11 on, this is either a range of releases with the same
/// snapshot format, such as <c>8.16.0-8.16.6</c>, or the number of that format.</param>
/// <param name="Indices">All its indices, including those of data streams and features.</param>
internal sealed record SnapshotContent(string Snapshot, string State, IReadOnlyList<string> Indices, string Version = "")
{
    public long VersionId { get; init; }

    public long StartTimeInMillis { get; init; }

    public long EndTimeInMillis { get; init; }

    public bool IncludeGlobalState { get; init; }

    public IReadOnlyList<string> DataStreams { get; init; } = [];

    public IReadOnlyList<FeatureState> FeatureStates { get; init; } = [];

    public IReadOnlyList<SnapshotFailure> Failures { get; init; } = [];

    public Dictionary<string, IndexDetail> IndexDetails { get; init; } = [];

    public JsonObject? Metadata { get; init; }

    public DateTimeOffset Started => DateTimeOffset.FromUnixTimeMilliseconds(StartTimeInMillis);

    internal bool IsSuccessful => State == SnapshotStates.Success;

    internal bool IsPartial => State == SnapshotStates.Partial;

    /// <summary>True if the snapshot has ended in a state from which its complete indices can be restored.</summary>
    internal bool IsRestorable => IsSuccessful || IsPartial;

    /// <summary>True if the snapshot has the index, and saved all of its shards.</summary>
    internal bool HasCompleteCopy(string index) => Indices.Contains(index) && Failures.All(failure => failure.Index != index);
}

internal sealed record FeatureState(string FeatureName, IReadOnlyList<string> Indices);

internal sealed record SnapshotFailure(string Index);

/// <param name="SizeInBytes">The size of the primaries.</param>
/// <param name="MaxSegmentsPerShard">It is 0 if no shard has a document.</param>
internal sealed record IndexDetail(int ShardCount, long SizeInBytes, int? MaxSegmentsPerShard = null);

/// <summary>The options of one restore request.</summary>
/// <param name="Names">Indices and data streams.</param>
/// <param name="As">
/// The new name, with <c>$1</c> for the old one. A renamed copy has no aliases and no lifecycle policy.
/// </param>
internal sealed record RestoreOrder(IReadOnlyList<string> Names, string? As = null)
{
    public IReadOnlyList<string> Features { get; init; } = [];

    public bool GlobalState { get; init; }

    /// <summary>Index settings that are not restored.</summary>
    internal IReadOnlyList<string> IgnoredSettings { get; init; } = [];

    /// <summary>Whether to restore the snapshot's aliases. If false, an overwritten closed index keeps its existing aliases.</summary>
    internal bool IncludesAliases { get; init; } = true;

    /// <summary>Index settings that override the settings in the snapshot, or null.</summary>
    internal JsonObject? Settings { get; init; }
}

// This part restores from a snapshot.
internal sealed partial class ElasticsearchClient
{
    /// <summary>The space for index names in a URL. The complete request line, with API path and query, is limited to 4 KiB.</summary>
    private const int NameBytesPerPath = 3500;

    /// <summary>The maximum number of indices in one request, chosen so that the master finishes well before the timeout.</summary>
    private const int NamesPerPath = 100;

    /// <summary>Starts a restore. Elasticsearch either accepts or rejects the entire request.</summary>
    public Task RestoreAsync(string repository, string snapshot, RestoreOrder order, CancellationToken cancellation)
    {
        // Elasticsearch treats an empty list as "all", so "-*" and "none" are used to select nothing.
        var body = new JsonObject
        {
            ["indices"] = JsonSerializer.SerializeToNode(order.Names.DefaultIfEmpty("-*")),
            ["feature_states"] = JsonSerializer.SerializeToNode(order.Features.DefaultIfEmpty("none")),
            ["include_global_state"] = order.GlobalState,
        };
        if (order.As is not null || !order.IncludesAliases) body["include_aliases"] = false;
        if (order.As is not null)
        {
            body["rename_pattern"] = "^(.+)$";
            body["rename_replacement"] = order.As;
        }

        string[] ignored = order.As is null ? [.. order.IgnoredSettings] : [IlmSettings.PolicySetting, .. order.IgnoredSettings];

        // A snapshot that caught a shrink pins the index to one node. That leaves no place for replicas, and in a new cluster none at all.
        if (order.Names.Count > 0) ignored = [.. ignored.Union([IlmSettings.ShrinkNodeFilter])];
        if (ignored.Length > 0) body["ignore_index_settings"] = JsonSerializer.SerializeToNode(ignored);
        if (order.Settings is not null) body["index_settings"] = order.Settings.DeepClone();

        return SendRestoreAsync(repository, snapshot, body, cancellation);
    }

    /// <param name="names">Any number of indices and data streams.</param>
    internal Task ChangeSettingsOfAsync(IEnumerable<string> names, JsonObject settings, CancellationToken cancellation) =>
        ChangeSettingsOfAsync(names.Select(name => (name, settings)), cancellation);

    /// <summary>Gives each index its own change of settings. Indices with the same change share a request.</summary>
    internal Task ChangeSettingsOfAsync(IEnumerable<(string Index, JsonObject Change)> changes, CancellationToken cancellation)
    {
        var calls =
            from sameChange in changes.GroupBy(each => each.Change.ToJsonString(), each => each.Index)
            from batch in InBatches(sameChange)
            select new ElasticsearchCall(HttpMethod.Put, $"/{Escape(batch)}/_settings") { Body = Encoding.UTF8.GetBytes(sameChange.Key) };
        return Concurrently.ForEachAsync(calls, call => _transport.SendAsync(call, cancellation), cancellation);
    }

    /// <summary>Splits the names into comma-separated batches, each short enough for a request path.</summary>
    internal static IEnumerable<string> InBatches(IEnumerable<string> names)
    {
        var all = names.ToList();
        var longest = all.Select(name => Escape($"{name},").Length).DefaultIfEmpty(1).Max();
        return all.Chunk(Math.Clamp(NameBytesPerPath / longest, 1, NamesPerPath)).Select(batch => string.Join(',', batch));
    }

    /// <summary>Unregisters the repository without deleting its files.</summary>
    public Task DeleteRepositoryAsync(string name, CancellationToken cancellation) =>
        DeleteAsync($"/_snapshot/{Escape(name)}", cancellation);

    /// <summary>Returns the names of all indices, aliases and data streams, including closed and hidden ones.</summary>
    public async Task<IReadOnlySet<string>> NamesInUseAsync(CancellationToken cancellation)
    {
        var byKind = await GetAsync<Dictionary<string, List<WireName>>>(AllNamesPath, cancellation);
        return byKind.SelectMany(kind => kind.Value).Select(each => each.Name).ToHashSet();
    }

    /// <summary>Returns Elasticsearch's explanation of why this shard copy is unassigned.</summary>
    public async Task<string> WhyUnassignedAsync(ShardCopy copy, CancellationToken cancellation)
    {
        var explanation = await ExplainAsync(copy.Index, copy.Shard, copy.Primary, cancellation);
        var refusal = DecisionsOf(explanation).SelectMany(RefusalsOf).FirstOrDefault(each => $"{each["decider"]}" != "restore_in_progress");
        var reason = refusal?["explanation"] ?? explanation["unassigned_info"]?["details"] ?? explanation["allocate_explanation"];
        return $"{reason}".Split('\n')[0];
    }

    private sealed record WireName(string Name);
}
