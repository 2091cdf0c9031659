using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part reads synonym sets and stored scripts. Unlike other definitions, neither has a GET that returns them all.
internal sealed partial class ElasticsearchClient
{
    /// <summary>The paging limit of the synonyms API. Elasticsearch rejects a request for sets or rules beyond this position.</summary>
    internal const int SynonymPagingLimit = 10_000;

    /// <returns>The names of the synonym sets, or null before Elasticsearch 8.10. Empty synonym sets may be missing.</returns>
    internal async Task<IReadOnlyList<string>?> SynonymSetNamesAsync(CancellationToken cancellation)
    {
        var response = await DefinitionsAsync($"/_synonyms?size={SynonymPagingLimit}", cancellation);
        if (response is null) return null;

        var sets = response["results"] as JsonArray ?? [];
        return [.. sets.Select(set => $"{set!["synonyms_set"]}")];
    }

    /// <summary>
    /// Returns a synonym set in the format of a PUT body. A <c>count</c> field is added if the set has too many rules to read.
    /// </summary>
    /// <returns>Empty when there is no such set; null before Elasticsearch 8.10.</returns>
    internal async Task<JsonObject?> SynonymSetAsync(string name, CancellationToken cancellation)
    {
        var response = await DefinitionsAsync($"/_synonyms/{Escape(name)}?size={SynonymPagingLimit}", cancellation);
        if (response?["synonyms_set"] is not JsonArray rules) return response;

        var body = new JsonObject { ["synonyms_set"] = rules.DeepClone() };
        var count = (long?)response["count"];
        if (count > rules.Count) body["count"] = count;
        return body;
    }

    /// <summary>
    /// Reloads the search analyzers of the indices and clears their request caches, so that searches use the new synonyms.
    /// </summary>
    internal async Task ReloadSynonymsAsync(IEnumerable<string> indices, CancellationToken cancellation)
    {
        foreach (var batch in InBatches(indices).Select(Escape))
        {
            await ChangeAsync(HttpMethod.Post, $"/{batch}/_reload_search_analyzers", body: null, cancellation);
            await ChangeAsync(HttpMethod.Post, $"/{batch}/_cache/clear?request=true", body: null, cancellation);
        }
    }

    /// <summary>Returns all stored scripts and search templates by name, each in the format of a PUT body.</summary>
    internal async Task<JsonObject> StoredScriptsAsync(CancellationToken cancellation)
    {
        var state = await GetAsync<JsonObject>("/_cluster/state/metadata?filter_path=metadata.stored_scripts", cancellation);

        var bodies = new JsonObject();
        foreach (var (name, script) in state["metadata"]?["stored_scripts"] as JsonObject ?? [])
            bodies[name] = new JsonObject { ["script"] = script!.DeepClone() };
        return bodies;
    }
}
