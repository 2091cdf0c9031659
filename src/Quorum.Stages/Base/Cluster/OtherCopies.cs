using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;

namespace Quorum.Base.Cluster;

/// <summary>Checks whether every shard has an active copy outside the given slots, so that their volumes are not needed.</summary>
internal sealed class OtherCopies(StageContext context)
{
    /// <returns>False if a shard has no other copy, or if the shards cannot be listed, for example because there is no master.</returns>
    public async Task<bool> HasAllShardsWithoutAsync(IReadOnlyCollection<string> excludedSlots, CancellationToken cancellation)
    {
        try
        {
            if (await context.CreateProvisionStage().FindOutputsAsync(context.Settings, cancellation) is not { } infra) return false;

            var cluster = new ProvisionedCluster(context, infra);
            if ((await cluster.NodesAsync(cancellation)).Count == 0) return false;

            var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
            var shards = (await client.ShardsAsync(cancellation)).GroupBy(copy => copy.ShardName);
            return shards.All(copies => copies.Any(copy => copy.Serves && !excludedSlots.Contains(copy.NodeName)));
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            return false;
        }
    }
}
