using System.Net;
using System.Text.Json.Nodes;

namespace Quorum.Elasticsearch;

// This part reads and writes templates, policies, pipelines and the like, in Elasticsearch's own JSON.
public sealed partial class ElasticsearchClient
{
    /// <returns>Empty when there are none; null when this Elasticsearch has no such API.</returns>
    internal async Task<JsonObject?> DefinitionsAsync(string path, CancellationToken cancellation)
    {
        try
        {
            return await GetAsync<JsonObject>(path, cancellation);
        }
        catch (ElasticsearchException e) when (e.Status == HttpStatusCode.NotFound)
        {
            return [];
        }
        catch (ElasticsearchException e) when (MeansNoSuchApi(e))
        {
            return null;
        }
    }

    // Elasticsearch 7 answers 500 while security is off.
    private static bool MeansNoSuchApi(ElasticsearchException failure) =>
        failure.Status is HttpStatusCode.BadRequest or HttpStatusCode.MethodNotAllowed
        || failure.Reason.Contains("xpack.security.enabled");

    /// <summary>The node that calls go to, or the first one if no member was looked for yet.</summary>
    internal Uri LastMember => Nodes[_transport.Members.Last?.Node ?? 0];

    /// <summary>Returns the settings that somebody set, below <c>persistent</c> and <c>transient</c>.</summary>
    internal Task<JsonObject> GivenSettingsAsync(CancellationToken cancellation) =>
        GetAsync<JsonObject>("/_cluster/settings?flat_settings=true", cancellation);

    /// <summary>Has a template or a pipeline checked as if it were put. Nothing is stored.</summary>
    internal Task SimulateAsync(string api, JsonObject body, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Post, $"{api}/_simulate", body, cancellation);

    /// <param name="body">The definition, or null to delete it.</param>
    /// <returns>A simulated node's warnings about what it only stores and does not act on.</returns>
    internal async Task<IReadOnlyList<string>> DefineAsync(
        string path, JsonObject? body, CancellationToken cancellation)
    {
        const string simulated = "299 Quorum ";
        if (body is null)
        {
            await DeleteAsync(path, cancellation);
            return [];
        }

        var answer = await _transport.SendAsync(new(HttpMethod.Put, path) { Body = Json(body) }, cancellation);
        var said = answer.Warnings.Where(header => header.StartsWith(simulated, StringComparison.Ordinal));
        return [.. said.Select(header => header[simulated.Length..].Trim('"'))];
    }
}
