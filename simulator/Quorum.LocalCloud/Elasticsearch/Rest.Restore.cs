using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Restores and mounts snapshots. A request is fully validated before anything is changed.
internal sealed partial class Rest
{
    /// <summary>The master that last restored a global state.</summary>
    internal ElasticsearchNode? LastGlobalRestoreMaster { get; private set; }

    private static object Resolve(RestCall call, ClusterState state)
    {
        var terms = call["index"]!.Split(',');
        var withClosed = call.Query("expand_wildcards")?.Split(',').Intersect(["all", "closed"]).Any() ?? false;
        var found = Find(state, call).ToList();
        return new
        {
            indices =
                from index in found
                where SelectsAny(terms, index.Name)
                    && (!index.Outline.IsClosed || withClosed || terms.Contains(index.Name))
                select new
                {
                    name = index.Name,
                    aliases = index.Outline.Aliases.Count > 0 ? index.Outline.Aliases.Keys : null,
                    attributes = AttributesOf(index).Order(StringComparer.Ordinal),
                    data_stream = ParentStreamOf(index),
                },
            aliases =
                from index in found
                from alias in index.Outline.Aliases.Keys
                where SelectsAny(terms, alias)
                group index.Name by alias into members
                select new { name = members.Key, indices = members },
            data_streams = Streams(state, call).Select(stream => new
            {
                name = stream.Key,
                backing_indices = stream.Select(index => index.Name),
                timestamp_field = Timestamp,
            }),
        };

        static IEnumerable<string> AttributesOf(IndexState index)
        {
            yield return index.Outline.IsClosed ? "closed" : "open";
            if (index.Settings.GetValueOrDefault("index.hidden") == "true") yield return "hidden";
        }
    }

    private Task<RestReply> RestoreAsync(RestCall call)
    {
        var json = call.Json(
            "indices", "include_global_state", "feature_states", "include_aliases", "rename_pattern", "rename_replacement",
            "ignore_index_settings", "index_settings", "partial", "ignore_unavailable");
        return RestoreAsync(call, json, index => index);
    }

    // The simulator is stricter than Elasticsearch here. If the node of a mounted shard goes down, the shard waits for that node instead of
    // being recovered from the repository.
    private Task<RestReply> MountAsync(RestCall call)
    {
        var json = call.Json("index", "renamed_index");
        var name = $"{json["index"] ?? throw RestError.Argument("Required [index]")}";
        return RestoreAsync(call, new() { ["indices"] = name, ["include_aliases"] = false }, index => index with
        {
            Name = (string?)json["renamed_index"] ?? index.Name,
            Replicas = 0,
            Settings = new Dictionary<string, string>(index.Settings)
            {
                [IndexState.StoreSetting] = "snapshot",
                [IndexState.WriteBlockSetting] = "true",
            },
        });
    }

