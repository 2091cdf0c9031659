using Quorum.Base.Cluster.Security;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Cluster;

/// <summary>Waits for the nodes to come back after the embedded AWS was restarted with a newer version.</summary>
internal static class RestartedNodes
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static async Task AwaitAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        if (!await cluster.HasFormedAsync(cancellation)) return;

        var wait = new Wait("the nodes of the restarted embedded AWS", TimeLimit, PollInterval, cluster.Context.Clock);
        await wait.UntilAsync(() => IsServingAsync(cluster, cancellation), cancellation);
    }

    private static async Task<bool> IsServingAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        try
        {
            if (await cluster.WhyUnreachableAsync(ClusterUse.Smoke, cancellation) is not null) return false;

            var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
            return (await client.HealthAsync(cancellation)).Status is HealthStatus.Green or HealthStatus.Yellow;
        }
        catch (Exception) when (!cancellation.IsCancellationRequested)
        {
            // A starting node may return any error. If the error persists, the command reports it later.
            return false;
        }
    }
}
