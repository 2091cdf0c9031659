using System.Text.Json.Nodes;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>
/// Extracts the PUT request body from a file. The file may also contain a pasted GET response, or one entry of such a response.
/// </summary>
internal static class PastedBody
{
    private static readonly string[] LegacyTemplateFields = ["order", "settings", "mappings", "aliases"];
    private static readonly string[] OpenSearchRoleFields = ["cluster_permissions", "index_permissions"];
    private static readonly string[] RoleArrayFields = ["cluster", "indices", "applications", "run_as", .. OpenSearchRoleFields];

    /// <returns>Null when the file is refused.</returns>
    public static JsonObject? Read(Kind kind, JsonObject root, SourceFile file)
    {
        var entries = Entries(kind, root);
        if (entries is not [JsonObject entry])
        {
            var format = kind == Kind.Role ? "a roles.yml or a GET response" : "a GET response";
            file.Refuse(
                root,
                $"this file is {format} with {entries.Count} definitions instead of one",
                FolderListing.SeparateFilesRemedy(kind));
            return null;
        }

        // The PUT request for a lifecycle policy keeps the outer "policy" field.
        var wrapper = kind == Kind.Ilm ? null : kind.WrapperField;
        var body = wrapper is not null && entry[wrapper] is JsonObject inner ? inner : entry;

        if (kind == Kind.Ilm && body.ContainsKey("modified_date"))
        {
            body.Remove("version");
            body.Remove("in_use_by");
        }

        if (kind == Kind.Script && body.Remove("found")) body.Remove("_id");

        foreach (var generatedField in Kind.ServerGeneratedFields) body.Remove(generatedField);
        if (kind == Kind.Role && RoleFormatProblem(body) is { } problem)
        {
            file.Refuse(body, problem.What, problem.Remedy);
            return null;
        }

        return RefuseLegacy(kind, body, file) ? null : body;
    }

    /// <returns>True if the body is a legacy template, for <c>PUT _template</c>.</returns>
    public static bool RefuseLegacy(Kind kind, JsonObject body, SourceFile file)
    {
        if (kind != Kind.Template || body.ContainsKey("template")) return false;
        if (!LegacyTemplateFields.Any(body.ContainsKey)) return false;

        file.Refuse(
            body,
            "this is a legacy template, for PUT _template, which Quorum does not support",
            "rename order to priority, and move settings, mappings and aliases below \"template\"; "
            + "note that index templates, unlike legacy templates, are not merged when several match an index");
        return true;
    }

    private static Problem? RoleFormatProblem(JsonObject role)
    {
        if (role["elasticsearch"] is JsonObject || role["kibana"] is JsonArray)
            return new(
                "this role is in Kibana's format, but Quorum needs Elasticsearch's format",
                "send GET /_security/role/NAME to the Elasticsearch cluster that has the role, and paste the response into this file");
        if (!OpenSearchRoleFields.Any(role.ContainsKey)) return null;

        return new(
            "this role is in OpenSearch's format",
            "rewrite it in Elasticsearch's format, with Elasticsearch's privileges under \"cluster\" and \"indices\"");
    }

    private static List<JsonNode?> Entries(Kind kind, JsonObject root)
    {
        if (root.Count == 1 && root[$"{kind.WrapperField}s"] is JsonArray list && list.All(item => item is JsonObject))
            return [.. list];

        var isKeyedByName = root.Count > 0 && root.All(pair => IsNamedDefinition(kind, pair.Key, pair.Value));
        return isKeyedByName ? [.. root.Select(pair => pair.Value)] : [root];
    }

    /// <summary>
    /// Returns whether a JSON property holds an entire definition, as in the GET response <c>{"my-pipeline": {"processors": []}}</c>.
    /// </summary>
    private static bool IsNamedDefinition(Kind kind, string name, JsonNode? value)
    {
        if (value is not JsonObject map) return false;

        if (kind == Kind.Role)
            return name is not ("metadata" or "global") && RoleArrayFields.Any(list => map[list] is JsonArray);
        if (kind == Kind.Pipeline) return map["processors"] is JsonArray;
        if (kind == Kind.Index) return name is not ("settings" or "mappings") && (map["mappings"] ?? map["settings"]) is JsonObject;
        if (kind == Kind.Template) return map["index_patterns"] is JsonArray;
        return map["policy"] is JsonObject;
    }
}
