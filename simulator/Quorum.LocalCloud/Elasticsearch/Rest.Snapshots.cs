using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Repositories and snapshots; the documents of a snapshot are in its repository's files.
public sealed partial class Rest
{
    internal static readonly TimeSpan SnapshotDuration = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SnapshotLimit = TimeSpan.FromMinutes(1);

    /// <summary>Renames of a restore are the caller's expressions; one that runs away is given up.</summary>
    private static readonly TimeSpan RenameLimit = TimeSpan.FromSeconds(1);

    private static IEnumerable<SnapshotRepository> FindRepositories(RestCall call, ClusterState state) =>
        call["repository"] is null or "_all" ? state.Repositories.Values : [Repository(call, state)];

    private static SnapshotRepository Repository(RestCall call, ClusterState state) =>
        state.Repositories.GetValueOrDefault(call["repository"]!)
        ?? throw new RestError(404, "repository_missing_exception", $"[{call["repository"]}] missing");

    private static object Repositories(RestCall call, ClusterState state) => FindRepositories(call, state)
        .ToDictionary(each => each.Name, each => new { type = each.Type, settings = call.Nest(each.Settings) });

    private Task<RestReply> PutRepositoryAsync(RestCall call)
    {
        var (name, json) = (call["repository"]!, call.Json("type", "settings"));
        var type = $"{json["type"] ?? throw RestError.Invalid("type is missing")}";
        if (type is not ("fs" or "s3")) throw RestError.NotModelled(call, $"repository type {type}");
        var where = type == "s3" ? "bucket" : "location";
        var settings = RestCall.Flatten(json["settings"]).Where(each => each.Value is not null).ToDictionary(e => e.Key, e => e.Value!);
        foreach (var key in settings.Keys)
            if (key != where
                && key is not ("readonly" or "compress" or "chunk_size" or "max_snapshot_bytes_per_sec" or "max_restore_bytes_per_sec"))
                throw RestError.NotModelled(call, $"repository setting {key}");
        if (!settings.ContainsKey(where))
            throw new RestError(500, "repository_exception", $"[{name}] failed to create repository: missing {where}");
        var repository = new SnapshotRepository(name, type, settings);
        SnapshotFiles.CheckLocation(call.Node, repository);
        return UpdateAsync(call, state =>
        {
            if (type == "s3" && !state.Nodes.TrueForAll(node => node.Start.HasS3))
                throw new RestError(500, "repository_exception", $"[{name}] repository type [s3] does not exist");
            if (repository.IsReadOnly())
                return model.PutRepository(call.Node, repository with { Snapshots = files.Find(call.Node, repository) });
            if (call.Flag("verify", true)) files.Verify(repository, state);
            return model.PutRepository(call.Node, repository);
        });
    }

    private object VerifyRepository(RestCall call, ClusterState state)
    {
        files.Verify(Repository(call, state), state);
        return new { nodes = state.Nodes.ToDictionary(node => node.Id, node => new { name = node.Name }) };
    }

    /// <summary>The snapshots that the path names, each with its repository.</summary>
    private static IEnumerable<(SnapshotRepository Repository, Snapshot Snapshot)> FindSnapshots(RestCall call, ClusterState state)
    {
        // Without a name: what is under way.
        var name = call["snapshot"] ?? "_current";
        var found = FindRepositories(call, state)
            .SelectMany(repository => repository.Snapshots.Select(snapshot => (Repository: repository, Snapshot: snapshot)))
            .Where(each => name is "_all" or "*" || each.Snapshot.Name == name || name == "_current" && each.Snapshot.EndedAt is null)
            .ToArray();
        return found.Length > 0 || name is "_all" or "*" or "_current"
            ? found
            : throw new RestError(404, "snapshot_missing_exception", $"[{call["repository"]}:{name}] is missing");
    }

    private object Snapshots(RestCall call, ClusterState state)
    {
        var found = FindSnapshots(call, state).Select(each => Shown(each.Repository, each.Snapshot)).ToList();
        if (call.Query("order") == "desc") found.Reverse();
        return new { snapshots = found, total = found.Count, remaining = 0 };
    }

