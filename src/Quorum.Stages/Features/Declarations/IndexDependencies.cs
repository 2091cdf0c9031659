using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>
/// Finds templates, pipelines and other definitions that indices need but the cluster lacks. Restoring an index does not restore them.
/// </summary>
internal sealed class IndexDependencies(ElasticsearchClient client, CancellationToken cancellation)
{
    /// <summary>Returns each missing definition that an index setting refers to, with the names of the affected indices.</summary>
    public async Task<List<IGrouping<Id, string>>> FindMissingAsync(IEnumerable<IndexSettings> indices)
    {
        var indicesByDefinition =
            from index in indices
            from setting in index.All
            let id = Definition.ReferenceInSetting(setting.Key, setting.Value)
            where id is not null
            group index.Name by id;

        // Send the requests concurrently, so that they can be batched into one RunCommand call on the bastion.
        var responses = await Task.WhenAll(
            indicesByDefinition.Select(dependents => client.DefinitionsAsync(dependents.Key.Path, cancellation)));
        return [.. indicesByDefinition.Where((_, position) => responses[position] is not { Count: > 0 })];
    }

    /// <summary>
    /// Returns a warning for each missing definition. A failed check is also only a warning, because the command's main work has succeeded.
    /// </summary>
    /// <param name="indicesToCheck">The indices to check, or null for all.</param>
    public async Task<IEnumerable<Problem>> WarningsAsync(IReadOnlySet<string>? indicesToCheck = null)
    {
        try
        {
            return await FindAsync(index => indicesToCheck?.Contains(index) != false);
        }
        catch (ElasticsearchException failure)
        {
            const string problem = "could not check that this cluster has the templates, pipelines and policies that the indices need";
            return [Problem.Warning($"{problem}: {failure.Message}")];
        }
    }

    private async Task<List<Problem>> FindAsync(Func<string, bool> isSelected)
    {
        var (all, members) = await Concurrently.BothAsync(client.IndexSettingsAsync(cancellation), client.DataStreamsAsync(cancellation));

        // Skip names that begin with a dot, because Elasticsearch and Kibana manage those.
        var streams = members.Where(stream => !stream.Key.StartsWith('.') && stream.Value.Any(isSelected)).ToDictionary();
        var backingIndices = streams.Values.SelectMany(indices => indices).ToHashSet();
        var teamIndices = all.Where(index => !index.Name.StartsWith('.') || backingIndices.Contains(index.Name));
        var rolledOver = streams.Values.SelectMany(indices => indices.SkipLast(1));

        var warnings = new List<Problem>();
        foreach (var dependents in await FindMissingAsync(teamIndices.Where(index => isSelected(index.Name))))
        {
            var kind = dependents.Key.Kind;
            Warn(kind, $"the {dependents.Key}", kind == Kind.Pipeline ? [.. dependents.Except(rolledOver)] : [.. dependents.Distinct()]);
        }

        if (streams.Count > 0) Warn(Kind.Template, "a matching index template", await StreamsWithoutTemplateAsync(streams.Keys));
        return warnings;

        void Warn(Kind kind, string missing, List<string> dependents)
        {
            if (dependents is []) return;

            var what = $"this cluster lacks {missing}, so {Consequence(kind, Words.ShortList(dependents))}";
            Remedy remedy = $"declare the missing {kind.Noun} in {ClusterFolder.Name}/{kind.Folder}, then run {Advice.Deploy}";
            if (kind == Kind.Ilm)
                remedy = remedy.Then(LifecycleWarnings.DetachCommands("or, to keep these indices without a policy", dependents));
            warnings.Add(Problem.Warning(what, remedy));
        }
    }

    private async Task<List<string>> StreamsWithoutTemplateAsync(IEnumerable<string> streams)
    {
        var templates = Kind.Template.Read(await client.DefinitionsAsync(Kind.Template.Api, cancellation) ?? []).ToList();
        return [.. streams.Where(stream => TemplateOf(stream)?.Body["data_stream"] is null)];

        Definition? TemplateOf(string stream) => templates.Where(template => template.Matches(stream)).MaxBy(template => template.Priority);
    }

    private static string Consequence(Kind missing, string dependents)
    {
        if (missing == Kind.Template) return $"the next rollover of {dependents} will fail";
        if (missing == Kind.Pipeline) return $"writes to {dependents} fail";

        return missing == Kind.Ilm
            ? $"{dependents} will not be rolled over or deleted"
            : $"searches in {dependents} run without those synonyms";
    }
}
