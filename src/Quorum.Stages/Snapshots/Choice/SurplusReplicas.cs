using Quorum.Elasticsearch;

namespace Quorum.Snapshots.Choice;

/// <summary>Takes off the replicas for which this cluster has no node. They would keep it yellow, and every roll would wait.</summary>
internal static class SurplusReplicas
{
    public const string Setting = "index.number_of_replicas";

    /// <returns>The number of replicas that fit; null when the index has no more than that, or follows the nodes by itself.</returns>
    public static int? Fitting(RestoreSite site, IndexSettings index)
    {
        if (index["index.auto_expand_replicas"] is not (null or "false")) return null;

        var most = site.MostReplicas(index);
        return int.TryParse(index[Setting], out var replicas) && replicas > most ? most : null;
    }

    public static string Describe(IEnumerable<string> indices, int fitting) =>
        $"the replicas of {RestoreSelection.Listed(indices)} are cut to {fitting}, because this cluster has no nodes for more";

    public static async Task RemoveAsync(
        ElasticsearchClient client,
        RestoreSite site,
        IEnumerable<IndexSettings> indices,
        Action<string> warn,
        CancellationToken cancellation)
    {
        foreach (var same in indices.GroupBy(index => Fitting(site, index), index => index.Name))
        {
            if (same.Key is not { } fitting) continue;

            await client.ChangeSettingsOfAsync(same, new() { [Setting] = $"{fitting}" }, cancellation);
            warn(Describe(same, fitting));
        }
    }
}
