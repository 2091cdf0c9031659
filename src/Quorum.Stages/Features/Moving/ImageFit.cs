using System.IO.Enumeration;
using System.Net;
using System.Text.Json.Nodes;
using Quorum.Elasticsearch;

namespace Quorum.Features.Moving;

/// <summary>Asks a node whether it has the plugins and word lists of an old index. Nothing is stored.</summary>
internal static class ImageFit
{
    private static readonly string[] SettingsOfMappings =
        ["index.analysis.*", "index.similarity.*", "index.mapping.*.limit", "index.max_*_diff"];

    /// <summary>
    /// The node judges the definition as that of a new index, and refuses forms that an old index may keep. So only these
    /// words count, which say that something is not installed.
    /// </summary>
    private static readonly string[] Missing =
    [
        "unknown*type", "failed to find", "has not been configured", "no handler for type", "does not exist",
        "IOException while reading", "config/",
    ];

    /// <returns>Null when the node misses nothing.</returns>
    public static async Task<Obstacle?> CheckAsync(ElasticsearchClient client, OldIndex index, CancellationToken cancellation)
    {
        try
        {
            await client.SimulateAsync("/_index_template", TemplateOf(index), cancellation);
            return null;
        }
        catch (ElasticsearchException e) when (e.Status is HttpStatusCode.BadRequest or HttpStatusCode.InternalServerError)
        {
            var said = e.Cause ?? e.Reason;
            var isMissing = Missing.Any(words => FileSystemName.MatchesSimpleExpression($"*{words}*", said));
            return isMissing ? new(index.Name, $"the nodes lack something that it needs: {said}", Obstacle.AddToImage) : null;
        }
    }

    private static JsonObject TemplateOf(OldIndex index)
    {
        var settings = index.Definition.Settings
            .Where(setting => SettingsOfMappings.Any(pattern => MoveRequest.Matches(pattern, setting.Key)))
            .Select(setting => KeyValuePair.Create(setting.Key, setting.Value?.DeepClone()));
        return new()
        {
            ["index_patterns"] = new JsonArray("quorum-move-check"),
            ["priority"] = int.MaxValue,
            ["template"] = new JsonObject { ["settings"] = new JsonObject(settings), ["mappings"] = index.Definition.Mappings.DeepClone() },
        };
    }
}
