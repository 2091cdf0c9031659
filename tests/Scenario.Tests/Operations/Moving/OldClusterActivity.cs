using System.Text.Json.Nodes;
using Quorum.Scenarios.EndToEnd.Seeds;

namespace Quorum.Scenarios.Operations.Moving;

/// <summary>Generates an old cluster's indices and aliases, and what happens to them during a move.</summary>
/// <param name="prefix">The prefix of every name. In an index name, it is followed by one of the <see cref="Parts"/>.</param>
internal sealed class OldClusterActivity(PlainClient old, Random random, string prefix)
{
    private const string ClusterSetting = "search.max_buckets";

    public static readonly string[] Parts = ["a", "b"];

    private readonly List<string> _openIndices = [];
    private int _nameCounter;

    /// <summary>The events so far, in chronological order.</summary>
    public List<string> Events { get; } = [];

    /// <summary>The indices whose documents or mappings have changed since this set was last cleared.</summary>
    public HashSet<string> ChangedIndices { get; } = [];

    /// <summary>The names of the old cluster's initial settings, definitions and indices that a move does not copy.</summary>
    public List<string> UnmovableNames { get; } = [];

    /// <summary>For each listed index, a phrase that the first plan must print about that index.</summary>
    public List<(string Index, string Phrase)> ExpectedPlanPhrases { get; } = [];

    public IReadOnlyList<string> OpenIndices => _openIndices;

    /// <summary>An alias that points to several indices, one of which is its write index.</summary>
    public string SeriesAlias => $"{prefix}series";

    private string ReadAlias => $"{prefix}reading";

    private string CurrentAlias => $"{prefix}current";

    private Func<string, Task>[] AdministratorEvents =>
        [AddFieldAsync, ChangeSettingAsync, RemoveSettingAsync, AddAnalyzerAsync, RemoveRuntimeFieldAsync, SwapAliasAsync, ExpireAsync];

    private Func<string, Task>[] WriterEvents => [WriteAsync, WriteAsync, DeleteDocumentAsync, RollOverAsync, RecreateAsync];

    public async Task BeginAsync()
    {
        foreach (var part in Parts.Concat(random.GetItems(Parts, random.Next(2, 5)))) await CreateAsync(NewName(part));
        foreach (var index in _openIndices.Where(_ => OneIn(2))) await UpdateAliasesAsync(AddAliasAction(index, ReadAlias));
        foreach (var index in _openIndices.Where(_ => OneIn(2))) await MakeWriteIndexAsync(index);
        await MakeWriteIndexAsync(AnyOf(_openIndices));
        await SwapAliasAsync(AnyOf(_openIndices));
        await UpdateAliasesAsync(AddAliasAction(AnyOf(_openIndices), $"{prefix}tenant", """{"filter":{"term":{"n":1}}}"""));

        if (OneIn(3)) await CloseAsync(_openIndices[^1]);
        await MaybeAddIdleIndexAsync("stay read-only", """{"settings":{"index.blocks.write":true}}""");
        await MaybeAddIdleIndexAsync("are reduced to 2", """{"settings":{"number_of_replicas":4}}""");
        await MaybeAddIdleIndexAsync("ignore a boost", """{"mappings":{"properties":{"title":{"type":"text","boost":3.0}}}}""");
        await MaybeSetClusterSettingAsync();
        await MaybeDefineAsync("", $".{prefix}jobs", "{}");
        await MaybeDefineAsync("/_scripts", $"{prefix}by-title", """{"script":{"lang":"mustache","source":"{\"size\":1}"}}""");
        await MaybeDefineAsync("/_synonyms", $"{prefix}words", """{"synonyms_set":[{"id":"1","synonyms":"tv, television"}]}""");
    }

    public Task BetweenRoundsAsync() =>
        RunRandomEventAsync([.. AdministratorEvents, .. WriterEvents, CloseAsync, ReplaceByAliasAsync], max: 4);

    public Task BeforeTheLastSnapshotAsync() => RunRandomEventAsync([.. AdministratorEvents, .. WriterEvents], max: 3);

    public Task AfterTheLastSnapshotAsync() => RunRandomEventAsync(AdministratorEvents, max: 3);

    /// <summary>Stops generating events for indices that have moved, because their writers now use the new cluster.</summary>
    public void StopEventsFor(Predicate<string> hasMoved) => _openIndices.RemoveAll(hasMoved);