    private async Task<RestReply> RestoreAsync(
        RestCall call, JsonObject json, Func<SnapshotIndex, SnapshotIndex> change)
    {
        List<SnapshotIndex> restored = [];
        await UpdateAsync(call, state =>
        {
            var (master, repository) = (state.Master!, Repository(call, state));
            var snapshot = SnapshotsOf(state, repository).Find(each => each.Name == call["snapshot"] && each.EndedAt is not null)
                ?? throw RestoreError(call, "snapshot does not exist");
            if (snapshot.Version.IsOfNewerFormatThan(master.Version))
                throw RestoreError(
                    call,
                    $"the snapshot was created with version [{snapshot.Version}] which is higher than the version of this node "
                        + $"[{master.Version}]");
            var (content, savedState) = (files.Read(master, repository, snapshot), files.ReadState(master, repository, snapshot));
            savedState = savedState with { Streams = StreamsOf(snapshot, savedState) };
            restored = [.. IndicesToRestore(call, state, json, content, savedState).Select(change)];
            foreach (var sameName in restored.GroupBy(index => index.Name)) CheckRestoreTarget(call, state, [.. sameName]);
            RequireConsistentAliases(state, restored.ToDictionary(index => index.Name, index => index.Outline!));
            var (requested, features) = RequestedState(snapshot, savedState, call, json);
            if (features.Contains(KibanaFeature))
            {
                foreach (var index in state.Indices.Select(each => each.Name).Where(IsKibanaIndex).ToList())
                    model.DeleteIndex(master, index);
                restored.AddRange(content.Where(index => IsKibanaIndex(index.Name)));
            }
            if (requested.Global is not null) LastGlobalRestoreMaster = master;
            if (requested.Security is not null)
            {
                model.DeleteIndex(master, SecurityDocuments.Index);
                restored.AddRange(content.Where(index => index.Name == SecurityDocuments.Index));
            }
            var outcome = model.RestoreState(master, requested);
            var isDone = outcome == UpdateOutcome.Done
                && model.WithSingleSave(() =>
                    restored.TrueForAll(index => CreateRestoredIndex(master, index, snapshot.Name, savedState.StartedMillis)));
            return isDone ? outcome : UpdateOutcome.NoMaster;
        });
        if (!call.Flag("wait_for_completion")) return RestReply.Of(new { accepted = true });
        var (indices, total) = (restored.Select(each => each.Name), restored.Sum(each => each.Documents.Count));
        var shards = new { total, failed = 0, successful = total };
        return await UntilAsync(
                call,
                () => restored.TrueForAll(each => call.Node.Cluster?.Index(each.Name)?.Shards.All(shard => shard.Primary.Active) is true)
                    ? RestReply.Of(new { snapshot = new { snapshot = call["snapshot"], indices, shards } })
                    : null,
                SnapshotTimeout)
            ?? throw RestError.NoMaster();
    }

    // Unless the request lists feature states, restoring the global state also restores all feature states.
    private static (SnapshotState State, string[] Features) RequestedState(
        Snapshot snapshot, SnapshotState savedState, RestCall call, JsonObject json)
    {
        var (withGlobal, featureNames) = ((bool?)json["include_global_state"] == true, JoinedNames(json["feature_states"]) ?? "");
        if (withGlobal && savedState.Global is null)
            throw RestoreError(call, "cannot restore global state since the snapshot was created without global state");
        var savedFeatures = Features(snapshot, savedState).Select(feature => feature.Key);
        string[] features = featureNames switch
        {
            "" when withGlobal => [.. savedFeatures],
            "" or "none" => [],
            _ => featureNames.Split(',')
        };
        if (features.Except(savedFeatures).Any())
            throw RestoreError(call, $"requested feature states [[{featureNames}]] are not present in snapshot");
        var security = features.Contains(SecurityFeature) ? savedState.Security : null;
        return (savedState with { Global = withGlobal ? savedState.Global : null, Security = security }, features);
    }

    private static void CheckRestoreTarget(RestCall call, ClusterState state, SnapshotIndex[] sameNameIndices)
    {
        var name = sameNameIndices[0].Name;
        if (sameNameIndices.Length > 1) throw RestoreError(call, $"indices are renamed into the same index [{name}]");
        CheckName(name);
        if (!sameNameIndices[0].IsCompatibleWith(state.Nodes.Max(node => node.Version)))
            throw RestoreError(call, $"cannot restore index [{name}] because it cannot be upgraded");
        RefuseNameOfAlias(state, name);
        if (state.Index(name) is not { } current) return;
        if (!current.Outline.IsClosed)
            throw RestoreError(
                call,
                $"cannot restore index [{name}] because an open index with same name already exists in the cluster. "
                    + "Either close or delete the existing index or restore the index under a different name by providing a rename pattern "
                    + "and replacement name");
        if (current.Shards.Length != sameNameIndices[0].Documents.Count)
            throw RestoreError(
                call,
                $"cannot restore index [{name}] with [{current.Shards.Length}] shards from a snapshot of an index with "
                    + $"[{sameNameIndices[0].Documents.Count}] shards");
    }

    private static RestError RestoreError(RestCall call, string reason) =>
        new(500, "snapshot_restore_exception", $"[{call["repository"]}:{call["snapshot"]}] {reason}");
}
