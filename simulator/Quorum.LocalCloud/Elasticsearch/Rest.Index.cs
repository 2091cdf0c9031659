using System.Globalization;
using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Known;
using Quorum.Features.Images.Config;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Indices and their settings.
internal sealed partial class Rest
{
    /// <summary>The core index settings. Most settings of x-pack and the bundled modules are not included.</summary>
    private static readonly Vocabulary CoreIndexSettings = new(KnownSettings.Load("index"));

    private const string CreationDate = "index.creation_date", ProvidedName = "index.provided_name";

    private static readonly string[] ModelledIndexSettings =
    [
        "index.number_of_shards",
        "index.number_of_replicas",
        "index.unassigned.node_left.delayed_timeout",
        "index.write.wait_for_active_shards",
        "index.refresh_interval",
        "index.routing.allocation.exclude.*",
        "index.routing.allocation.enable",
        "index.routing.allocation.include.*",
        "index.routing.allocation.require.*",
        IndexState.MostPerNodeSetting,
        ReplicaRange.Setting,
        "index.blocks.write",
        "index.blocks.read_only_allow_delete",
        "index.hidden",
        // Simulated nodes run no pipelines. LifecycleRunner says when they run policies.
        "index.lifecycle.*", "index.default_pipeline", "index.final_pipeline",
    ];

