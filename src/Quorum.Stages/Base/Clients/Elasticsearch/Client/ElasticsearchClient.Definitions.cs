using System.Net;
using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part reads and writes templates, policies, pipelines and the like, in Elasticsearch's own JSON.
internal sealed partial class ElasticsearchClient
{
    /// <summary>Reads the templates, policies or similar objects at an API path, such as <c>/_ilm/policy</c>.</summary>
    /// <returns>An empty object if there are none, or null if the cluster does not have this API.</returns>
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

    // Elasticsearch 7 responds to security APIs with status 500 if security is disabled.
    private static bool MeansNoSuchApi(ElasticsearchException failure) =>
        failure.Status is HttpStatusCode.BadRequest or HttpStatusCode.MethodNotAllowed
        || failure.Reason.Contains("xpack.security.enabled");

    /// <summary>The node that currently receives calls, or the first node if none has been selected yet.</summary>
    internal Uri CurrentNode => Nodes[_transport.Members.Last?.Node ?? 0];

    /// <summary>Returns the cluster settings that were set explicitly, under <c>persistent</c> and <c>transient</c>.</summary>
    internal Task<JsonObject> ExplicitSettingsAsync(CancellationToken cancellation) =>
        GetAsync<JsonObject>("/_cluster/settings?flat_settings=true", cancellation);

    /// <summary>Validates a template or a pipeline with the simulate API, without storing it.</summary>
    internal Task SimulateAsync(string api, JsonObject body, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Post, $"{api}/_simulate", body, cancellation);

    /// <summary>Stores a definition, such as a template or a policy. A null body deletes the definition.</summary>
    /// <returns>The warnings that simulated nodes send when they store a definition but do not act on it.</returns>
    internal async Task<IReadOnlyList<string>> PutOrDeleteDefinitionAsync(
        string path, JsonObject? body, CancellationToken cancellation)
    {
        const string simulatorWarningPrefix = "299 Quorum ";
        if (body is null)
        {
            await DeleteAsync(path, cancellation);
            return [];
        }

        var response = await _transport.SendAsync(new(HttpMethod.Put, path) { Body = Json(body) }, cancellation);
        var warnings = response.Warnings.Where(header => header.StartsWith(simulatorWarningPrefix, StringComparison.Ordinal));
        return [.. warnings.Select(header => header[simulatorWarningPrefix.Length..].Trim('"'))];
    }
}
