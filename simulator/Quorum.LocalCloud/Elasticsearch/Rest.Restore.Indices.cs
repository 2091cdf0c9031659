using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Selects the indices to restore from a snapshot, and determines their names, settings and aliases after the restore.
internal sealed partial class Rest
{
    private const string BackingPrefix = ".ds-", ReplicasSetting = "index.number_of_replicas";

    /// <summary>The time limit for evaluating <c>rename_pattern</c>, a regular expression that the caller supplies.</summary>
    private static readonly TimeSpan RenameRegexTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The index settings that a restore can neither change nor remove.</summary>
    private static readonly string[] FixedSettings =
        ["index.number_of_shards", "index.uuid", "index.history.uuid", CreationDate, IndexState.CreatedSetting];

    /// <summary>
    /// Returns whether the terms of an index expression select any of the names. A <c>-name</c> term excludes a name that an earlier
    /// wildcard matched.
    /// </summary>
    private static bool SelectsAny(string[] terms, params string?[] names)
    {
        var isChosen = terms is [['-', ..], ..];
        foreach (var term in terms)
        {
            var excludes = term.StartsWith('-');
            if (names.OfType<string>().Any(name => Matches([term.TrimStart('-')], name))) isChosen = !excludes;
        }
        return isChosen;
    }

    private static bool IsExplicitName(string term) => term != "_all" && !term.Contains('*') && !term.StartsWith('-');

    /// <summary>
    /// Returns the data streams in a snapshot. Earlier simulator versions did not record data streams, so for their snapshots the list is
    /// derived from the index names.
    /// </summary>
    private static IReadOnlyList<string> StreamsOf(Snapshot snapshot, SnapshotState savedState) =>
        savedState.Streams ?? [.. snapshot.Indices.Select(StreamOf).OfType<string>().Distinct()];

    /// <summary>Returns the non-system indices that the request selects, with the names and settings they get when restored.</summary>
    private List<SnapshotIndex> IndicesToRestore(
        RestCall call, ClusterState state, JsonObject json, IReadOnlyList<SnapshotIndex> content, SnapshotState savedState)
    {
        string[] terms = JoinedNames(json["indices"]) is { Length: > 0 } names ? names.Split(',') : ["*"];
        var missing = terms.Where(IsExplicitName).Except(content.Select(index => index.Name)).Except(savedState.Streams!).ToList();
        if (missing.Count > 0 && $"{json["ignore_unavailable"]}" != "true") throw RestError.IndexNotFound(missing[0]);

        var restored = new List<SnapshotIndex>();
        foreach (var index in content.Where(index => index.Name != SecurityDocuments.Index && !IsKibanaIndex(index.Name)))
        {
            var parentStream = index.Outline is { IsOutsideStream: true } ? null : StreamOf(index.Name) ?? FailureStreamOf(index.Name);
            var stream = savedState.Streams!.FirstOrDefault(each => each == parentStream && SelectsAny(terms, each));
            if (stream is null && !SelectsAny(terms, index.Name)) continue;

            var keptPrefix = stream is not null && index.Name.StartsWith('.') ? index.Name[..BackingPrefix.Length] : "";
            var name = keptPrefix + RestoredName(json, index.Name[keptPrefix.Length..]);
            var current = state.Index(name);
            if (savedState.Lacking.ContainsKey(index.Name)) RequirePartialAllowed(call, json, index.Name, current);

            var staysInStream = current is not null && ParentStreamOf(current) is not null;
            var savedOutline = index.Outline ?? IndexOutline.None;
            var outline = savedOutline with
            {
                IsClosed = false,
                IsOutsideStream = stream is null && !staysInStream,
                Aliases = $"{json["include_aliases"]}" == "false"
                    ? (current?.Outline ?? IndexOutline.None).Aliases
                    : savedOutline.Aliases,
            };
            restored.Add(WithSettings(call, json, index) with { Name = name, Outline = outline });
        }
        return restored;
    }

    private static string RestoredName(JsonObject json, string name) =>
        json["rename_pattern"] is { } pattern && json["rename_replacement"] is { } replacement
            ? Regex.Replace(name, $"{pattern}", $"{replacement}", RegexOptions.None, RenameRegexTimeout)
            : name;

    private static void RequirePartialAllowed(RestCall call, JsonObject json, string name, IndexState? current)
    {
        if ($"{json["partial"]}" != "true")
            throw RestoreError(call, $"index [{name}] wasn't fully snapshotted - cannot restore");
        if (current is not null)
            throw RestoreError(call, $"cannot restore partial index [{current.Name}] because such index already exists");
    }

    private static SnapshotIndex WithSettings(RestCall call, JsonObject json, SnapshotIndex index)
    {
        var ignored = JoinedNames(json["ignore_index_settings"])?.Split(',') ?? [];
        string[] unremovable = [.. FixedSettings, ReplicasSetting, ReplicaRange.Setting];
        if (ignored.Intersect(unremovable).FirstOrDefault() is { } requiredSetting)
            throw RestoreError(call, $"cannot remove setting [{requiredSetting}] on restore");

        var settings = index.Settings.Where(each => unremovable.Contains(each.Key) || !Matches(ignored, each.Key))
            .ToDictionary(each => ArchivedIfUnknown(call, each.Key), each => each.Value);
        settings.TryAdd(ProvidedName, index.Name);
        settings[ReplicasSetting] = $"{index.Replicas}";
        foreach (var (key, value) in FlattenIndexSettings(json["index_settings"]))
        {
            if (FixedSettings.Contains(key)) throw RestoreError(call, $"cannot modify setting [{key}] on restore");

            if (!IsUnknownSetting(call, key)) CheckIndexSetting(call, key);
            CheckAllocationSetting(key, value);
            if (value is null) settings.Remove(key);
            else settings[ArchivedIfUnknown(call, key)] = value;
        }

        return index with { Replicas = ExtractShardCounts(settings).Replicas, Settings = settings };
    }

    /// <summary>
    /// Creates a restored index. A closed index with the same name is replaced in place: it keeps its UUID and gets a new history UUID.
    /// </summary>
    private bool CreateRestoredIndex(ElasticsearchNode master, SnapshotIndex index, string snapshot, long startedMillis)
    {
        var settings = index.Settings.ToDictionary();
        settings.TryAdd(CreationDate, $"{startedMillis}");
        var closed = master.Cluster!.Index(index.Name);
        if (closed is not null)
        {
            settings["index.history.uuid"] =
                Identifiers.Base64Url(world.Random.NextUInt64(), world.Random.NextUInt64());
            model.DeleteIndex(master, index.Name);
        }

        var shards = index.Documents;
        var created = model.CreateIndex(
            master, index.Name, shards.Count, index.Replicas, settings, 0, shards, index.Outline, closed?.Uuid);
        created?.RestoredFrom = snapshot;
        return created is not null;
    }
}