    private static bool Matches(IEnumerable<string> patterns, string name) =>
        patterns.Any(pattern => pattern == "_all" || FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false));

    /// <summary>Returns the indices that match the comma-separated names, which may contain <c>*</c>. Null selects all indices.</summary>
    private static IEnumerable<IndexState> Find(ClusterState state, string? names, bool ignoresMissing = false)
    {
        var wanted = names?.Split(',') ?? ["*"];
        var missing = Array.Find(wanted, name => IsExplicitName(name) && !IsNameInUse(state, name));
        if (missing is not null && !ignoresMissing) throw RestError.IndexNotFound(missing);

        return state.Indices.Where(index =>
            SelectsAny(wanted, [index.Name, ParentStreamOf(index), .. index.Outline.Aliases.Keys]));
    }

    /// <summary>Returns the indices that the request's path selects.</summary>
    private static IEnumerable<IndexState> Find(ClusterState state, RestCall call)
    {
        var expression = new IndexExpression(call, call.Route!);
        var missing = expression.ExplicitNames.FirstOrDefault(name => !IsNameInUse(state, name));
        if (missing is not null) throw RestError.IndexNotFound(missing);

        var indices = expression.Of(state).ToList();
        if (call.Route!.NeedsOpen) indices.ForEach(RequireOpen);
        return indices;
    }

    private static IEnumerable<ShardCopy> Copies(ClusterState state, RestCall call) => Copies(Find(state, call));

    /// <summary>Returns the shard copies of the indices, ordered by shard, with each primary before its replicas.</summary>
    private static IEnumerable<ShardCopy> Copies(IEnumerable<IndexState> indices) =>
        indices.SelectMany(index => index.Shards).SelectMany(shard => shard.Copies.OrderBy(copy => copy.Primary ? 0 : 1));

    /// <summary>Responds with 404 only if an explicitly named index is missing. A wildcard that matches nothing gets 200.</summary>
    private static RestReply Exists(RestCall call, ClusterState state)
    {
        var isMissing = new IndexExpression(call, call.Route!).ExplicitNames.Any(name => !IsNameInUse(state, name));
        return RestReply.Empty(isMissing ? 404 : 200);
    }

    private async Task<RestReply> CreateIndexAsync(RestCall call)
    {
        var name = call["index"]!;
        CheckName(name);
        var json = call.Json("settings", "mappings", "aliases");
        var settings = NewIndexSettings(call, json["settings"]);
        var wait = WaitFor(call)
            ?? (settings.GetValueOrDefault("index.write.wait_for_active_shards") is { } indexDefault ? ParseWait(indexDefault) : 1);
        await UpdateAsync(call, state =>
        {
            RequireFreeForIndex(state, name);
            return CreateIndex(call, state, name, settings, json);
        });
        var active = await UntilAsync(
            call,
            () => call.Node.Cluster?.Index(name)?.Shards.All(s => s.ActiveCopies >= (wait == IndexState.AllShards ? s.Copies.Count : wait))
                is true ? "active" : null,
            call.Time("timeout", DefaultTimeout));
        return RestReply.Of(new { acknowledged = true, shards_acknowledged = active is not null, index = name });
    }

    private static void RequireFreeForIndex(ClusterState state, string name)
    {
        if (state.Index(name) is { } existing)
            throw new RestError(
                400,
                "resource_already_exists_exception",
                $"index [{name}/{existing.Uuid}] already exists",
                ("index_uuid", existing.Uuid),
                ("index", name));
        RefuseNameOfAlias(state, name);
        if (IsStream(state, name))
            throw RestError.Argument(
                $"cannot create index with name [{name}], because it matches with template "
                    + $"[{Definitions.TemplateFor(state, name).Key}] that creates data streams only, "
                    + "use create data stream api instead");
    }

    private static void RefuseNameOfAlias(ClusterState state, string name)
    {
        if (IndicesWithAlias(state, name) is []) return;

        throw new RestError(
            400, "invalid_index_name_exception", $"Invalid index name [{name}], already exists as alias");
    }

    private UpdateOutcome CreateIndex(
        RestCall call, ClusterState state, string name, Dictionary<string, string> given, JsonNode? request = null)
    {
        if (IsStream(state, name)) return AddBackingIndex(call, state, name);
        var settings = Definitions.SettingsFor(state, name);
        foreach (var (key, value) in given) settings[key] = value;
        if (request?["mappings"] is JsonObject mappings) MappingCheck.Require(call, mappings, settings.Keys);
        var outline = NewOutline(state, name, request);
        RequireConsistentAliases(state, new() { [name] = outline });
        return CreateIndex(call, name, settings, outline);
    }

    private UpdateOutcome CreateIndex(
        RestCall call, string name, Dictionary<string, string> settings, IndexOutline outline)
    {
        var (shards, replicas) = ExtractShardCounts(settings);
        settings.TryAdd(CreationDate, $"{world.UtcNow.ToUnixTimeMilliseconds()}");
        var created = model.CreateIndex(call.Node, name, shards, replicas, settings, outline: outline);
        return created is null ? UpdateOutcome.NoMaster : UpdateOutcome.Done;
    }

    /// <summary>Validates the settings of a new index or template, and returns them keyed by their full names.</summary>
    internal static Dictionary<string, string> NewIndexSettings(RestCall call, JsonNode? given)
    {
        var settings = FlattenIndexSettings(given)
            .Where(each => each.Value is not null)
            .ToDictionary(each => each.Key, each => each.Value!);
        foreach (var key in settings.Keys) CheckIndexSetting(call, key);
        foreach (var (key, value) in settings) CheckAllocationSetting(key, value);
        ExtractShardCounts(new(settings));
        if (settings.GetValueOrDefault("index.refresh_interval") is { } time and not "-1") RestCall.Time("index.refresh_interval", time);
        return settings;
    }

    private static (int Shards, int Replicas) ExtractShardCounts(Dictionary<string, string> settings)
    {
        return (ExtractCount("index.number_of_shards", 1), ExtractCount("index.number_of_replicas", 0));

        int ExtractCount(string key, int minimum) =>
            !settings.Remove(key, out var text) ? 1
            : int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value) && value >= minimum ? value
            : throw RestError.Argument($"Failed to parse value [{text}] for setting [{key}] must be >= {minimum}");
    }

    private static Dictionary<string, string?> FlattenIndexSettings(JsonNode? settings) =>
        RestCall.Flatten(settings, keepsLists: true).ToDictionary(
            each => each.Key.StartsWith("index.", StringComparison.Ordinal) ? each.Key : $"index.{each.Key}", each => each.Value);

    private static void CheckName(string name)
    {
        var problem =
            name.Any(char.IsUpper) ? "must be lowercase"
            : name[0] is '_' or '-' or '+' ? "must not start with '_', '-', or '+'"
            : name.IndexOfAny([' ', '"', '*', '\\', '<', '|', ',', '>', '/', '?', '#', ':']) >= 0
                ? "must not contain the following characters ['\\','/','*','?','\"','<','>','|',' ',',']"
            : null;
        if (problem is not null)
            throw new RestError(
                400,
                "invalid_index_name_exception",
                $"Invalid index name [{name}], {problem}",
                ("index_uuid", "_na_"),
                ("index", name));
    }

    private static bool IsUnknownSetting(RestCall call, string key)
    {
        var (major, minor) = (call.Node.Version.Major, call.Node.Version.Minor);
        if (key == LifecycleRunner.SkipSetting) return (major, minor) is ( < 8, _) or (8, < 19) or (9, 0);
        // If we have no list of settings for this exact version, an unlisted setting may still be valid.
        var hasExactList = KnownSettings.For(major, minor).Version == new Version(major, minor);
        return hasExactList ? !Vocabulary.IndexSettings.Contains(key) : Vocabulary.IndexSettings.Suggest(key) is not null;
    }

    /// <param name="changedIndex">The index whose settings change; null for a new one.</param>
    private static void CheckIndexSetting(RestCall call, string key, IndexState? changedIndex = null)
    {
        if (IsUnknownSetting(call, key)) throw RestError.Argument($"unknown setting [{key}] {NodeSettings.PleaseCheck}");
        if (!Matches(ModelledIndexSettings, key))
            call.StoresOnly(Matches(["index.analysis.*"], key) ? "index.analysis" : $"the setting {key}");
        if (changedIndex is { Outline.IsClosed: false } && CoreIndexSettings.Contains(key)
            && !Vocabulary.DynamicSettings.Contains(key))
            throw RestError.Argument(
                $"Can't update non dynamic settings [[{key}]] for open indices [[{changedIndex.Name}/{changedIndex.Uuid}]]");
    }

    private static void CheckAllocationSetting(string key, string? value)
    {
        var valid = value is null || key switch
        {
            // The frozen tier accepts only partially mounted indices.
            IndexState.TierSetting => value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .All(tier => tier is "data_content" or "data_hot" or "data_warm" or "data_cold"),
            IndexState.MostPerNodeSetting => int.TryParse(value, CultureInfo.InvariantCulture, out var limit) && limit >= -1,
            ReplicaRange.Setting => value == "false" || ReplicaRange.Parse(value) is not null,
            _ => true,
        };
        if (!valid) throw RestError.Argument($"Failed to parse value [{value}] for setting [{key}]");
    }

    internal static void RefuseWildcards(RestCall call)
    {
        var names = call["index"]!;
        if (names.Contains('*') || names == "_all") throw RestError.Argument("Wildcard expressions or all indices are not allowed");
    }

    private UpdateOutcome DeleteIndex(RestCall call, ClusterState state)
    {
        RefuseWildcards(call);
        var names = call["index"]!;
        foreach (var name in names.Split(',')) RequireConcreteIndex(state, name);
        var indices = Find(state, names, call.Flag("ignore_unavailable")).ToList();
        foreach (var index in indices)
            if (StreamOf(index) is { } stream && WriteIndex(state, stream) == index)
                throw RestError.Argument($"index [{index.Name}] is the write index for data stream [{stream}] and cannot be deleted");
        return UpdateEach(indices, index => model.DeleteIndex(call.Node, index.Name));
    }

    private UpdateOutcome UpdateEach(IEnumerable<IndexState> indices, Func<IndexState, UpdateOutcome> change) => model.WithSingleSave(
        () => indices.ToArray().Select(change).FirstOrDefault(outcome => outcome != UpdateOutcome.Done, UpdateOutcome.Done));

    private SortedDictionary<string, string> AllSettings(IndexState index)
    {
        var all = new SortedDictionary<string, string>(index.Settings, StringComparer.Ordinal)
        {
            // A restored index keeps its original creation date.
            [CreationDate] = index.Settings.GetValueOrDefault(CreationDate) ?? $"{Millis(index.CreatedAt)}",
            ["index.number_of_replicas"] = $"{index.Replicas}",
            ["index.number_of_shards"] = $"{index.Shards.Length}",
            [ProvidedName] = index.Settings.GetValueOrDefault(ProvidedName) ?? index.Name,
            ["index.uuid"] = index.Uuid,
        };
        if (index.Outline.IsClosed) all["index.verified_before_close"] = "true";
        return all;
    }

    private object IndexSettings(RestCall call, ClusterState state) =>
        Find(state, call).ToDictionary(index => index.Name, index => new { settings = call.Nest(AllSettings(index)) });

    private Task<RestReply> PutIndexSettingsAsync(RestCall call)
    {
        var json = call.Json();
        var changes = FlattenIndexSettings(json["settings"] ?? json);
        var removals = TakeArchivedRemovals(changes);
        foreach (var (key, value) in changes) CheckAllocationSetting(key, value);
        return UpdateAsync(call, state =>
        {
            var indices = Find(state, call).ToArray();
            foreach (var index in indices) foreach (var key in changes.Keys) CheckIndexSetting(call, key, index);
            var all = new Dictionary<string, string?>(changes);
            if (changes.GetValueOrDefault(IndexState.WriteBlockSetting, "true") != "true")
                all[IndexState.VerifiedSetting] = null;
            var byIndex = indices.ToDictionary(index => index, index => WithArchivedRemoved(index, all, removals));
            return UpdateEach(indices, index => model.PutIndexSettings(call.Node, index, byIndex[index]));
        });
    }

    private Task<RestReply> BlockWritesAsync(RestCall call)
    {
        var changes = new Dictionary<string, string?> { [IndexState.WriteBlockSetting] = "true" };
        if (call.Node.Version >= new ElasticsearchVersion(8, 18, 0)) changes[IndexState.VerifiedSetting] = "true";
        List<IndexState> newlyBlocked = [];
        return UpdateAsync(
            call,
            state =>
            {
                newlyBlocked =
                    [.. Find(state, call).Where(index => changes.Any(each => index.Settings.GetValueOrDefault(each.Key) != each.Value))];
                return UpdateEach(newlyBlocked, index => model.PutIndexSettings(call.Node, index, changes));
            },
            _ => new
            {
                acknowledged = true,
                shards_acknowledged = newlyBlocked.Count > 0,
                indices = newlyBlocked.Select(index => new { name = index.Name, blocked = true }),
            });
    }

    /// <summary>Flushes the indices. Like a write, a flush waits up to a minute for unavailable primary shards.</summary>
    private async Task<RestReply> FlushAsync(RestCall call)
    {
        await UntilAsync(
            call, () => Copies(View(call.Node), call).All(copy => copy.Active || !copy.Primary) ? "active" : null,
            TimeSpan.FromMinutes(1));
        return await Here(flush => OnCopies(flush, _ => { }))(call);
    }

    private UpdateOutcome Reroute(RestCall call, ClusterState state) =>
        call.Flag("retry_failed") ? model.RetryFailed(call.Node) : RunCommands(call, state);

    private object OnCopies(RestCall call, Action<StoredCopy> act)
    {
        var copies = Copies(View(call.Node), call).ToArray();
        var reachable = Array.FindAll(copies, copy => model.CanRead(call.Node, copy));
        foreach (var copy in reachable) act(copy.Stored!);
        return new { _shards = new { total = copies.Length, successful = reachable.Length, failed = 0 } };
    }

    // Lists the indices that the next major version does not support. The Upgrade Assistant uses this API.
    private static object Deprecations(RestCall call, ClusterState state)
    {
        var next = call.Node.Version.Major + 1;
        return new
        {
            cluster_settings = Array.Empty<object>(),
            node_settings = Array.Empty<object>(),
            ml_settings = Array.Empty<object>(),
            data_streams = new { },
            templates = new { },
            ilm_policies = new { },
            index_settings = state.Indices.Where(index => !index.IsCompatibleWith(new(next, 0, 0))).ToDictionary(i => i.Name, i => new[]
            {
                new
                {
                    level = "critical",
                    message = $"Old index with a compatibility version < {next - 1}.0",
                    url = "https://ela.st/es-deprecation-9-index-version",
                    details = $"This index has version: {i.Settings[IndexState.CreatedSetting]}",
                    resolve_during_rolling_upgrade = false,
                },
            }),
        };
    }
}
