using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Operations.Roll.Proof;

/// <summary>
/// Reads documents from each started copy of an index with one shard. Elasticsearch answers an ordinary read from any copy, which cannot
/// show that another copy lacks a document.
/// </summary>
internal static class EveryCopy
{
    private const int IdsPerRead = 500, MaxConcurrentReads = 8;
    private const string GreenQuery = "wait_for_status=green&wait_for_no_relocating_shards=true";

    /// <summary>Timings for the wait for green: each health request blocks for up to Slice, and Pause separates two requests.</summary>
    private static readonly TimeSpan HealthRequestTimeout = TimeSpan.FromSeconds(10), PollInterval = TimeSpan.FromMilliseconds(200);

    /// <param name="Content">Id → document as JSON text; an id that the copy does not have is absent.</param>
    internal sealed record CopyContent(string NodeName, string NodeId, IReadOnlyDictionary<string, string> Content);

    /// <summary>
    /// Refreshes the index and reads the documents from each shard copy. A document missing from a result is missing from that copy.
    /// </summary>
    internal static async Task<IReadOnlyList<CopyContent>> ReadAsync(
        ElasticsearchClient client, string index, IReadOnlyList<string> ids, CancellationToken cancellation)
    {
        await client.RefreshAsync(index, cancellation);
        return await ReadAsync(client, await CopiesAsync(client, index, cancellation), ids, cancellation);
    }

    internal static async Task<IReadOnlyList<ShardCopy>> CopiesAsync(
        ElasticsearchClient client, string index, CancellationToken cancellation) =>
        [.. (await client.ShardsOfAsync([index], cancellation)).Where(copy => copy.Index == index && copy.Serves)];

    /// <summary>
    /// Reads the documents without refreshing the index. Reads are sent concurrently, so that they can share a RunCommand call.
    /// </summary>
    internal static async Task<IReadOnlyList<CopyContent>> ReadAsync(
        ElasticsearchClient client, IReadOnlyList<ShardCopy> copies, IReadOnlyList<string> ids, CancellationToken cancellation)
    {
        return await Task.WhenAll(copies.Select(ContentAsync));

        async Task<CopyContent> ContentAsync(ShardCopy copy)
        {
            var content = new Dictionary<string, string>(StringComparer.Ordinal);
            foreach (var chunks in ids.Chunk(IdsPerRead).Chunk(MaxConcurrentReads))
            {
                var reads = chunks.Select(chunk => client.GetDocumentsAsync(copy.Index, chunk, copy.NodeId!, cancellation));
                foreach (var document in (await Task.WhenAll(reads)).SelectMany(found => found).Where(document => document.Found))
                    content[document.Id] = document.Text;
            }
            return new(copy.NodeName!, copy.NodeId!, content);
        }
    }

    /// <summary>
    /// Waits until the index is green. If its replica is queued behind other recoveries, the wait is extended while they make progress.
    /// </summary>
    /// <param name="acceptsQueuedReplica">If true, it is enough that the replica is recovering or is queued for recovery.</param>
    /// <returns>False when the index is not green within the time.</returns>
    internal static async Task<bool> GreenAsync(
        ElasticsearchClient client,
        string index,
        TimeSpan timeout,
        IClock clock,
        CancellationToken cancellation,
        bool acceptsQueuedReplica = false)
    {
        var wait = new Wait($"the index {index} to be green", timeout, PollInterval, clock);
        ElasticsearchException? lastFailure = null;
        await foreach (var _ in wait.PollsAsync(cancellation))
        {
            try
            {
                lastFailure = null;
                var health = await client.WaitAsync(
                    GreenQuery, timeout < HealthRequestTimeout ? timeout : HealthRequestTimeout, cancellation, index);
                if (health is { Status: HealthStatus.Green, TimedOut: false }) return true;
                if (acceptsQueuedReplica && await IsQueuedAsync(client, index, health, cancellation)) return true;

                var lacksItsReplica = health is { Status: HealthStatus.Yellow, UnassignedShards: > 0 };
                if (lacksItsReplica && await client.IsReplicaThrottledAsync(index, shard: 0, cancellation))
                    wait.RecordProgress((await client.RecoveriesAsync(cancellation)).Sum(each => each.BytesRecovered));
            }
            catch (ElasticsearchException failure)
            {
                // The master or the node may be briefly unavailable, so retry until the time limit.
                lastFailure = failure;
            }
        }

        return lastFailure is null ? false : throw lastFailure;
    }

    private static async Task<bool> IsQueuedAsync(
        ElasticsearchClient client, string index, ClusterHealth health, CancellationToken cancellation) =>
        health.ActiveShards > 0 && (health.UnassignedShards == 0 || await client.CanAllocateReplicaAsync(index, shard: 0, cancellation));
}
