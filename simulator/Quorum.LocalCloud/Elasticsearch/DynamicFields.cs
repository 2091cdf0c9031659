using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Elasticsearch.Security;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Chooses the mapping of a field that a document brings, by the index's dynamic templates or else by the field's value.</summary>
internal static partial class DynamicFields
{
    private const string Text = """{"type":"text","fields":{"keyword":{"type":"keyword","ignore_above":256}}}""";

    /// <returns>Null if the field stays unmapped.</returns>
    public static JsonObject? MappingFor(JsonObject mappings, string path, JsonNode value)
    {
        var detected = value.GetValueKind() switch
        {
            JsonValueKind.Object => "object",
            JsonValueKind.True or JsonValueKind.False => "boolean",
            JsonValueKind.Number => long.TryParse($"{value}", out _) ? "long" : "double",
            _ => $"{mappings["date_detection"]}" != "false" && DatePattern.IsMatch($"{value}") ? "date" : "string",
        };
        var type = detected switch { "string" => "text", "double" => "float", _ => detected };
        var name = path.Split('.')[^1];
        var template = (mappings["dynamic_templates"] as JsonArray ?? [])
            .SelectMany(named => named as JsonObject ?? [])
            .Select(named => named.Value)
            .OfType<JsonObject>()
            .FirstOrDefault(Applies);
        if (template is null) return type == "text" ? Mappings.Parse(Text) : new() { ["type"] = type };
        if (template["mapping"] is not JsonObject given) return null;

        var json = given.ToJsonString().Replace("{dynamic_type}", type).Replace("{name}", JsonEncodedText.Encode(name).Value);
        var field = Mappings.Parse(json);
        field.TryAdd("type", type);
        return field;

        bool Applies(JsonObject rule) =>
            Passes(rule, "match_mapping_type", "unmatch_mapping_type", detected)
            && Passes(rule, "match", "unmatch", name)
            && Passes(rule, "path_match", "path_unmatch", path);
    }

    private static bool Passes(JsonObject rule, string including, string excluding, string text)
    {
        return (rule[including] is null || Matches(rule[including])) && !Matches(rule[excluding]);

        bool Matches(JsonNode? patterns) => Definitions.AsStrings(patterns).Any(pattern => Privileges.Matches(pattern, text));
    }

    [GeneratedRegex(@"\A\d{4}-\d\d-\d\d(T[0-9:.+Z-]+)?\z")]
    private static partial Regex DatePattern { get; }
}
