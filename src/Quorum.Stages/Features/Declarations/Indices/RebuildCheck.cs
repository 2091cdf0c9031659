using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations.Fit;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Indices;

/// <summary>Decides whether a rebuild may begin: its copy loses nothing, it fits, and the run has its consent.</summary>
internal sealed class RebuildCheck(RestoreSite site, ILookup<string, ShardStatistics> primaries, ClusterSettings settings, Consent consent)
{
    private const int DefaultShardsPerNode = 1000, MaxChangesShown = 3;

    public static async Task<RebuildCheck> ReadAsync(
        ElasticsearchClient client, Consent consent, IEnumerable<IndexStep> steps, CancellationToken cancellation)
    {
        var site = RestoreSite.ReadAsync(client, cancellation);
        var primaries = client.PrimaryStatisticsAsync(steps.Select(step => step.Live!.Value.Index.Settings), cancellation);
        var settings = client.EffectiveSettingsAsync(cancellation);
        await Task.WhenAll(site, primaries, settings);
        return new(await site, await primaries, await settings, consent);
    }

    /// <summary>Says what the rebuild changes, and what it costs.</summary>
    public string Describe(IndexStep step)
    {
        var (index, diff) = step.Live!.Value;
        var documents = Words.Count(primaries[index.Name].Sum(shard => shard.Documents ?? 0), "document");

        // A plan may read no documents, and the statistics count each nested object as one.
        if (diff.Live.Keys.Any(key => key.IsType && $"{diff.Live[key]}" == "nested")) documents += " and nested objects";
        return $"index {step.Alias} needs a rebuild ({Words.List(diff.Lines, MaxChangesShown)}). It copies {documents} "
            + $"({Words.Size(BytesOf(index))}), and writes are rejected during the copy. Searches keep working";
    }

    /// <returns>Null if the rebuild may begin.</returns>
    public Problem? FindObstacle(IndexStep step)
    {
        var (index, diff) = step.Live!.Value;
        var request = diff.Target.ToRequest([]);
        var target = new IndexDefinition(request["mappings"]!.AsObject(), request["settings"]!.AsObject());
        var what = $"index {step.Alias} needs a rebuild ({Words.List(diff.Lines, MaxChangesShown)}), but";
        var page = Advice.Docs(IndexAdvice.Page);
        if (index.Name == step.Alias) return new($"{what} it is a plain index", $"first put it behind an alias: {page}");

        if ((LosslessCopyCheck.WhyLossy(index.Definition) ?? LosslessCopyCheck.WhyLossy(target)) is { } loss)
            return new($"{what} a copy could lose data: {loss}", $"let your application fill a new index, and move the alias: {page}");

        if (primaries[index.Name].Any(shard => shard.LacksStatistics)) return new($"{what} a shard does not respond", Advice.Status);

        if (FindShortage(index, new IndexDescription(index.Name, target, []).Settings) is { } shortage)
            return new($"{what} it does not fit: {shortage}", $"add disk space or nodes, or delete indices, then run {Advice.Deploy}");

        if (consent.AllowsThisRun(step.RebuildName)) return null;

        return new(
            $"{Describe(step)}. That needs --allow {step.RebuildName}",
            $"stop the writers that drop rejected writes, then run {consent.CommandAlsoAllowing([step.RebuildName], Advice.Deploy)}\n"
                + $"if writes cannot pause, see {page}");
    }

    private long BytesOf(IndexDescription index) => primaries[index.Name].Sum(shard => shard.Bytes ?? 0);

    private string? FindShortage(IndexDescription index, IndexSettings target)
    {
        var shardsPerNode = NewIndex.ToNumber(settings.Effective("cluster.max_shards_per_node")) ?? DefaultShardsPerNode;
        var limit = (long)shardsPerNode * site.Nodes.Count(node => node.HoldsData);
        var needed = site.Indices.Values.Where(each => !each.IsClosed).Append(target).Sum(CompatibilityCheck.CopiesOf);
        if (needed > limit) return $"the cluster would have {needed} shard copies, and cluster.max_shards_per_node allows {limit}";

        var shards = NewIndex.ToNumber(target["index.number_of_shards"]) ?? 1;
        var content = new SnapshotContent("", "", []) { IndexDetails = { [index.Name] = new(shards, BytesOf(index)) } };
        var withTarget = site with { Work = "copy", Indices = new Dictionary<string, IndexSettings> { [index.Name] = target } };
        return withTarget.Lacks(content, [new(index.Name, index.Name)]).FirstOrDefault();
    }
}
