using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Choice;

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

    public static string Describe(IEnumerable<string> indices, int replicas) =>
        $"the replicas of {Words.ShortList(indices)} are reduced to {replicas}, because this cluster has too few nodes for more";

    public static async Task RemoveAsync(
        ElasticsearchClient client,
        RestoreSite target,
        IEnumerable<IndexSettings> indices,
        Action<string> warn,
        CancellationToken cancellation)
    {
        foreach (var names in indices.GroupBy(index => ReducedCount(target, index), index => index.Name))
        {
            if (names.Key is not { } replicas) continue;

            await client.ChangeSettingsOfAsync(names, new() { [Setting] = $"{replicas}" }, cancellation);
            warn(Describe(names, replicas));
        }
    }
}
