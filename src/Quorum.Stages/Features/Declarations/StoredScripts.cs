using System.Text.Json.Nodes;

namespace Quorum.Features.Declarations;

/// <summary>Finds the stored scripts that a pipeline runs, as a processor or as a processor's condition.</summary>
internal static class StoredScripts
{
    public static List<(Id Script, JsonObject Call)> CallsIn(JsonNode pipeline) =>
    [
        .. from leaf in JsonTree.Leaves(pipeline)
           where leaf.Value is JsonValue && leaf.Path.Split('.') is [.., "script" or "if", "id"]
           select (new Id(Kind.Script, $"{leaf.Value}"), leaf.Value!.Parent!.AsObject()),
    ];

    /// <summary>Inlines stored scripts into a copy of the pipeline, so that it can be validated before the scripts are stored.</summary>
    public static JsonNode Inlined(Definition pipeline, IEnumerable<Definition> scripts)
    {
        var body = pipeline.Body.DeepClone();
        foreach (var (id, call) in CallsIn(body))
        {
            var script = scripts.FirstOrDefault(each => each.Id == id)?.Body["script"];
            if (script is null) continue;

            call.Remove("id");
            call["lang"] = $"{script["lang"]}";
            call["source"] = $"{script["source"]}";
        }

        return body;
    }
}