    /// <summary>Writes a document. The write may replace a document of the same size, in which case no count changes.</summary>
    public Task WriteAsync(string index)
    {
        var source = $$"""{"n":{{random.Next(10)}},"lines":[{"n":1},{"n":2}]}""";
        return ChangeAsync("a write", index, "PUT", $"/_doc/{random.Next(6)}", source);
    }

    private async Task RunRandomEventAsync(Func<string, Task>[] events, int max)
    {
        foreach (var runEvent in random.GetItems(events, random.Next(max + 1))) await runEvent(AnyOf(_openIndices));
    }

    private async Task CreateAsync(string index)
    {
        var settings = new JsonObject { ["number_of_shards"] = random.Next(1, 3), ["max_result_window"] = 500 };
        if (OneIn(4)) settings["hidden"] = true;
        if (OneIn(4)) settings["auto_expand_replicas"] = "0-1";
        var mappings = JsonNode.Parse("""{"runtime":{"day":{"type":"long"}},"properties":{"lines":{"type":"nested"}}}""");
        await old.SendAsync("PUT", $"/{index}", new JsonObject { ["settings"] = settings, ["mappings"] = mappings });

        // Not every old cluster has the modules that these settings need.
        if (OneIn(3)) await TrySetAsync(index, "index.lifecycle.name", $"{prefix}policy");
        if (OneIn(3)) await TrySetAsync(index, SourceCluster.AmazonOnlySetting, SeriesAlias);

        _openIndices.Add(index);
        ChangedIndices.Add(index);
        for (var left = random.Next(4); left > 0; left--) await WriteAsync(index);
    }

    /// <summary>
    /// Sometimes creates an index that stays unchanged during the move. Creation may fail, because Elasticsearch 8.0 and later reject a
    /// boost in a mapping.
    /// </summary>
    private async Task MaybeAddIdleIndexAsync(string phrase, string body)
    {
        var index = NewName(Parts[random.Next(Parts.Length)]);
        if (!OneIn(3) || !(await old.TrySendAsync("PUT", $"/{index}", body)).IsSuccess) return;

        ChangedIndices.Add(index);
        ExpectedPlanPhrases.Add((index, phrase));
        Events.Add($"an index that a plan must name ({phrase}): {index}");
    }

    private async Task MaybeSetClusterSettingAsync()
    {
        var isSet = OneIn(3);
        await old.SendAsync("PUT", "/_cluster/settings", $$"""{ "persistent": { "{{ClusterSetting}}": {{(isSet ? "777" : "null")}} } }""");
        if (!isSet) return;

        UnmovableNames.Add(ClusterSetting);
        Events.Add($"a cluster setting: {ClusterSetting}");
    }

    private async Task TrySetAsync(string index, string setting, string value)
    {
        var answer = await old.TrySendAsync("PUT", $"/{index}/_settings", $$"""{"{{setting}}":"{{value}}"}""");
        if (answer.IsSuccess) Events.Add($"{setting}: {index}");
    }

    private async Task MaybeDefineAsync(string api, string name, string body)
    {
        if (!OneIn(3) || !(await old.TrySendAsync("PUT", $"{api}/{name}", body)).IsSuccess) return;

        UnmovableNames.Add(name);
        Events.Add($"{name.Replace(prefix, "", StringComparison.Ordinal)}: {name}");
    }

    private async Task DeleteDocumentAsync(string index)
    {
        await old.SendAsync("PUT", $"/{index}/_doc/0", "{}");
        await ChangeAsync("a deleted document", index, "DELETE", "/_doc/0");
    }

    private Task AddFieldAsync(string index) =>
        ChangeAsync("a new field", index, "PUT", "/_mapping", $$"""{ "properties": { "f{{++_nameCounter}}": { "type": "keyword" } } }""");

    private Task RemoveRuntimeFieldAsync(string index) =>
        ChangeAsync("a removed runtime field", index, "PUT", "/_mapping", """{"runtime":{"day":null}}""");

    private Task ChangeSettingAsync(string index) =>
        SendAsync("a changed setting", index, "PUT", "/_settings", $$"""{"refresh_interval":"{{++_nameCounter}}s"}""");

    private Task RemoveSettingAsync(string index) =>
        SendAsync("a removed setting", index, "PUT", "/_settings", """{"max_result_window":null}""");