    private object Shown(SnapshotRepository repository, Snapshot snapshot)
    {
        var ended = snapshot.EndedAt;
        return new
        {
            snapshot = snapshot.Name,
            uuid = snapshot.Uuid,
            repository = repository.Name,
            version = $"{snapshot.Version}",
            indices = snapshot.Indices,
            state = ended is null ? "IN_PROGRESS" : "SUCCESS",
            start_time = Iso(snapshot.StartedAt),
            start_time_in_millis = Millis(snapshot.StartedAt),
            end_time_in_millis = ended is { } end ? Millis(end) : 0,
            duration_in_millis = (long)((ended ?? snapshot.StartedAt) - snapshot.StartedAt).TotalMilliseconds,
            failures = Array.Empty<object>(),
            shards = new { total = snapshot.Shards, failed = 0, successful = ended is null ? 0 : snapshot.Shards },
            metadata = snapshot.Policy is { } policy ? new { policy } : null,
        };
    }

    private static object SnapshotStatus(RestCall call, ClusterState state) => new
    {
        snapshots =
            from each in FindSnapshots(call, state)
            let done = each.Snapshot.EndedAt is not null
            select new
            {
                snapshot = each.Snapshot.Name,
                repository = each.Repository.Name,
                uuid = each.Snapshot.Uuid,
                state = done ? "SUCCESS" : "STARTED",
                shards_stats = new
                {
                    started = done ? 0 : each.Snapshot.Shards,
                    done = done ? each.Snapshot.Shards : 0,
                    failed = 0,
                    total = each.Snapshot.Shards,
                },
            },
    };

    private async Task<RestReply> TakeSnapshotAsync(RestCall call)
    {
        var (name, json) = (call["snapshot"]!, call.Json("indices", "include_global_state", "ignore_unavailable", "metadata"));
        await UpdateAsync(call, state =>
        {
            var repository = Repository(call, state);
            if (repository.Snapshots.Exists(each => each.Name == name))
                throw new RestError(
                    400,
                    "invalid_snapshot_name_exception",
                    $"[{repository.Name}:{name}] Invalid snapshot name [{name}], snapshot with the same name already exists");
            var indices = Find(state, Names(json["indices"])).ToArray();
            return Take(model, files, state, repository, name, indices, null) is null ? UpdateOutcome.NoMaster : UpdateOutcome.Done;
        });
        if (!call.Flag("wait_for_completion")) return RestReply.Of(new { accepted = true });
        return await UntilAsync(
                call,
                () => call.Node.Cluster!.Repositories.GetValueOrDefault(call["repository"]!) is { } repository
                    && repository.Snapshots.Find(each => each.Name == name) is { EndedAt: not null } done
                        ? RestReply.Of(new { snapshot = Shown(repository, done) })
                        : null,
                SnapshotLimit)
            ?? throw RestError.NoMaster();
    }

    /// <summary>Takes one of what is there now; its files are written before anybody is told. Null without a master.</summary>
    internal static Snapshot? Take(
        ClusterModel model,
        SnapshotFiles files,
        ClusterState state,
        SnapshotRepository repository,
        string name,
        IReadOnlyList<IndexState> indices,
        string? policy)
    {
        var missing = indices.Where(index => Array.Exists(index.Shards, shard => !shard.Primary.Active)).ToArray();
        if (missing.Length > 0)
            throw new RestError(
                500,
                "snapshot_exception",
                $"[{repository.Name}:{name}] Indices don't have primary shards [{string.Join(", ", missing.Select(index => index.Name))}]");
        SnapshotFiles.RequireWritable(repository);
        if (state.Master is not { } master
            || model.StartSnapshot(master, repository.Name, name, SnapshotDuration, indices, policy) is not { } started)
            return null;
        files.Save(master, repository, started, ClusterModel.Content(indices));
        return started;
    }

