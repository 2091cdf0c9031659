using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// Repositories, snapshots and their lifecycle.
internal sealed partial class ElasticsearchClient
{
    /// <summary>Our part of a snapshot's metadata.</summary>
    public const string NotesKey = "quorum";

    /// <summary>Snapshot calls are slow: they ask every node or read a remote repository.</summary>
    private static readonly TimeSpan RepositoryTime = TimeSpan.FromSeconds(60);

    public async Task<IReadOnlyList<SnapshotRepository>> RepositoriesAsync(CancellationToken cancellation)
    {
        var wire = await GetIfKnownAsync<Dictionary<string, WireRepository>>("/_snapshot", cancellation) ?? [];
        return [.. wire.Select(pair => new SnapshotRepository(pair.Key, pair.Value.Type, Flat(pair.Value.Settings)))];
    }

    /// <summary>Registers the repository without checking the nodes; <see cref="VerifyRepositoryAsync"/> does that.</summary>
    public Task PutRepositoryAsync(
        string name, string type, IReadOnlyDictionary<string, string?> settings, CancellationToken cancellation) =>
        ChangeAsync(
            HttpMethod.Put, $"/_snapshot/{Escape(name)}?verify=false",
            new JsonObject { ["type"] = type, ["settings"] = Object(settings) }, cancellation);

    /// <summary>Every node writes to and reads from the repository.</summary>
    /// <returns>Names of the nodes that succeeded.</returns>
    public async Task<IReadOnlyList<string>> VerifyRepositoryAsync(string name, CancellationToken cancellation)
    {
        var call = new ElasticsearchCall(HttpMethod.Post, $"/_snapshot/{Escape(name)}/_verify") { Waits = RepositoryTime };
        var wire = await SendAsync<WireNodes<WireNode>>(call, cancellation);
        return [.. wire.Nodes.Values.Select(node => node.Name).Order(StringComparer.Ordinal)];
    }

    /// <summary>Starts a snapshot, and does not wait for its end.</summary>
    /// <param name="indices">Null: everything.</param>
    public async Task CreateSnapshotAsync(
        string repository, string snapshot, string? indices, CancellationToken cancellation, Dictionary<string, string?>? notes = null)
    {
        // Unless it may be partial, one shard without a primary keeps every index from being saved.
        var body = new JsonObject { ["include_global_state"] = indices is null, ["partial"] = true };
        if (indices is not null) body["indices"] = indices;
        if (notes is not null) body["metadata"] = new JsonObject { [NotesKey] = Object(notes) };
        var call = StartCall(HttpMethod.Put, SnapshotPath(repository, snapshot), body);
        try
        {
            await _transport.SendAsync(call, cancellation);
        }
        catch (ElasticsearchException lost) when (lost.Type == ElasticsearchException.TypeNoAnswer)
        {
            await RepeatSnapshotRequestAsync(call, cancellation);
        }
    }

    /// <summary>Sends a request again that may never have arrived. That is safe, because a snapshot's name can be used only once.</summary>
    private async Task RepeatSnapshotRequestAsync(ElasticsearchCall call, CancellationToken cancellation)
    {
        try
        {
            await _transport.SendAsync(call with { MayRepeat = true }, cancellation);
        }
        catch (ElasticsearchException refused) when (refused.Reason.Contains("snapshot with the same name", StringComparison.Ordinal))
        {
            // An earlier request has arrived. Only the reason shows that, because version 7 has one error type for all unusable names.
        }
    }

    public Task DeleteSnapshotAsync(string repository, string snapshot, CancellationToken cancellation) =>
        DeleteAsync(SnapshotPath(repository, snapshot), cancellation, RepositoryTime);

    private Task SendRestoreAsync(string repository, string snapshot, JsonObject body, CancellationToken cancellation) =>
        _transport.SendAsync(StartCall(HttpMethod.Post, $"{SnapshotPath(repository, snapshot)}/_restore", body), cancellation);

    private static ElasticsearchCall StartCall(HttpMethod method, string path, JsonObject body) =>
        new(method, $"{path}?wait_for_completion=false", MayRepeat: false) { Body = Json(body), Waits = RepositoryTime };

    private static string SnapshotPath(string repository, string snapshot) => $"/_snapshot/{Escape(repository)}/{Escape(snapshot)}";

    /// <returns><c>RUNNING</c>, <c>STOPPING</c>, <c>STOPPED</c>; null when there is no snapshot lifecycle management.</returns>
    public async Task<string?> SlmStatusAsync(CancellationToken cancellation) =>
        (string?)(await GetIfKnownAsync<JsonObject>("/_slm/status", cancellation))?["operation_mode"];

    internal async Task<IReadOnlyList<SlmPolicyInfo>> SlmPoliciesAsync(CancellationToken cancellation)
    {
        var all = await GetIfKnownAsync<JsonObject>("/_slm/policy", cancellation) ?? [];
        return [.. all.Select(each => PolicyOf(each.Key, each.Value)).OfType<SlmPolicyInfo>()];
    }

    private static SlmPolicyInfo? PolicyOf(string id, JsonNode? found)
    {
        if (found?["policy"] is not { } policy) return null;
        var retention = policy["retention"];

        // Elasticsearch keeps the last failure for ever.
        var isResolved = (long?)found["last_success"]?["time"] > (long?)found["last_failure"]?["time"];
        var failure = isResolved ? null : (string?)found["last_failure"]?["details"];
        return new(
            id, $"{policy["name"]}", $"{policy["schedule"]}", $"{policy["repository"]}", $"{retention?["expire_after"]}",
            (int?)retention?["min_count"] ?? 0, (int?)retention?["max_count"] ?? 0, failure)
        {
            Partial = $"{policy["config"]?["partial"]}" == "true",
            IsNarrowed = policy["config"] is JsonObject config
                && (config.ContainsKey("indices") || $"{config["include_global_state"]}" == "false"),
        };
    }

    /// <summary>Creates or replaces the policy; its snapshots hold all indices.</summary>
    public Task PutSlmPolicyAsync(SlmPolicyInfo policy, CancellationToken cancellation) => ChangeAsync(
        HttpMethod.Put, $"/_slm/policy/{Escape(policy.Id)}",
        new JsonObject
        {
            ["name"] = policy.Name,
            ["schedule"] = policy.Schedule,
            ["repository"] = policy.Repository,
            ["config"] = new JsonObject { ["include_global_state"] = true, ["partial"] = policy.Partial },
            ["retention"] = RetentionOf(policy),
        },
        cancellation);

    /// <summary>A count of 0 means no limit. Elasticsearch refuses it as a value.</summary>
    private static JsonObject RetentionOf(SlmPolicyInfo policy)
    {
        var retention = new JsonObject { ["expire_after"] = policy.ExpireAfter };
        if (policy.MinCount > 0) retention["min_count"] = policy.MinCount;
        if (policy.MaxCount > 0) retention["max_count"] = policy.MaxCount;
        return retention;
    }

    private sealed record WireRepository(string Type, Dictionary<string, JsonElement>? Settings = null);
}
