using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Restoring and mounting. All is checked before anything is changed.
public sealed partial class Rest
{
    /// <summary>Renames of a restore are the caller's expressions; one that runs away is given up.</summary>
    private static readonly TimeSpan RenameLimit = TimeSpan.FromSeconds(1);

    /// <summary>The master that last restored a global state.</summary>
    internal ElasticsearchNode? RestoredGlobalState { get; private set; }

    private static object Resolve(RestCall call, ClusterState state) => new
    {
        indices = Find(state, call).Select(index => new { name = index.Name, attributes = new[] { "open" } }),
        aliases = Array.Empty<object>(),
        data_streams = Array.Empty<object>(),
    };

    private Task<RestReply> RestoreAsync(RestCall call)
    {
        var json = call.Json(
            "indices", "include_global_state", "feature_states", "include_aliases", "rename_pattern", "rename_replacement",
            "ignore_index_settings");
        var ignored = Names(json["ignore_index_settings"])?.Split(',') ?? [];
        var wanted = Names(json["indices"]) switch { null or "" => ["*"], "-*" => [], var names => names.Split(',') };
        if (wanted.Any(name => name.StartsWith('-'))) throw RestError.NotModelled(call, "excluding indices");
        return RestoreAsync(call, json, wanted, index => index with
        {
            Name = json["rename_pattern"] is { } pattern && json["rename_replacement"] is { } replacement
                ? Regex.Replace(index.Name, $"{pattern}", $"{replacement}", RegexOptions.None, RenameLimit)
                : index.Name,
            Settings = index.Settings.Where(each => !Matches(ignored, each.Key)).ToDictionary(),
        });
    }

    // Stricter than the real one: a mounted shard waits for its node, and is not read from the repository a second time.
    private Task<RestReply> MountAsync(RestCall call)
    {
        var json = call.Json("index", "renamed_index");
        return RestoreAsync(call, json, [$"{json["index"] ?? throw RestError.Argument("Required [index]")}"], index => index with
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

    private async Task<RestReply> RestoreAsync(RestCall call, JsonObject json, string[] wanted, Func<SnapshotIndex, SnapshotIndex> change)
    {
        List<SnapshotIndex> restored = [];
        await UpdateAsync(call, state =>
        {
            var (master, repository) = (state.Master!, Repository(call, state));
            var snapshot = SnapshotsOf(state, repository).Find(each => each.Name == call["snapshot"] && each.EndedAt is not null)
                ?? throw Unrestorable(call, "snapshot does not exist");
            if (snapshot.Version.IsOfNewerFormatThan(master.Version))
                throw Unrestorable(
                    call,
                    $"the snapshot was created with version [{snapshot.Version}] which is higher than the version of this node "
                        + $"[{master.Version}]");
            var (content, kept) = (files.Read(master, repository, snapshot), files.ReadState(master, repository, snapshot));
            if (Array.Find(wanted, each => !each.Contains('*') && content.All(index => index.Name != each)) is { } missing)
                throw RestError.IndexNotFound(missing);
            if (kept.Lacking.Keys.FirstOrDefault(name => Matches(wanted, name)) is { } partial)
                throw Unrestorable(call, $"index [{partial}] wasn't fully snapshotted - cannot restore");
            var ordinary = content.Where(index => index.Name != SecurityDocuments.Index && !IsOfKibana(index.Name));
            restored = [.. ordinary.Where(index => Matches(wanted, index.Name)).Select(change)];
            foreach (var same in restored.GroupBy(index => index.Name)) Check(call, state, [.. same]);
            var (asked, features) = AskedOf(snapshot, kept, call, json);
            if (features.Contains(KibanaFeature))
            {
                foreach (var index in state.Indices.Select(each => each.Name).Where(IsOfKibana).ToList()) model.DeleteIndex(master, index);
                restored.AddRange(content.Where(index => IsOfKibana(index.Name)));
            }
            if (asked.Global is not null) RestoredGlobalState = master;
            if (asked.Security is not null)
            {
                model.DeleteIndex(master, SecurityDocuments.Index);
                restored.AddRange(content.Where(index => index.Name == SecurityDocuments.Index));
            }
            var outcome = model.RestoreState(master, asked);
            return outcome == UpdateOutcome.Done && restored.TrueForAll(Create) ? outcome : UpdateOutcome.NoMaster;

            bool Create(SnapshotIndex index)
            {
                var (settings, shards) = (index.Settings.ToDictionary(), index.Documents);
                settings.TryAdd("index.creation_date", $"{kept.StartedMillis}");
                return model.CreateIndex(master, index.Name, shards.Count, index.Replicas, settings, seed: shards) is not null;
            }
        });
        if (!call.Flag("wait_for_completion")) return RestReply.Of(new { accepted = true });
        var (indices, total) = (restored.Select(each => each.Name), restored.Sum(each => each.Documents.Count));
        var shards = new { total, failed = 0, successful = total };
        return await UntilAsync(
                call,
                () => restored.TrueForAll(each => call.Node.Cluster?.Index(each.Name)?.Shards.All(shard => shard.Primary.Active) is true)
                    ? RestReply.Of(new { snapshot = new { snapshot = call["snapshot"], indices, shards } })
                    : null,
                SnapshotLimit)
            ?? throw RestError.NoMaster();
    }

    // Unless features are named, all of them come with the global state.
    private static (SnapshotState State, string[] Features) AskedOf(Snapshot snapshot, SnapshotState kept, RestCall call, JsonObject json)
    {
        var (global, named) = ((bool?)json["include_global_state"] == true, Names(json["feature_states"]) ?? "");
        if (global && kept.Global is null)
            throw Unrestorable(call, "cannot restore global state since the snapshot was created without global state");
        var present = Features(snapshot, kept).Select(feature => feature.Key);
        string[] features = named switch { "" when global => [.. present], "" or "none" => [], _ => named.Split(',') };
        if (features.Except(present).Any()) throw Unrestorable(call, $"requested feature states [[{named}]] are not present in snapshot");
        var security = features.Contains(SecurityFeature) ? kept.Security : null;
        return (kept with { Global = global ? kept.Global : null, Security = security }, features);
    }

    private static void Check(RestCall call, ClusterState state, SnapshotIndex[] ofOneName)
    {
        var name = ofOneName[0].Name;
        if (ofOneName.Length > 1) throw Unrestorable(call, $"indices are renamed into the same index [{name}]");
        CheckName(name);
        if (!ofOneName[0].IsCompatibleWith(state.Nodes.Max(node => node.Version)))
            throw Unrestorable(call, $"cannot restore index [{name}] because it cannot be upgraded");
        if (state.Index(name) is not null)
            throw Unrestorable(
                call,
                $"cannot restore index [{name}] because an open index with same name already exists in the cluster. "
                    + "Either close or delete the existing index or restore the index under a different name by providing a rename pattern "
                    + "and replacement name");
    }

    private static RestError Unrestorable(RestCall call, string why) =>
        new(500, "snapshot_restore_exception", $"[{call["repository"]}:{call["snapshot"]}] {why}");
}