    private UpdateOutcome DeleteSnapshot(RestCall call, ClusterState state)
    {
        var gone = FindSnapshots(call, state).ToArray();
        foreach (var (repository, snapshot) in gone)
        {
            SnapshotFiles.RequireWritable(repository);
            if (model.DeleteSnapshot(call.Node, repository, snapshot) != UpdateOutcome.Done) return UpdateOutcome.NoMaster;
            files.Delete(state.Master!, repository, snapshot);
        }
        return UpdateOutcome.Done;
    }

    private Task<RestReply> RestoreAsync(RestCall call)
    {
        var json = call.Json(
            "indices", "include_global_state", "include_aliases", "rename_pattern", "rename_replacement", "ignore_index_settings");
        if ((bool?)json["include_global_state"] == true) throw RestError.NotModelled(call, "include_global_state");
        var ignored = Names(json["ignore_index_settings"])?.Split(',') ?? [];
        return RestoreAsync(call, Names(json["indices"])?.Split(',') ?? ["*"], index => index with
        {
            Name = json["rename_pattern"] is { } pattern && json["rename_replacement"] is { } replacement
                ? Regex.Replace(index.Name, $"{pattern}", $"{replacement}", RegexOptions.None, RenameLimit)
                : index.Name,
            Settings = index.Settings.Where(each => !ignored.Contains(each.Key)).ToDictionary(),
        });
    }

    // Stricter than the real one: a mounted shard waits for its node, and is not read from the repository a second time.
    private Task<RestReply> MountAsync(RestCall call)
    {
        var json = call.Json("index", "renamed_index");
        return RestoreAsync(call, [$"{json["index"] ?? throw RestError.Argument("Required [index]")}"], index => index with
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

    private async Task<RestReply> RestoreAsync(RestCall call, string[] wanted, Func<SnapshotIndex, SnapshotIndex> change)
    {
        List<string> restored = [];
        await UpdateAsync(call, state =>
        {
            if (FindSnapshots(call, state).ToArray() is not [{ Snapshot.EndedAt: not null } from])
                throw new RestError(
                    500,
                    "snapshot_restore_exception",
                    $"[{call["repository"]}:{call["snapshot"]}] cannot restore a snapshot that is in progress");
            restored.Clear();
            var content = files.Read(state.Master!, from.Repository, from.Snapshot);
            if (Array.Find(wanted, each => !each.Contains('*') && content.All(index => index.Name != each)) is { } missing)
                throw RestError.IndexNotFound(missing);
            return content.Where(index => Matches(wanted, index.Name)).All(index => Restore(call, state, change(index), restored))
                ? UpdateOutcome.Done
                : UpdateOutcome.NoMaster;
        });
        if (!call.Flag("wait_for_completion")) return RestReply.Of(new { accepted = true });
        return await UntilAsync(
                call,
                () => restored.TrueForAll(each => call.Node.Cluster?.Index(each)?.Shards.All(shard => shard.Primary.Active) is true)
                    ? RestReply.Of(new { snapshot = new { snapshot = call["snapshot"], indices = restored } })
                    : null,
                SnapshotLimit)
            ?? throw RestError.NoMaster();
    }

    private bool Restore(RestCall call, ClusterState state, SnapshotIndex index, List<string> restored)
    {
        var name = index.Name;
        CheckName(name);
        if (state.Index(name) is not null)
            throw new RestError(
                500,
                "snapshot_restore_exception",
                $"[{call["snapshot"]}] cannot restore index [{name}] because an open index with same name already exists in the cluster. "
                    + "Either close or delete the existing index or restore the index under a different name by providing a rename pattern "
                    + "and replacement name");
        restored.Add(name);
        var shards = index.Documents;
        return model.CreateIndex(state.Master!, name, shards.Count, index.Replicas, index.Settings, seed: shards) is not null;
    }

    // "a,b" or ["a","b"].
    private static string? Names(JsonNode? names) => names is JsonArray list ? string.Join(',', list) : names?.ToString();
}
