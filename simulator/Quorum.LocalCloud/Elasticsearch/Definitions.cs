using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Known;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>The templates, lifecycle policies and ingest pipelines in a cluster's state.</summary>
internal static class Definitions
{
    public const string Template = "/_index_template/", Component = "/_component_template/";
    public const string Ilm = "/_ilm/policy/", Pipeline = "/_ingest/pipeline/";
    public const string Synonyms = "/_synonyms/", Script = "/_scripts/";

    /// <summary>Returns the stored and built-in definitions. As in Elasticsearch, a deleted built-in definition reappears.</summary>
    public static Dictionary<string, JsonNode> Of(ClusterState state, string apiPath)
    {
        var all = state.Master?.Version is { } version ? BuiltIns.Of(apiPath[..^1], new(version.Major, version.Minor)) : [];
        if (apiPath == Ilm)
            foreach (var policy in all.Values) (policy["version"], policy["modified_date"]) = (1, "1970-01-01T00:00:00.000Z");
        foreach (var (path, json) in state.Definitions.Where(each => each.Key.StartsWith(apiPath, StringComparison.Ordinal)))
            all[path[apiPath.Length..]] = JsonNode.Parse(json)!;
        return all;
    }

    public static string[] AsStrings(JsonNode? node) =>
        node is JsonArray list ? [.. list.Select(item => $"{item}")] : node is null ? [] : [$"{node}"];

    public static long Priority(JsonNode template) => long.TryParse($"{template["priority"] ?? 0}", out var priority) && priority >= 0
        ? priority
        : throw RestError.Invalid("index template priority must be >= 0");

    /// <summary>Returns the matching index template with the highest priority. The value is null if no template matches.</summary>
    public static KeyValuePair<string, JsonNode> TemplateFor(ClusterState state, string index) => Of(state, Template)
        .Where(each => AsStrings(each.Value["index_patterns"])
            .Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, index, false)))
        .OrderByDescending(each => Priority(each.Value))
        .FirstOrDefault();

    /// <summary>Returns the settings that a new index gets from its template.</summary>
    public static Dictionary<string, string> SettingsFor(ClusterState state, string index) =>
        TemplateFor(state, index).Value is { } template ? SettingsOf(state, template) : [];

    public static Dictionary<string, string> SettingsOf(ClusterState state, JsonNode template)
    {
        var (settings, components) = (new Dictionary<string, string>(StringComparer.Ordinal), Of(state, Component));
        var parts = AsStrings(template["composed_of"]).Select(name => components.GetValueOrDefault(name)).Append(template);
        foreach (var (key, value) in parts.SelectMany(part => RestCall.Flatten(part?["template"]?["settings"], keepsLists: true)))
            settings[key] = value!;
        return settings;
    }

    public static void RequireUnused(ClusterState state, string apiPath, string name)
    {
        var dependents = string.Join(", ", apiPath switch
        {
            Component => Of(state, Template).Where(each => RequiredComponents(each.Value).Contains(name)).Select(each => each.Key),
            Ilm => IndicesWith("index.lifecycle.name"),
            Pipeline => IndicesWith("index.default_pipeline").Union(IndicesWith("index.final_pipeline")),
            Synonyms => state.Indices.Where(index => index.Settings.Any(UsesSynonymSet)).Select(index => index.Name),
            _ => state.Indices.Select(Rest.StreamOf).OfType<string>().Distinct().Where(stream => TemplateFor(state, stream).Key == name),
        });
        if (dependents.Length > 0) throw RestError.Argument($"[{name}] cannot be removed as it is still in use by [{dependents}]");

        bool UsesSynonymSet(KeyValuePair<string, string> setting) =>
            setting.Key.EndsWith(".synonyms_set", StringComparison.Ordinal) && setting.Value == name;

        IEnumerable<string> IndicesWith(string setting) =>
            state.Indices.Where(index => index.Settings.GetValueOrDefault(setting) == name).Select(index => index.Name);
    }

    public static IEnumerable<string> RequiredComponents(JsonNode template) =>
        AsStrings(template["composed_of"]).Except(AsStrings(template["ignore_missing_component_templates"]));
}
