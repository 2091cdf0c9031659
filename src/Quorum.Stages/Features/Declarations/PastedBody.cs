using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Indices;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>
/// Extracts the PUT request body from a file. The file may also contain a pasted GET response, or one entry of such a response.
/// </summary>
internal static class PastedBody
{
    private const string MoveIndexRemedy = "move the file to cluster/indices/";

    private static readonly string[] LegacyTemplateFields = ["order", "settings", "mappings", "aliases"];
    private static readonly string[] OpenSearchRoleFields = ["cluster_permissions", "index_permissions"];
    private static readonly string[] RoleArrayFields = ["cluster", "indices", "applications", "run_as", .. OpenSearchRoleFields];

    /// <returns>Null when the file is refused.</returns>
    public static JsonObject? Read(Id id, JsonObject root, SourceFile file)
    {
        var kind = id.Kind;
        if (kind != Kind.Index && file.Request is (var requestLine, [not '_', ..]))
        {
            file.RefuseLine(requestLine, "this request is for an index", MoveIndexRemedy);
            return null;
        }

        var entries = Entries(kind, root);
        if (entries is not [(var pastedName, JsonObject entry)])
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

        if (kind == Kind.Script && body.Remove("found") && body.Remove("_id", out var scriptId)) pastedName = $"{scriptId}";

        foreach (var generatedField in Kind.ServerGeneratedFields) body.Remove(generatedField);
        if (kind == Kind.Role && RoleFormatProblem(body) is { } problem)
        {
            file.Refuse(body, problem.What, problem.Remedy);
            return null;
        }

        if (RefuseLegacy(kind, body, file)) return null;

        if (file.Request is var (line, path) && NameProblem(id, NameIn(path, kind)) is { } inRequest)
            file.RefuseLine(line, inRequest.What, inRequest.Remedy);
        else if (NameProblem(id, pastedName) is { } inResponse)
            file.Refuse(entry, inResponse.What, inResponse.Remedy);
        return body;
    }

    /// <returns>True if the body is not an index template, but one for <c>PUT _template</c> or the definition of an index.</returns>
    public static bool RefuseLegacy(Kind kind, JsonObject body, SourceFile file)
    {
        if (kind != Kind.Template || body.ContainsKey("template")) return false;
        if (!LegacyTemplateFields.Any(body.ContainsKey)) return false;

        if (!body.ContainsKey("index_patterns") && !body.ContainsKey("order"))
        {
            file.Refuse(
                body,
                "this is the definition of an index, because it has no index_patterns",
                $"{MoveIndexRemedy}; for a template, add index_patterns, and move the other fields below \"template\"");
            return true;
        }

        file.Refuse(
            body,
            "this is a legacy template, for PUT _template, which Quorum does not support",
            "rename order to priority, and move settings, mappings and aliases below \"template\"; "
            + "note that index templates, unlike legacy templates, are not merged when several match an index");
        return true;
    }

    /// <returns>Null if the path names no single definition of this kind.</returns>
    private static string? NameIn(string path, Kind kind)
    {
        var isOfThisKind = $"/{path}".StartsWith($"{kind.Api}/", StringComparison.Ordinal);
        return isOfThisKind && !path.AsSpan().ContainsAny('*', ',') ? path[kind.Api.Length..].Split('/')[0] : null;
    }

    private static Problem? NameProblem(Id id, string? pasted)
    {
        if (string.IsNullOrEmpty(pasted) || pasted == id.Name) return null;
        if (id.Kind == Kind.Index && IndexRecord.IsVersionOf(id.Name, pasted)) return null;

        // Kibana's own format has the role below this key.
        if (id.Kind == Kind.Role && pasted == "elasticsearch") return null;

        return new(
            $"the pasted {id.Kind.Noun} is named {pasted}, but it would get the name {id.Name} from its file",
            $"name the file after {pasted}, or write {id.Name} in its place");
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

    private static List<(string? Name, JsonNode? Value)> Entries(Kind kind, JsonObject root)
    {
        if (root.Count == 1 && root[$"{kind.WrapperField}s"] is JsonArray list && list.All(item => item is JsonObject))
            return [.. list.Select(item => (item!["name"]?.ToString(), (JsonNode?)item))];

        var isKeyedByName = root.Count > 0 && root.All(pair => IsNamedDefinition(kind, pair.Key, pair.Value));
        return isKeyedByName ? [.. root.Select(pair => ((string?)pair.Key, pair.Value))] : [(null, root)];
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
        if (kind == Kind.Template)
            return map["index_patterns"] is JsonArray || (name is not ("template" or "_meta") && map["mappings"] is JsonObject);
        return map["policy"] is JsonObject;
    }
}
