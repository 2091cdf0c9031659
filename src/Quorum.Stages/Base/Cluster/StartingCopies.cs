using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Cluster;

/// <summary>
/// Waits for shard copies that are starting. Right after a rollover, the new index briefly has no started copy. Without this wait, a safety
/// check at that moment would refuse the command.
/// </summary>
internal static class StartingCopies
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(1), PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Polls the cluster until the condition is met or no shard copy is starting. The caller must still check the result.
    /// </summary>
    public static async Task<Observation> AwaitAsync(
        ProvisionedCluster cluster, Func<Observation, bool> isReady, CancellationToken cancellation)
    {
        Observation? observed = null;
        await foreach (var _ in new Wait("shard copies that are starting", TimeLimit, PollInterval, cluster.Context.Clock)
            .PollsAsync(cancellation))
        {
            observed = await cluster.ObserveAsync(cancellation);
            if (isReady(observed) || !observed.Cluster.Shards.Any(IsStarting)) break;
        }

        return observed!;
    }

    private static bool IsStarting(ShardView shard) =>
        shard is { Placed.IsEmpty: true, AwaitsItsData: false } || shard.Copies.Any(copy => copy.State == CopyState.Initializing);
}
