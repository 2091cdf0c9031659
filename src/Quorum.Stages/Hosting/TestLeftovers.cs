using Quorum.Elasticsearch;
using Quorum.Pipeline;
using Quorum.Secrets;
using Quorum.Smoke;

namespace Quorum.Hosting;

/// <summary>Removes the indices that the write proof or the write probe of a killed run has left.</summary>
internal static class TestLeftovers
{
    /// <summary>The caller holds the lock, so none of these indices is in use.</summary>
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
            // The work itself is done. The next proof and the next probe remove these indices too.
        }
    }
}
