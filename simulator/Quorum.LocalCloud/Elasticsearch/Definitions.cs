using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>The templates, lifecycle policies and ingest pipelines in a cluster's state.</summary>
internal static class Definitions
{
    public const string Template = "/_index_template/", Component = "/_component_template/";
    public const string Ilm = "/_ilm/policy/", Pipeline = "/_ingest/pipeline/";

    public static Dictionary<string, JsonNode> Of(ClusterState state, string api) => state.Definitions
        .Where(each => each.Key.StartsWith(api, StringComparison.Ordinal))
        .ToDictionary(each => each.Key[api.Length..], each => JsonNode.Parse(each.Value)!);

    public static string[] Names(JsonNode? node) =>
        node is JsonArray list ? [.. list.Select(item => $"{item}")] : node is null ? [] : [$"{node}"];

    public static long Priority(JsonNode template) => long.TryParse($"{template["priority"] ?? 0}", out var priority) && priority >= 0
        ? priority
        : throw RestError.Invalid("index template priority must be >= 0");

    /// <summary>The settings that a new index gets from the template with the highest priority.</summary>
    public static Dictionary<string, string> SettingsFor(RestCall call, ClusterState state, string index)
    {
        var settings = new Dictionary<string, string>(StringComparer.Ordinal);
        var matching = Of(state, Template).Values.Where(each =>
            Names(each["index_patterns"]).Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, index, ignoreCase: false)));
        if (matching.MaxBy(Priority) is not { } template) return settings;
        if (template["data_stream"] is not null) throw RestError.NotModelled(call, "data streams");
        var parts = Names(template["composed_of"]).Select(name => Of(state, Component).GetValueOrDefault(name)).Append(template);
        foreach (var (key, value) in parts.SelectMany(part => RestCall.Flatten(part?["template"]?["settings"]))) settings[key] = value!;
        return settings;
    }

    public static void RequireUnused(ClusterState state, string api, string name)
    {
        var users = string.Join(", ", api switch
        {
            Component => Of(state, Template).Where(each => Required(each.Value).Contains(name)).Select(each => each.Key),
            Ilm => IndicesWith("index.lifecycle.name"),
            Pipeline => IndicesWith("index.default_pipeline").Union(IndicesWith("index.final_pipeline")),
            _ => [],
        });
        if (users.Length > 0) throw RestError.Argument($"[{name}] cannot be removed as it is still in use by [{users}]");

        IEnumerable<string> IndicesWith(string setting) =>
            state.Indices.Where(index => index.Settings.GetValueOrDefault(setting) == name).Select(index => index.Name);
    }

    public static IEnumerable<string> Required(JsonNode template) =>
        Names(template["composed_of"]).Except(Names(template["ignore_missing_component_templates"]));
}
