using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Snapshots;

namespace Quorum.Features.Moving;

/// <summary>Gives the moved indices their aliases, and names what else they need before applications use them.</summary>
internal sealed class Handover(ElasticsearchClient client, MovePlan plan, Action<string> warn, CancellationToken cancellation)
{
    private static readonly (string Setting, string Kind, string Path)[] References =
    [
        ("index.default_pipeline", "pipeline", "/_ingest/pipeline"),
        ("index.final_pipeline", "pipeline", "/_ingest/pipeline"),
        ("index.lifecycle.name", "lifecycle policy", "/_ilm/policy"),
    ];

    /// <summary>Copies the old cluster's aliases. A name that is in use here stays as it is.</summary>
    public async Task AddAliasesAsync()
    {
        if (plan.Old is null)
        {
            if (!plan.TakesSnapshotsAliases) warn("no alias came, because this cluster has its own; add them with POST /_aliases");
            return;
        }

        var added = new List<JsonObject>();
        foreach (var index in plan.Indices)
        {
            foreach (var (alias, options) in plan.Old[index].Aliases)
            {
                if (!plan.Site.Names.Contains(alias)) added.Add(AliasOn(index, alias, options!));
                else if (!plan.Site.Aliases.GetValueOrDefault(alias, []).Contains(index))
                    warn($"{index} came without the alias {alias}, because that name is in use here");
            }
        }

        if (added.Count > 0) await client.AddAliasesAtOnceAsync(added, cancellation);
    }

    public async Task WarnOfNeedsAsync(IReadOnlyList<IndexSettings> indices)
    {
        foreach (var (setting, kind, path) in References)
        {
            var byName = indices.Where(index => index[setting] is not (null or "" or "_none")).ToLookup(index => index[setting]!);
            if (byName.Count == 0) continue;

            var present = await client.DefinitionsAsync(path, cancellation) ?? [];
            foreach (var users in byName.Where(users => !present.ContainsKey(users.Key)))
                warn($"this cluster lacks the {kind} {users.Key} of {NamesOf(users)}; declare it in cluster/");
        }

        var single = indices.Where(index => index["index.number_of_replicas"] == "0").ToList();
        if (single.Count > 0) warn($"{NamesOf(single)} had no replica on the old cluster, and so has none here");
    }

    private static string NamesOf(IEnumerable<IndexSettings> indices) => RestoreSelection.Listed(indices.Select(index => index.Name));

    private static JsonObject AliasOn(string index, string alias, JsonNode options)
    {
        var action = options.DeepClone().AsObject();
        action["index"] = index;
        action["alias"] = alias;
        return action;
    }
}
