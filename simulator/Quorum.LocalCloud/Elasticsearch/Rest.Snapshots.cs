using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Taking and deleting snapshots. The documents of a snapshot are in its repository's files.
internal sealed partial class Rest
{
    internal static readonly TimeSpan SnapshotDuration = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SnapshotTimeout = TimeSpan.FromMinutes(1);

    private const int MaxMetadataBytes = 1024;
    private static readonly ElasticsearchVersion NameInUseErrorSince = new(8, 2, 0);

    /// <summary>The features whose state a simulated snapshot can contain.</summary>
    private const string SecurityFeature = "security", KibanaFeature = "kibana";

    private async Task<RestReply> TakeSnapshotAsync(RestCall call)
    {
        var name = call["snapshot"]!;
        var json = call.Json(
            "indices", "include_global_state", "feature_states", "ignore_unavailable", "metadata", "partial");
        if (System.Text.Encoding.UTF8.GetByteCount(json["metadata"]?.ToJsonString() ?? "") > MaxMetadataBytes)
            throw RestError.Invalid($"metadata must be smaller than {MaxMetadataBytes} bytes");
        await UpdateAsync(call, state =>
        {
            var repository = Repository(call, state);
            if (repository.Snapshots.Exists(each => each.Name == name))
                throw new RestError(
                    400,
                    call.Node.Version < NameInUseErrorSince ? "invalid_snapshot_name_exception" : "snapshot_name_already_in_use_exception",
                    $"[{repository.Name}:{name}] Invalid snapshot name [{name}], snapshot with the same name already exists");
            var taken = Take(model, files, state, repository, name, null, json);
            return taken is null ? UpdateOutcome.NoMaster : UpdateOutcome.Done;
        });
        if (!call.Flag("wait_for_completion")) return RestReply.Of(new { accepted = true });
        return await UntilAsync(call, Result, SnapshotTimeout) ?? throw RestError.NoMaster();

        RestReply? Result()
        {
            if (call.Node.Cluster!.Repositories.GetValueOrDefault(call["repository"]!) is not { } repository) return null;

            var snapshot = repository.Snapshots.Find(each => each.Name == name)
                ?? throw new RestError(500, "snapshot_exception", $"[{repository.Name}:{name}] Snapshot was aborted by deletion");
            return snapshot.EndedAt is null ? null : RestReply.Of(new { snapshot = DescribeSnapshot(call, repository, snapshot) });
        }
    }

    /// <summary>
    /// Starts a snapshot of the current data, and writes its files before any client can see the snapshot. Its metadata is
    /// saved again at the end. Returns null if the cluster has no master.
    /// </summary>
    internal static Snapshot? Take(
        ClusterModel model,
        SnapshotFiles files,
        ClusterState state,
        SnapshotRepository repository,
        string name,
        string? policy,
        JsonObject? request)
    {
        var wanted = JoinedNames(request?["indices"]) is { Length: > 0 } names ? names : "*";
        var withGlobal = (bool?)request?["include_global_state"] != false;
        var features = JoinedNames(request?["feature_states"]) is { Length: > 0 } named ? named.Split(',') : null;
        var requestedIndices = Find(state, wanted, $"{request?["ignore_unavailable"]}" == "true").ToHashSet();
        var indices = state.Indices.FindAll(index => index.Name switch
        {
            SecurityDocuments.Index => IncludesFeature(SecurityFeature),
            var other when IsKibanaIndex(other) => IncludesFeature(KibanaFeature),
            _ => requestedIndices.Contains(index),
        });
        var streams = indices.Select(StreamOf).OfType<string>().Distinct()
            .Where(each => SelectsAny(wanted.Split(','), each));
        var missing = indices.Where(index => Array.Exists(index.Shards, shard => !shard.Primary.Active)).ToArray();
        if (missing.Length > 0 && (bool?)request?["partial"] != true)
            throw new RestError(
                500,
                "snapshot_exception",
                $"[{repository.Name}:{name}] Indices don't have primary shards [{string.Join(", ", missing.Select(index => index.Name))}]");
        SnapshotFiles.RequireWritable(repository);
        if (state.Master is not { } master) return null;

        files.RequireEnabled(master, repository);
        var started = model.StartSnapshot(master, repository.Name, name, DurationOf(repository, indices), indices, policy);
        if (started is null) return null;

        var savedState = ClusterModel.StateOf(state);
        files.Save(master, repository, started, ClusterModel.SnapshotContent(indices), savedState with
        {
            Metadata = request?["metadata"]?.ToJsonString(),
            Global = withGlobal ? savedState.Global : null,
            Security = IncludesFeature(SecurityFeature) && !SecurityDocuments.AreUnavailable(state) ? savedState.Security : null,
            Streams = [.. streams],
            AllowsPartial = (bool?)request?["partial"] == true,
            Lacking = missing.ToDictionary(
                index => index.Name, index => index.Shards.Where(shard => !shard.Primary.Active).Select(shard => shard.Number).ToArray()),
        });
        return started;

        // Unless the request lists feature states, a snapshot that includes the global state also includes all feature states.
        bool IncludesFeature(string feature) => features?.Contains(feature) ?? withGlobal;
    }

    /// <summary>
    /// Returns how long a snapshot takes. Simulated snapshots are never incremental, and their size affects the duration only if the
    /// repository sets <c>max_snapshot_bytes_per_sec</c>.
    /// </summary>
    private static TimeSpan DurationOf(SnapshotRepository repository, List<IndexState> indices)
    {
        var rate = ByteRate.Parse(repository.Settings.GetValueOrDefault("max_snapshot_bytes_per_sec"));
        var bytes = indices.SelectMany(index => index.Shards).Sum(shard => shard.Bytes);
        return SnapshotDuration + TimeSpan.FromSeconds(bytes / rate ?? 0);
    }

    private UpdateOutcome DeleteSnapshot(RestCall call, ClusterState state)
    {
        var toDelete = FindSnapshots(call, state).ToArray();
        foreach (var (repository, snapshot) in toDelete)
        {
            SnapshotFiles.RequireWritable(repository);
            if (model.DeleteSnapshot(call.Node, repository, snapshot) != UpdateOutcome.Done) return UpdateOutcome.NoMaster;
            files.Delete(state.Master!, repository, snapshot);
        }
        return UpdateOutcome.Done;
    }

    // Accepts both forms of a list of names: "a,b" and ["a","b"].
    private static string? JoinedNames(JsonNode? names) => names is JsonArray list ? string.Join(',', list) : names?.ToString();
}
