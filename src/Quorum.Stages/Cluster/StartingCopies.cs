using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;

namespace Quorum.Cluster;

/// <summary>A new index has no started copy for a moment. A guard that looked only once would refuse after each rollover.</summary>
internal static class StartingCopies
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1), Pause = TimeSpan.FromSeconds(1);

    /// <summary>Reads the cluster until it is fit, or no copy is starting any more. The caller still has to judge the result.</summary>
    public static async Task<Observation> AwaitAsync(
        ProvisionedCluster cluster, Func<Observation, bool> isFit, CancellationToken cancellation)
    {
        Observation? seen = null;
        await foreach (var _ in new Wait("shard copies that are starting", Limit, Pause, cluster.Context.Clock).LooksAsync(cancellation))
        {
            seen = await cluster.ObserveAsync(cancellation);
            if (isFit(seen) || !seen.Cluster.Shards.Any(IsStarting)) break;
        }

        return seen!;
    }

    private static bool IsStarting(ShardView shard) =>
        shard is { Placed.IsEmpty: true, AwaitsItsData: false } || shard.Copies.Any(copy => copy.State == CopyState.Initializing);
}