    private async Task AddAnalyzerAsync(string index)
    {
        await old.SendAsync("POST", $"/{index}/_close?wait_for_active_shards=1");
        await ChangeAsync("a new analyzer", index, "PUT", "/_settings", $$"""{"analysis.analyzer.a{{++_nameCounter}}.type":"standard"}""");
        await old.SendAsync("POST", $"/{index}/_open?wait_for_active_shards=1");
    }

    private async Task ExpireAsync(string index)
    {
        if (TryRemoveIndex(index)) await SendAsync("retention", index, "DELETE");
    }

    private async Task CloseAsync(string index)
    {
        if (TryRemoveIndex(index)) await SendAsync("a closed index", index, "POST", "/_close?wait_for_active_shards=1");
    }

    private async Task RecreateAsync(string index)
    {
        _openIndices.Remove(index);
        await SendAsync("an index made anew", index, "DELETE");
        await CreateAsync(index);
    }

    /// <summary>Replaces an index with an alias of the same name, as users do after a reindex.</summary>
    private async Task ReplaceByAliasAsync(string index)
    {
        await CreateAsync(NewName(PartOf(index)));
        _openIndices.Remove(index);
        await SendAsync("an alias in an index's place", index, "DELETE");
        await UpdateAliasesAsync(AddAliasAction(_openIndices[^1], index));
    }

    private async Task RollOverAsync(string index)
    {
        await CreateAsync(NewName(PartOf(index)));
        await MakeWriteIndexAsync(_openIndices[^1]);
        Events.Add($"a rollover: {_openIndices[^1]}");
    }

    private async Task MakeWriteIndexAsync(string index)
    {
        var demotions = (await IndicesOfAliasAsync(SeriesAlias)).Except([index])
            .Select(other => AddAliasAction(other, SeriesAlias, """{"is_write_index":false}"""));
        await UpdateAliasesAsync([.. demotions, AddAliasAction(index, SeriesAlias, """{"is_write_index":true}""")]);
    }

    /// <summary>Points the alias to another index, unless its applications have already left the old cluster.</summary>
    private async Task SwapAliasAsync(string index)
    {
        var indices = await IndicesOfAliasAsync(CurrentAlias);
        if (!indices.TrueForAll(_openIndices.Contains)) return;

        var removals = indices.Select(
            other => new JsonObject { ["remove"] = new JsonObject { ["index"] = other, ["alias"] = CurrentAlias } });
        await UpdateAliasesAsync([.. removals, AddAliasAction(index, CurrentAlias)]);
        Events.Add($"a swapped alias: {index}");
    }

    private async Task<List<string>> IndicesOfAliasAsync(string alias)
    {
        var all = await old.GetAsync($"/{prefix}*?expand_wildcards=all");
        return [.. all.AsObject().Where(index => index.Value!["aliases"]![alias] is not null).Select(index => index.Key)];
    }

    private static JsonObject AddAliasAction(string index, string alias, string options = "{}")
    {
        var action = JsonNode.Parse(options)!;
        action["index"] = index;
        action["alias"] = alias;
        return new() { ["add"] = action };
    }

    private Task UpdateAliasesAsync(params JsonObject[] actions) =>
        old.SendAsync("POST", "/_aliases", new JsonObject { ["actions"] = new JsonArray(actions) });

    private Task ChangeAsync(string eventName, string index, string method, string path, string? body = null)
    {
        ChangedIndices.Add(index);
        return SendAsync(eventName, index, method, path, body);
    }

    private Task SendAsync(string eventName, string index, string method, string path = "", string? body = null)
    {
        Events.Add($"{eventName}: {index}");
        return old.SendAsync(method, $"/{index}{path}", body);
    }

    /// <summary>Removes an index from the list of open indices, unless that would leave its part of the move empty.</summary>
    private bool TryRemoveIndex(string index) =>
        _openIndices.Count(other => PartOf(other) == PartOf(index)) > 1 && _openIndices.Remove(index);

    private string NewName(string part) => $"{prefix}{part}-{++_nameCounter:00}";

    private string PartOf(string index) => index[prefix.Length..].Split('-')[0];

    private bool OneIn(int odds) => random.Next(odds) == 0;

    private string AnyOf(List<string> names) => names[random.Next(names.Count)];
}
