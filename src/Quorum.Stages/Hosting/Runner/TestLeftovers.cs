using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Operations.Roll.Proof;
using Quorum.Pipeline.SmokeTestCluster;

namespace Quorum.Hosting.Runner;

/// <summary>Deletes the test indices that a killed run left behind. Rolls, drills and the smoke test write to such indices.</summary>
internal static class TestLeftovers
{
    /// <summary>Deletes leftover test indices. The caller must hold the lock, which guarantees that no other run is using them.</summary>
    public static async Task RemoveAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        if (!await cluster.HasFormedAsync(cancellation)) return;

        try
        {
            if (await cluster.WhyAwayAsync(cancellation) is not null) return;

            var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
            await WriterProof.RemoveAbandonedAsync(client, cancellation);

            var indices = await client.IndexSettingsAsync(cancellation);
            var names = indices.Select(index => index.Name);
            var probes = names.Where(name => name.StartsWith(WriteProbe.IndexPrefix, StringComparison.Ordinal));
            foreach (var probe in probes) await client.DeleteIndexAsync(probe, cancellation);
        }
        catch (ElasticsearchException)
        {
            // A failed cleanup does not fail the command. The next run that sends test writes also deletes leftover test indices.
        }
    }
}
