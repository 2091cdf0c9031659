using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Known;

namespace Quorum.Features.Declarations.Checks;

/// <summary>
/// Validates a stored script's fields. For a search template, it also checks the Mustache syntax, because Elasticsearch would report a
/// syntax error only when the template is used.
/// </summary>
internal sealed class ScriptReview(SourceFile file, FieldCheck fields)
{
    public const string Fields = "script{}!";

    // Mustache would not recognize its special characters if they were escaped in the JSON.
    private static readonly JsonSerializerOptions UnescapedJson = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public void Check(JsonNode script)
    {
        // Elasticsearch stores a search template as a string. Convert the file's template too, so that Plan can compare it with the stored
        // template.
        if (script["source"] is JsonObject template) script["source"] = template.ToJsonString(UnescapedJson);
        if (!fields.Check(script, "script", "lang:text! source:text! options{} params{}")) return;

        if (script["options"] is { } options) fields.Check(options, "options", "content_type:text");
        if (script.AsObject().Remove("params"))
            file.Warn(script, "Elasticsearch does not store params", "send them with each request");
        if ($"{script["lang"]}" is not ("painless" or "mustache" or "expression"))
            file.Warn(
                script["lang"]!, "this script language requires a plugin", "set lang to painless, or to mustache for a search template");
        if ($"{script["lang"]}" == "mustache") CheckTemplate(script);
    }

    private void CheckTemplate(JsonNode script)
    {
        var template = SearchTemplateText.ToJson($"{script["source"]}");
        var source = file.InPlaceOf(script["source"]!, template);
        script["source"] = source;
        if (MustacheSyntax.Check(template) is not { } syntaxError) return;

        var earlierTagCount = template.AsSpan(0, syntaxError.Offset).Count(syntaxError.Tag);
        file.RefuseSubstring(
            source,
            syntaxError.Tag,
            earlierTagCount,
            $"{syntaxError.Problem}, so each search with this template would fail",
            $"{syntaxError.Remedy}");
    }
}
