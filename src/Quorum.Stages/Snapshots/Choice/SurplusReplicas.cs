using Quorum.Elasticsearch;

namespace Quorum.Snapshots.Choice;

/// <summary>Removes replicas for which this cluster has too few nodes. They would keep the cluster yellow and block every roll.</summary>
internal static class SurplusReplicas
{
    public const string Setting = "index.number_of_replicas";

    /// <returns>The reduced number of replicas, or null if all replicas fit or the index uses auto_expand_replicas.</returns>
    public static int? ReducedCount(RestoreSite target, IndexSettings index)
    {
        if (index["index.auto_expand_replicas"] is not (null or "false")) return null;

        var max = target.MaxReplicas(index);
        return int.TryParse(index[Setting], out var replicas) && replicas > max ? max : null;
    }

    public static string Describe(IEnumerable<string> indices, int fitting) =>
        $"the replicas of {RestoreSelection.Listed(indices)} are reduced to {fitting}, because this cluster has too few nodes for more";

    public static async Task RemoveAsync(
        ElasticsearchClient client,
        RestoreSite target,
        IEnumerable<IndexSettings> indices,
        Action<string> warn,
        CancellationToken cancellation)
    {
        foreach (var same in indices.GroupBy(index => ReducedCount(target, index), index => index.Name))
        {
            if (same.Key is not { } fitting) continue;

            await client.ChangeSettingsOfAsync(same, new() { [Setting] = $"{fitting}" }, cancellation);
            warn(Describe(same, fitting));
        }
    }
}
