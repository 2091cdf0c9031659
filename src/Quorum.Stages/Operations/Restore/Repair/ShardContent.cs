using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Repair;

/// <summary>Reads the documents of shards, to copy and to compare them.</summary>
internal sealed class ShardContent(RepairContext context)
{
    /// <summary>
    /// The most documents that the repair of a red index compares one by one with their copies. Above this limit, only the counts are
    /// compared, because the repair blocks writes to the index while it compares.
    /// </summary>
    private const long MaxComparedDocuments = 1_000_000;

    /// <summary>Reads the shards' documents page by page, and computes their checksum.</summary>
    /// <param name="processPage">Receives each page, and returns the documents to include in the checksum.
    /// If reading restarts, this callback receives the same documents again.</param>
    public Task<ContentChecksum> ChecksumAsync(
        string index,
        int[] shards,
        string activity,
        bool allowsRounding,
        Func<FoundDocument[], Task<FoundDocument[]>> processPage,
        CancellationToken cancellation)
    {
        var part = context.ExcludesSourceVectors ? DocumentPart.VersionAndSourceWithVectors : DocumentPart.VersionAndSource;
        return ChecksumAsync(new(index, part, shards), activity, allowsRounding, processPage, cancellation);
    }

    /// <summary>
    /// Returns whether the given shards have the same documents in two indices, one of which was copied from the other by snapshot and
    /// restore. Comparing ids and versions is enough: the copy was exact, and any later write changes an id or a version.
    /// </summary>
    public async Task<bool> AreSameAsync(string index, string other, int[] shards, CancellationToken cancellation)
    {
        if (shards.Length == 0) return true;

        await new RedIndexRefresh(context, index).RunAsync(cancellation);
        await context.Client.RefreshAsync(other, cancellation);
        var count = await context.Client.CountInShardsAsync(index, shards, cancellation);
        if (count != await context.Client.CountInShardsAsync(other, shards, cancellation)) return false;
        if (count > MaxComparedDocuments) return true;
        if (context.UsesRunCommand) return await AreSameOnTheBastionAsync(index, other, cancellation);

        return (await VersionChecksumAsync(index)).Matches(await VersionChecksumAsync(other));

        Task<ContentChecksum> VersionChecksumAsync(string indexName) =>
            ChecksumAsync(new(indexName, DocumentPart.Version, shards), "comparing", allowsRounding: false, Task.FromResult, cancellation);
    }

    private async Task<ContentChecksum> ChecksumAsync(
        DocumentQuery query,
        string activity,
        bool allowsRounding,
        Func<FoundDocument[], Task<FoundDocument[]>> processPage,
        CancellationToken cancellation)
    {
        var total = await context.Client.CountInShardsAsync(query.Index, query.Shards!, cancellation);
        var label = UnfinishedRepair.Label(query.Index, query.Shards!);
        return await context.Client.ReadDocumentsAsync(query, ChecksumOfAsync, cancellation);

        async Task<ContentChecksum> ChecksumOfAsync(IAsyncEnumerable<FoundDocument[]> pages)
        {
            var sum = new ContentChecksum(allowsRounding);
            var (began, readCount) = (context.Clock.Now, 0L);
            await foreach (var page in pages)
            {
                RunDeadline.Current?.RequireTime(context.Clock.Now, TimeSpan.Zero, $"{activity} {label}");
                var secondsLeft = readCount == 0 ? 0 : (context.Clock.Now - began).TotalSeconds * (total - readCount) / readCount;
                context.Progress.Report(new(label, activity, (double)readCount / Math.Max(1, total), $"{readCount} of {total} documents")
                {
                    Left = secondsLeft >= 1 ? $"about {Words.RoundedSeconds(secondsLeft)} left" : null,
                });
                foreach (var document in await processPage(page)) sum.Add(document);
                readCount += page.Length;
            }

            return sum;
        }
    }

    /// <summary>
    /// Compares two entire indices by checksums that the bastion host computes. Used when this machine has no tunnel to the cluster, and
    /// therefore cannot read the documents itself.
    /// </summary>
    private async Task<bool> AreSameOnTheBastionAsync(string index, string other, CancellationToken cancellation)
    {
        var digest = await IndexDigest.ReadUpToAsync(context.Client, index, IndexDigest.MostDocuments, cancellation);
        return digest == await IndexDigest.ReadUpToAsync(context.Client, other, IndexDigest.MostDocuments, cancellation);
    }
}
