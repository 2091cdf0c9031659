using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Secrets;

namespace Quorum.Cluster;

/// <summary>Asks the cluster whether it can do without the volumes of some slots.</summary>
internal sealed class OtherCopies(StageContext context)
{
    /// <returns>False also when the cluster cannot tell. Only a cluster with a master lists its shards.</returns>
    public async Task<bool> AreWholeAsync(IReadOnlyCollection<string> without, CancellationToken cancellation)
    {
        try
        {
            if (await context.Provisioning().FindOutputsAsync(context.Settings, cancellation) is not { } infra) return false;

            var cluster = new ProvisionedCluster(context, infra);
            if ((await cluster.NodesAsync(cancellation)).Count == 0) return false;

            var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
            var shards = (await client.ShardsAsync(cancellation)).GroupBy(copy => copy.ShardName);
            return shards.All(copies => copies.Any(copy => copy.Serves && !without.Contains(copy.NodeName)));
        }
        catch (Exception silent) when (silent is ElasticsearchException or StageException)
        {
            return false;
        }
    }
}
