using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Known;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>
/// Finds definitions that a move does not copy but the indices or their clients need, such as scripts and synonym sets. They must be
/// declared in <c>cluster/</c>.
/// </summary>
internal sealed class MissingDefinitions(ElasticsearchClient client, ArtifactStore artifacts, CancellationToken cancellation)
{
    private const string Folder = $"move-in/{ClusterFolder.Name}";

    private readonly HashSet<Id> _exportedIds = [];

    public List<string> Warnings { get; } = [];

    /// <summary>The indices whose synonym set is missing. Such an index would start, but silently return fewer results.</summary>
    public List<Obstacle> Obstacles { get; } = [];

    /// <summary>The indices whose ingest pipeline is missing. Such an index would reject every write after the last round.</summary>
    public List<Obstacle> LastRoundObstacles { get; } = [];

    /// <summary>
    /// Writes a file for each of the old cluster's scripts and synonym sets that is missing or different on this cluster.
    /// </summary>
    public async Task CompareAsync(OldCluster old)
    {
        Definition[] missing = [.. await MissingScriptsAsync(old), .. await MissingSynonymSetsAsync(old)];
        foreach (var definition in missing.Where(CanBeExported))
        {
            var id = definition.Id;
            artifacts.WriteText($"{Folder}/{id.Kind.Folder}/{id.Name}.json", $"{definition.Body.ToJsonString(JsonFormats.Readable)}\n");
            _exportedIds.Add(id);
        }

        await CompareSettingsAsync(old);
        foreach (var ids in missing.Select(definition => definition.Id).GroupBy(id => (id.Kind, Fix: FixFor(id))))
        {
            var names = Words.List(ids.Select(id => id.Name));
            Warnings.Add($"{ids.Key.Kind.Noun}s that are missing or different here: {names}; {ids.Key.Fix}");
        }
    }

    /// <summary>Checks that the definitions referenced by the index settings exist on this cluster.</summary>
    public async Task CheckAsync(IEnumerable<IndexSettings> indices)
    {
        foreach (var dependents in await new IndexDependencies(client, cancellation).FindMissingAsync(indices))
        {
            var id = dependents.Key;
            var what = $"this cluster lacks the {id}";
            var obstacles = dependents.Distinct().Select(index => new Obstacle(index, what, $"{FixFor(id)}, then run {Advice.Deploy}"));
            if (id.Kind == Kind.Synonyms)
                Obstacles.AddRange(obstacles);
            else if (id.Kind == Kind.Pipeline)
                LastRoundObstacles.AddRange(obstacles);
            else
                Warnings.Add($"{what} used by {Words.ShortList(dependents)}; {FixFor(id)}");
        }
    }

    /// <summary>Warns of cluster settings that differ. Only their names are shown, because a value may be a URL with a password.</summary>
    private async Task CompareSettingsAsync(OldCluster old)
    {
        var oldSettings = await old.QueryAsync(ExplicitSettingsAsync);
        var newSettings = oldSettings.Count == 0 ? [] : await ExplicitSettingsAsync(client);
        var notCopied = oldSettings.Except(newSettings)
            .Select(setting => setting.Key)
            .Where(name => !RestoreRecord.IsAllocationSetting(name))
            .ToList();
        if (notCopied is []) return;

        var names = Words.List(notCopied.Order(StringComparer.Ordinal));
        Warnings.Add($"cluster settings that are missing or different here: {names}; declare those you need in cluster/settings.yml");
    }

    /// <summary>Reads the explicit cluster settings. A transient setting overrides a persistent setting.</summary>
    private async Task<Dictionary<string, string>> ExplicitSettingsAsync(ElasticsearchClient cluster)
    {
        try
        {
            var response = await cluster.ExplicitSettingsAsync(cancellation);
            var all = ((string[])["transient", "persistent"]).SelectMany(kind => response[kind] as JsonObject ?? []);
            return all.DistinctBy(setting => setting.Key).ToDictionary(setting => setting.Key, setting => $"{setting.Value}");
        }
        catch (ElasticsearchException e) when (e.Status is HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized)
        {
            Warnings.Add("cluster settings were not compared between the two clusters; "
                + "your login for the old cluster needs the cluster privilege monitor");
            return [];
        }
    }

    private async Task<IEnumerable<Definition>> MissingScriptsAsync(OldCluster old)
    {
        var oldScripts = await old.QueryAsync(oldClient => oldClient.StoredScriptsAsync(cancellation));
        var localScripts = oldScripts.Count == 0 ? [] : await client.StoredScriptsAsync(cancellation);
        return Kind.Script.Read(oldScripts).Where(script => SourceOf(script.Body) != SourceOf(localScripts[script.Id.Name]));

        static string? SourceOf(JsonNode? body) => body?["script"]?["source"]?.ToString();
    }

    private async Task<List<Definition>> MissingSynonymSetsAsync(OldCluster old)
    {
        var missing = new List<Definition>();
        foreach (var name in await old.QueryAsync(SynonymSetNamesAsync))
        {
            if (await old.QueryAsync(oldClient => oldClient.SynonymSetAsync(name, cancellation)) is not { Count: > 0 } oldSet)
                continue;

            var localSet = await client.SynonymSetAsync(name, cancellation);
            var isSame = localSet is { Count: > 0 } && !SynonymRules.Differences(localSet, oldSet).Any();
            if (!isSame) missing.Add(new(new(Kind.Synonyms, name), oldSet));
        }

        return missing;
    }

    private async Task<IReadOnlyList<string>> SynonymSetNamesAsync(ElasticsearchClient oldClient)
    {
        try
        {
            return await oldClient.SynonymSetNamesAsync(cancellation) ?? [];
        }
        catch (ElasticsearchException e) when (e.Status is HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized)
        {
            Warnings.Add("synonym sets were not compared between the two clusters; if the old cluster runs Elasticsearch 8.10 or later, "
                + "your login there needs the privilege cluster:admin/synonyms*/get");
            return [];
        }
    }

    private string FixFor(Id id) => _exportedIds.Contains(id)
        ? $"copy artifacts/{Folder}/{id.Kind.Folder} into {ClusterFolder.Name}/"
        : $"add the missing definitions to {ClusterFolder.Name}/{id.Kind.Folder}";

    private static bool CanBeExported(Definition definition)
    {
        const int maxNameLength = 200;
        var name = definition.Id.Name;
        var isFileName = name.Length <= maxNameLength && Uri.EscapeDataString(name) == name;
        return isFileName && !FlatDefinition.Of(definition).SecretPaths.Any();
    }
}
