using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Known;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Simulated nodes validate and store synonym sets, but searches do not use them. The sets are stored in the cluster state, whereas a real
// node uses a system index.
internal sealed partial class Rest
{
    private const int MaxSynonyms = 10_000, DefaultSynonymPageSize = 10;

    private static readonly ElasticsearchVersion FirstWithSynonyms = new(8, 10, 0);

    private Route[] SynonymRoutes =>
    [
        new("GET", "/_synonyms", "cluster:admin/synonyms_sets/get", FromState(ListSynonymSets), "from size"),
        new("GET", "/_synonyms/{name}", "cluster:admin/synonyms/get", FromState(ShowSynonymSet), "from size"),
        new("PUT", "/_synonyms/{name}", "cluster:admin/synonyms/put", PutSynonymSetAsync),
        new("DELETE", "/_synonyms/{name}", "cluster:admin/synonyms/delete", Change(DeleteSynonymSet)),
        new("GET|POST", "/{index}/_reload_search_analyzers", "indices:admin/reload_analyzers", FromState(ReloadAnalyzers))
        {
            NeedsOpen = true,
        },
        new("POST", "/{index}/_cache/clear", "indices:admin/cache/clear", Here(call => OnCopies(call, _ => { })), "request")
        {
            NeedsOpen = true,
        },
    ];

    private object ReloadAnalyzers(RestCall call, ClusterState state)
    {
        var copies = Copies(state, call).Where(copy => model.CanRead(call.Node, copy)).ToList();
        var details = copies.GroupBy(copy => copy.Group.Index.Name, copy => copy.Node!.Id).Select(nodes => new
        {
            index = nodes.Key,
            reloaded_analyzers = Array.Empty<string>(),
            reloaded_node_ids = nodes.Distinct().ToList(),
        });
        return new { _shards = new { total = copies.Count, successful = copies.Count, failed = 0 }, reload_details = details.ToList() };
    }

    private static object ListSynonymSets(RestCall call, ClusterState state)
    {
        var sets = SynonymSets(call, state)
            .OrderBy(set => set.Key, StringComparer.Ordinal)
            .Select(set => new { synonyms_set = set.Key, count = set.Value.AsArray().Count })
            .Where(set => set.count > 0)
            .ToList();
        return new { count = sets.Count, results = sets.Take(SynonymPage(call)) };
    }

    private static object ShowSynonymSet(RestCall call, ClusterState state)
    {
        var page = SynonymPage(call);
        var rules = NamedSynonymSet(call, state);
        return new { count = rules.Count, synonyms_set = rules.Take(page) };
    }

    private Task<RestReply> PutSynonymSetAsync(RestCall call)
    {
        var isNew = false;
        var reloadDetails = new { _shards = new { total = 0, successful = 0, failed = 0 }, reload_details = Array.Empty<object>() };
        return UpdateAsync(call, StoreSynonymSet, _ =>
            RestReply.Of(new { result = isNew ? "created" : "updated", reload_analyzers_details = reloadDetails }, isNew ? 201 : 200));

        UpdateOutcome StoreSynonymSet(ClusterState state)
        {
            isNew = !SynonymSets(call, state).ContainsKey(call["name"]!);
            return model.PutDefinition(call.Node, Definitions.Synonyms + call["name"], ReadSynonymRules(call).ToJsonString());
        }
    }

    private JsonArray ReadSynonymRules(RestCall call)
    {
        var body = DefinitionReader.RequireObject(call.Json(), "synonyms_set", "", required: "synonyms_set");
        var requestRules = body["synonyms_set"] as JsonArray ?? throw RestError.NotModelled(call, "a rule outside a list");
        if (requestRules.Count > MaxSynonyms) throw RestError.Argument($"A synonym set cannot have more than {MaxSynonyms} rules");

        var rules = new SortedDictionary<string, JsonNode>(StringComparer.Ordinal);
        foreach (var (position, each) in requestRules.Index())
        {
            var rule = DefinitionReader.RequireObject(each, "synonym_rule", "id", required: "synonyms");
            var text = $"{rule["synonyms"]}";
            if (!SynonymRules.IsValid(text)) throw RestError.Invalid($"Incorrect syntax for [synonyms]: [{text}]");

            var id = rule["id"]?.ToString() ?? Identifiers.Base64Url((ulong)model.Revision, (ulong)position);
            rules[id] = new JsonObject { ["id"] = id, ["synonyms"] = text };
        }

        return [.. rules.Values];
    }

    private UpdateOutcome DeleteSynonymSet(RestCall call, ClusterState state)
    {
        _ = NamedSynonymSet(call, state);
        Definitions.RequireUnused(state, Definitions.Synonyms, call["name"]!);
        return model.PutDefinition(call.Node, Definitions.Synonyms + call["name"], null);
    }

    private static JsonArray NamedSynonymSet(RestCall call, ClusterState state) =>
        SynonymSets(call, state).GetValueOrDefault(call["name"]!)?.AsArray()
        ?? throw RestError.Missing($"synonyms set [{call["name"]}] not found");

    private static Dictionary<string, JsonNode> SynonymSets(RestCall call, ClusterState state) => call.Node.Version >= FirstWithSynonyms
        ? Definitions.Of(state, Definitions.Synonyms)
        : throw RestError.Argument($"no handler found for uri [{call.Path}] and method [{call.Method}]");

    private static Range SynonymPage(RestCall call)
    {
        var from = Number("from", 0);
        var end = from + Number("size", DefaultSynonymPageSize);
        return end <= MaxSynonyms ? from..end : throw RestError.Invalid($"[from] + [size] must be less than or equal to {MaxSynonyms}");

        int Number(string name, int defaultValue) => ushort.TryParse(call.Query(name) ?? $"{defaultValue}", out var number)
            ? number
            : throw RestError.Invalid($"[{name}] must be between 0 and {MaxSynonyms}");
    }
}
