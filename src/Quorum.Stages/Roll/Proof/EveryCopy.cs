using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Roll.Proof;

/// <summary>
/// Reads documents from each started copy of an index with one shard. Elasticsearch answers an ordinary read from any copy, which cannot
/// show that another copy lacks a document.
/// </summary>
internal static class EveryCopy
{
    private const int IdsPerRead = 500, ReadsAtOnce = 8;
    private const string Green = "wait_for_status=green&wait_for_no_relocating_shards=true";

    /// <summary>Time for which Elasticsearch is asked to wait at once, and between two questions.</summary>
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(10), Pause = TimeSpan.FromMilliseconds(200);

    /// <param name="Content">Id → document as JSON text; an id that the copy does not have is absent.</param>
    internal sealed record CopyContent(string NodeName, string NodeId, IReadOnlyDictionary<string, string> Content);

    /// <summary>Refreshes the index and reads. A document missing from an answer is missing from that copy.</summary>
    internal static async Task<IReadOnlyList<CopyContent>> ReadAsync(
        ElasticsearchClient client, string index, IReadOnlyList<string> ids, CancellationToken cancellation)
    {
        await client.RefreshAsync(index, cancellation);
        return await ReadAsync(client, await CopiesAsync(client, index, cancellation), ids, cancellation);
    }

    internal static async Task<IReadOnlyList<ShardCopy>> CopiesAsync(
        ElasticsearchClient client, string index, CancellationToken cancellation) =>
        [.. (await client.ShardsOfAsync([index], cancellation)).Where(copy => copy.Index == index && copy.Serves)];

    /// <summary>Reads what was refreshed. Reads that go at once share a command of the bastion.</summary>
    internal static async Task<IReadOnlyList<CopyContent>> ReadAsync(
        ElasticsearchClient client, IReadOnlyList<ShardCopy> copies, IReadOnlyList<string> ids, CancellationToken cancellation)
    {
        return await Task.WhenAll(copies.Select(ContentAsync));

        async Task<CopyContent> ContentAsync(ShardCopy copy)
        {
            var content = new Dictionary<string, string>(StringComparer.Ordinal);
            foreach (var chunks in ids.Chunk(IdsPerRead).Chunk(ReadsAtOnce))
            {
                var reads = chunks.Select(chunk => client.GetDocumentsAsync(copy.Index, chunk, copy.NodeId!, cancellation));
                foreach (var document in (await Task.WhenAll(reads)).SelectMany(found => found).Where(document => document.Found))
                    content[document.Id] = document.Text;
            }
            return new(copy.NodeName!, copy.NodeId!, content);
        }
    }

    /// <summary>A replica that waits for its turn behind other recoveries is waited for as long as those copy bytes.</summary>
    /// <param name="orQueued">A replica that is on its way, or only waits for its turn, is not waited for.</param>
    /// <returns>False when the index is not green within the time.</returns>
    internal static async Task<bool> GreenAsync(
        ElasticsearchClient client, string index, TimeSpan within, IClock clock, CancellationToken cancellation, bool orQueued = false)
    {
        var wait = new Wait($"the index {index} to be green", within, Pause, clock);
        ElasticsearchException? last = null;
        await foreach (var _ in wait.LooksAsync(cancellation))
        {
            try
            {
                last = null;
                var health = await client.WaitAsync(Green, within < Slice ? within : Slice, cancellation, index);
                if (health is { Status: HealthStatus.Green, TimedOut: false }) return true;
                if (orQueued && await IsQueuedAsync(client, index, health, cancellation)) return true;

                var lacksItsReplica = health is { Status: HealthStatus.Yellow, UnassignedShards: > 0 };
                if (lacksItsReplica && await client.IsReplicaThrottledAsync(index, shard: 0, cancellation))
                    wait.NoteWork((await client.RecoveriesAsync(cancellation)).Sum(each => each.BytesRecovered));
            }
            catch (ElasticsearchException failure)
            {
                // There may be no master or no node for a moment: ask again until the limit.
                last = failure;
            }
        }

        return last is null ? false : throw last;
    }

    private static async Task<bool> IsQueuedAsync(
        ElasticsearchClient client, string index, ClusterHealth health, CancellationToken cancellation) =>
        health.ActiveShards > 0 && (health.UnassignedShards == 0 || await client.HasPlaceForReplicaAsync(index, shard: 0, cancellation));
}
