using System.Text.Json.Nodes;

namespace Quorum.Elasticsearch;

// This part reads synonym sets and stored scripts. Unlike other definitions, neither has a GET that returns them all.
public sealed partial class ElasticsearchClient
{
    /// <summary>Elasticsearch refuses a page of sets or rules that ends beyond this.</summary>
    internal const int MostSynonyms = 10_000;

    /// <returns>Null before Elasticsearch 8.10. A set without rules may be left out.</returns>
    internal async Task<IReadOnlyList<string>?> SynonymSetNamesAsync(CancellationToken cancellation)
    {
        var answer = await DefinitionsAsync($"/_synonyms?size={MostSynonyms}", cancellation);
        if (answer is null) return null;

        var sets = answer["results"] as JsonArray ?? [];
        return [.. sets.Select(set => $"{set!["synonyms_set"]}")];
    }

    /// <summary>Returns the body of the set's PUT. It also has <c>count</c> if the set has more rules than one can read.</summary>
    /// <returns>Empty when there is no such set; null before Elasticsearch 8.10.</returns>
    internal async Task<JsonObject?> SynonymSetAsync(string name, CancellationToken cancellation)
    {
        var answer = await DefinitionsAsync($"/_synonyms/{Escape(name)}?size={MostSynonyms}", cancellation);
        if (answer?["synonyms_set"] is not JsonArray rules) return answer;

        var body = new JsonObject { ["synonyms_set"] = rules.DeepClone() };
        var count = (long?)answer["count"];
        if (count > rules.Count) body["count"] = count;
        return body;
    }

    /// <summary>Makes each copy read its synonym sets again, and forget the answers that it gave without them.</summary>
    internal async Task ReloadSynonymsAsync(IEnumerable<string> indices, CancellationToken cancellation)
    {
        foreach (var some in InBatches(indices).Select(Escape))
        {
            await ChangeAsync(HttpMethod.Post, $"/{some}/_reload_search_analyzers", body: null, cancellation);
            await ChangeAsync(HttpMethod.Post, $"/{some}/_cache/clear?request=true", body: null, cancellation);
        }
    }

    /// <summary>Returns the body of each script's PUT, by its name. Search templates are stored scripts.</summary>
    internal async Task<JsonObject> StoredScriptsAsync(CancellationToken cancellation)
    {
        var state = await GetAsync<JsonObject>("/_cluster/state/metadata?filter_path=metadata.stored_scripts", cancellation);

        var bodies = new JsonObject();
        foreach (var (name, script) in state["metadata"]?["stored_scripts"] as JsonObject ?? [])
            bodies[name] = new JsonObject { ["script"] = script!.DeepClone() };
        return bodies;
    }
}
