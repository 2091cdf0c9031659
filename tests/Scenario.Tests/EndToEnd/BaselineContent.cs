using System.Text.Json.Nodes;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Records the initial content of a cluster, and later removes what a test has added.</summary>
internal sealed class BaselineContent(Lab lab)
{
    private const string SettingsPath = "/_cluster/settings?flat_settings=true";

    /// <summary>The kinds of definitions in deletion order: each kind is listed before the kinds that it depends on.</summary>
    private static readonly string[] DefinitionApis =
        ["_slm/policy", "_index_template", "_component_template", "_ilm/policy", "_security/user", "_security/role"];

    private JsonNode _settings = new JsonObject();
    private List<string> _indices = [];
    private Dictionary<string, string> _definitions = [];

    public async Task CaptureAsync()
    {
        _settings = await lab.GetAsync(SettingsPath);
        _indices = await IndicesAsync();
        _definitions = await ReadDefinitionsAsync();
    }

    /// <param name="keepsStreams">True to keep data streams, and the index templates of the same names.</param>
    /// <exception cref="GuaranteeViolatedException">The initial content cannot be restored.</exception>
    public async Task ResetAsync(bool keepsStreams)
    {
        await ResetSettingsAsync();
        var streams = await DeleteIndicesAsync(keepsStreams);
        await ResetDefinitionsAsync([.. streams.Select(stream => $"/_index_template/{stream}")]);
        await DeleteSnapshotsAsync();
        await lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        await lab.MustAsync("Snapshot");

        var missing = _indices.Except(await IndicesAsync()).ToList();
        Require(missing is [], $"the last day deleted {string.Join(", ", missing)}");
    }

    private async Task ResetSettingsAsync()
    {
        var current = await lab.GetAsync(SettingsPath);
        var change = _settings.DeepClone();
        foreach (var (scope, settings) in current.AsObject())
        {
            foreach (var (name, _) in settings!.AsObject()) change[scope]!.AsObject().TryAdd(name, null);
        }

        if (!JsonNode.DeepEquals(current, _settings)) await lab.SendAsync("PUT", SettingsPath, change.ToJsonString());
        if (!lab.IsReal || !_indices.Contains(".security-7")) return;

        await lab.SendAsync("PUT", "/_security/settings", """{"security":{"index.auto_expand_replicas":"0-1"}}""");
    }

    private async Task<List<string>> IndicesAsync()
    {
        var listed = await lab.GetAsync("/_cat/indices?format=json&h=index&expand_wildcards=all");
        return [.. listed.AsArray().Select(row => $"{row!["index"]}")];
    }

    /// <returns>The data streams that were kept.</returns>
    private async Task<List<string>> DeleteIndicesAsync(bool keepsStreams)
    {
        var streams = (await lab.GetAsync("/_resolve/index/*?expand_wildcards=all"))["data_streams"]!.AsArray();
        if (!keepsStreams)
        {
            Require(
                !lab.IsReal || streams.Count == 0, "the last day made a data stream, which test nodes cannot delete");
            foreach (var stream in streams) await lab.SendAsync("DELETE", $"/_data_stream/{stream!["name"]}");
            streams.Clear();
        }

        var backing = streams.SelectMany(stream => stream!["backing_indices"]!.AsArray()).Select(index => $"{index}");
        var kept = _indices.Except([Lab.Books]).Concat(backing);
        foreach (var index in (await IndicesAsync()).Except(kept)) await lab.SendAsync("DELETE", $"/{index}");
        return [.. streams.Select(stream => $"{stream!["name"]}")];
    }

    /// <returns>Each definition by its API path, without the fields that Elasticsearch updates automatically.</returns>
    private async Task<Dictionary<string, string>> ReadDefinitionsAsync()
    {
        var jsonByPath = new Dictionary<string, string>();
        foreach (var kind in DefinitionApis)
        {
            var answer = (await lab.GetAsync($"/{kind}")).AsObject();
            var isList = kind.EndsWith("_template", StringComparison.Ordinal);
            var definitions = isList ? answer.Single().Value!.AsArray().Select(ByName) : answer;
            foreach (var (name, definition) in definitions)
                jsonByPath[$"/{kind}/{name}"] = (definition!["policy"] ?? definition).ToJsonString();
        }
        return jsonByPath;

        static KeyValuePair<string, JsonNode?> ByName(JsonNode? template) => new($"{template!["name"]}", template);
    }

    private async Task ResetDefinitionsAsync(string[] kept)
    {
        var current = await ReadDefinitionsAsync();
        foreach (var path in current.Keys.Except(_definitions.Keys).Except(kept)) await lab.SendAsync("DELETE", path);
        foreach (var (path, definition) in _definitions)
        {
            // The Snapshot command recreates Quorum's own SLM policy.
            var isRecreated = path.StartsWith("/_slm/", StringComparison.Ordinal);
            Require(isRecreated || current.GetValueOrDefault(path) == definition, $"the last day changed {path}");
        }
    }

    private async Task DeleteSnapshotsAsync()
    {
        var repositories = await lab.GetAsync("/_snapshot");
        foreach (var (name, _) in repositories.AsObject()) await lab.SendAsync("DELETE", $"/_snapshot/{name}");
        Lab.EmptyFolder(lab.Settings.LocalSnapshotFolder);
    }
}
