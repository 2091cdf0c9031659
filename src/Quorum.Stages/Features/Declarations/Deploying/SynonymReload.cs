using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>
/// Reloads synonyms after a restore or a full cluster restart. If a shard copy starts before the synonyms index is available, it runs
/// without synonyms. Neither cluster health nor Quorum's check for manual changes shows this.
/// </summary>
internal sealed class SynonymReload(ProvisionedCluster cluster)
{
    private static readonly TimeSpan MasterTimeout = TimeSpan.FromMinutes(1), ShardsTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Reloads the synonyms and adds the result to the outcome. A failure does not stop the command's other work.
    /// </summary>
    public async Task<StageOutcome> AddToAsync(StageOutcome outcome, CancellationToken cancellation)
    {
        List<string> indices = [];
        try
        {
            var client = await cluster.ClientAsync(ClusterUse.Admin, cancellation);
            await UntilAsync("a master", MasterTimeout, () => TryListIndicesAsync(client), cancellation);
            if (indices is []) return outcome;

            var isReady = await UntilAsync("the synonyms", ShardsTimeout, () => IsReadyAsync(client, indices, cancellation), cancellation);
            await client.ReloadSynonymsAsync(indices, cancellation);
            return isReady
                ? outcome.With("Synonyms", $"reloaded in {Words.ShortList(indices)}")
                : outcome.WithProblems(NotReloaded(indices));
        }
        catch (Exception e) when (e.IsRemoteFailure)
        {
            return indices is [] ? outcome : outcome.WithProblems(NotReloaded(indices));
        }

        async Task<bool> TryListIndicesAsync(ElasticsearchClient client)
        {
            try
            {
                indices = [.. (await client.IndexSettingsAsync(cancellation)).Where(UsesSynonyms).Select(index => index.Name)];
                return true;
            }
            catch (ElasticsearchException)
            {
                // Try again later. Just after a restart, the cluster may have no master, and logins fail until the security index is
                // available.
                return false;
            }
        }
    }

    private static bool UsesSynonyms(IndexSettings index) =>
        !index.IsClosed && index.All.Any(setting => Definition.ReferenceInSetting(setting.Key, setting.Value)?.Kind == Kind.Synonyms);

    private static Problem NotReloaded(List<string> indices) => new(
        $"searches in {Words.ShortList(indices)} may ignore synonyms, because Quorum could not reload the synonyms on every shard",
        $"once the cluster is green, reload them as described in {Advice.Docs("synonyms")}");

    /// <summary>
    /// Returns whether synonyms can be reloaded now. The synonyms index must be available, and the given indices must have no initializing
    /// shards. Unassigned shards do not matter, because they load the synonyms when they start.
    /// </summary>
    private static async Task<bool> IsReadyAsync(ElasticsearchClient client, List<string> indices, CancellationToken cancellation)
    {
        var copies = await client.ShardsAsync(cancellation);
        var isStarting = copies.Any(copy => copy.State == ShardState.Initializing && indices.Contains(copy.Index));
        var synonymPrimaries = copies.Where(copy => copy.Primary && copy.Index.StartsWith(".synonyms-", StringComparison.Ordinal));
        return !isStarting && synonymPrimaries.All(copy => copy.Serves);
    }

    private ValueTask<bool> UntilAsync(string what, TimeSpan limit, Func<Task<bool>> condition, CancellationToken cancellation) =>
        new Wait(what, limit, PollInterval, cluster.Context.Clock).UntilAsync(condition, cancellation);
}
