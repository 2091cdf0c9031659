using System.Collections.Concurrent;
using System.IO.Enumeration;
using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using static Quorum.Features.Snapshots.Choice.RestoreSelection;

namespace Quorum.Operations.Moving;

/// <summary>
/// Checks whether this cluster's nodes support the old cluster's indices, using the simulate index template API. Nothing is stored in the
/// cluster, and responses are cached.
/// </summary>
internal sealed class NodeCompatibility(ElasticsearchClient client, CancellationToken cancellation)
{
    private static readonly string[] SettingsUsedByMappings =
        ["index.analysis.*", "index.similarity.*", "index.mapping.*.limit", "index.max_*_diff"];

    /// <summary>Every node knows the settings that match these patterns, so they are not checked.</summary>
    private static readonly string[] BuiltInSettings =
        ["index.analysis.*", "index.similarity.*", "index.routing.allocation.*.*", "index.number_of_replicas"];

    /// <summary>
    /// The phrases in an error of Elasticsearch's simulate index template API that indicate a missing plugin or file. Other errors are
    /// ignored, because that API is stricter than a restore.
    /// </summary>
    private static readonly string[] MissingFeaturePhrases =
    [
        "unknown*type", "failed to find", "has not been configured", "no handler for type", "does not exist",
        "IOException while reading", "config/",
    ];

    private readonly ConcurrentDictionary<string, Lazy<Task<string?>>> _errorCache = [];

    /// <summary>Checks that this cluster's image has the plugins and files, such as synonym lists, that the index needs.</summary>
    /// <returns>A problem that describes what is missing, or null if nothing is.</returns>
    public async Task<Obstacle?> CheckImageAsync(IndexDescription index)
    {
        var error = await TemplateErrorAsync(TemplateOf(index));
        var isMissing = error is not null
            && MissingFeaturePhrases.Any(phrase => FileSystemName.MatchesSimpleExpression($"*{phrase}*", error));
        return isMissing ? new(index.Name, $"this cluster's nodes lack something that it needs: {error}", Obstacle.AddToImageRemedy) : null;
    }

    /// <summary>Finds the aliases whose filter this cluster's Elasticsearch version cannot parse.</summary>
    public async Task<List<Obstacle>> CheckAliasFiltersAsync(IEnumerable<IndexDescription> indices)
    {
        var filters =
            from index in indices
            from alias in index.Aliases
            where alias.Value?["filter"] is not null
            select new Filter(index, alias.Key, alias.Value!["filter"]!);

        var byIndex = filters.DistinctBy(filter => (filter.Alias, filter.Query.ToJsonString())).GroupBy(filter => filter.Index);
        var obstacles = await Concurrently.SelectAsync(byIndex, CheckFiltersOfAsync, cancellation);
        return [.. obstacles.SelectMany(ofOneIndex => ofOneIndex)];
    }

    /// <summary>Returns the settings that a restore would archive, such as those of Amazon's plugins.</summary>
    public async Task<HashSet<string>> UnknownSettingsAsync(IEnumerable<IndexDescription> indices)
    {
        var unverified = indices.SelectMany(index => index.Definition.Settings)
            .Where(setting => setting.Value is not null)
            .DistinctBy(setting => setting.Key)
            .Where(setting => !DefinitionDiff.IsNeverCopied(setting.Key) && !MatchesAny(BuiltInSettings, setting.Key));

        var unknown = await Concurrently.SelectAsync(unverified, setting => NameIfUnknownAsync(setting.Key, setting.Value!), cancellation);
        return [.. unknown.OfType<string>()];
    }

    private async Task<string?> NameIfUnknownAsync(string name, JsonNode value)
    {
        // The space after "]" in the pattern matters. For a setting that it does not know, Elasticsearch adds a hint: "unknown setting
        // [x] please check ...". For a setting that is only forbidden on new indices, it adds nothing.
        var error = await TemplateErrorAsync(new() { ["settings"] = new JsonObject { [name] = value.DeepClone() } });
        return Matches($"*unknown setting [*{name}] *", error ?? "") ? name : null;
    }

    private async Task<List<Obstacle>> CheckFiltersOfAsync(IGrouping<IndexDescription, Filter> indexFilters)
    {
        // Simulate the index with and without its alias filters. The filters are at fault only if removing them fixes the error.
        if (await TemplateErrorAsync(TemplateOf(indexFilters.Key, [.. indexFilters])) is null) return [];
        if (await TemplateErrorAsync(TemplateOf(indexFilters.Key)) is not null) return [];

        var obstacles = new List<Obstacle>();
        foreach (var filter in indexFilters)
        {
            if (await TemplateErrorAsync(TemplateOf(indexFilters.Key, filter)) is { } error)
                obstacles.Add(new(
                    filter.Alias, $"this cluster rejects the alias's filter: {error}", "change the filter on the old cluster"));
        }

        return obstacles;
    }

    private Task<string?> TemplateErrorAsync(JsonObject template) =>
        _errorCache.GetOrAdd(template.ToJsonString(), _ => new(() => SimulateAsync(template))).Value;

    private async Task<string?> SimulateAsync(JsonObject template)
    {
        var body = new JsonObject
        {
            ["index_patterns"] = new JsonArray("quorum-move-check"),
            ["priority"] = int.MaxValue,
            ["template"] = template,
        };
        try
        {
            await client.SimulateAsync("/_index_template", body, cancellation);
            return null;
        }
        catch (ElasticsearchException e) when (e.Status is HttpStatusCode.BadRequest or HttpStatusCode.InternalServerError)
        {
            return e.Cause ?? e.Reason;
        }
    }

    private static JsonObject TemplateOf(IndexDescription index, params Filter[] filters)
    {
        var settings = index.Definition.Settings
            .Where(setting => MatchesAny(SettingsUsedByMappings, setting.Key))
            .Select(setting => KeyValuePair.Create(setting.Key, setting.Value?.DeepClone()));

        // This simulated template tests only the filters of the index's aliases. Give the aliases dummy names, so that a name conflict on
        // this cluster cannot fail the test.
        var aliases = new JsonObject();
        foreach (var filter in filters)
            aliases[$"quorum-move-check-{aliases.Count}"] = new JsonObject { ["filter"] = filter.Query.DeepClone() };

        var mappings = index.Definition.Mappings.DeepClone();
        return new() { ["settings"] = new JsonObject(settings), ["mappings"] = mappings, ["aliases"] = aliases };
    }

    private static bool MatchesAny(string[] patterns, string setting) => patterns.Any(pattern => Matches(pattern, setting));

    private sealed record Filter(IndexDescription Index, string Alias, JsonNode Query);
}
