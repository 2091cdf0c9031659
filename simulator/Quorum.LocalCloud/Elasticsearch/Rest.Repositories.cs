using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Snapshot repositories.
internal sealed partial class Rest
{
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
        var locationKey = type == "s3" ? "bucket" : "location";
        var settings = RestCall.Flatten(json["settings"]).Where(each => each.Value is not null).ToDictionary(e => e.Key, e => e.Value!);
        foreach (var key in settings.Keys)
            if (key != locationKey
                && !(type == "s3" && key is "base_path" or "region" or "endpoint" or "canned_acl")
                && key is not ("readonly" or "compress" or "chunk_size" or "max_snapshot_bytes_per_sec" or "max_restore_bytes_per_sec"))
                throw RestError.NotModelled(call, $"repository setting {key}");
        if (!settings.ContainsKey(locationKey))
            throw new RestError(500, "repository_exception", $"[{name}] failed to create repository: missing {locationKey}");
        var repository = new SnapshotRepository(name, type, settings);
        SnapshotFiles.CheckLocation(call.Node, repository);
        return UpdateAsync(call, state =>
        {
            if (type == "s3" && !state.Nodes.TrueForAll(node => node.Start.HasS3))
                throw new RestError(500, "repository_exception", $"[{name}] repository type [s3] does not exist");
            if (repository.IsReadOnly()) return model.PutRepository(call.Node, repository);
            if (call.Flag("verify", true)) files.Verify(repository, state);

            // Registering a repository again makes the cluster forget the snapshots that its location does not have.
            var known = state.Repositories.GetValueOrDefault(name)?.Snapshots ?? [];
            if (files.IsDisabled(call.Node, repository with { Snapshots = known })) known.Clear();
            return model.PutRepository(call.Node, repository with { Snapshots = files.Find(call.Node, repository) ?? [] });
        });
    }

    private object VerifyRepository(RestCall call, ClusterState state)
    {
        files.Verify(Repository(call, state), state);
        return new { nodes = state.Nodes.ToDictionary(node => node.Id, node => new { name = node.Name }) };
    }

    private UpdateOutcome DeleteRepository(RestCall call, ClusterState state) =>
        Repository(call, state).Snapshots.Exists(snapshot => snapshot.EndedAt is null)
            ? throw new RestError(
                409, "repository_conflict_exception", "trying to modify or unregister repository that is currently used")
            : model.DeleteRepository(call.Node, call["repository"]!);
}
