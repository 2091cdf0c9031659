using Quorum.Elasticsearch;
using Quorum.Snapshots;

namespace Quorum.Features.Snapshots.Mending;

/// <summary>Reads the documents of shards, to copy and to compare them.</summary>
internal sealed class ShardContent(MendSite site)
{
    /// <summary>
    /// Shards that a snapshot has moved are only counted above this size. Elasticsearch has checked each of their
    /// files, and writes are held while they are read.
    /// </summary>
    private const long MostCompared = 1_000_000;

    public async IAsyncEnumerable<FoundDocument[]> PagesAsync(
        string index,
        int[] shards,
        string activity,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellation)
    {
        var total = await site.Client.CountInAsync(index, shards, cancellation);
        var label = DamagedIndex.Label(index, shards);
        var read = 0L;
        await foreach (var page in site.Client.PagesInAsync(index, shards, site.HidesVectors, cancellation))
        {
            var share = (double)read / Math.Max(1, total);
            site.Progress.Report(new(label, activity, share, $"{read} of {total} documents"));
            yield return page;
            read += page.Length;
        }
    }

    public async Task<ContentSum> SumAsync(
        string index, int[] shards, bool allowsRounding, CancellationToken cancellation)
    {
        var sum = new ContentSum(allowsRounding);
        await foreach (var page in PagesAsync(index, shards, "comparing", cancellation))
        {
            foreach (var document in page) sum.Add(document);
        }

        return sum;
    }

    /// <summary>Compares shards of which Elasticsearch has made one from the other's files.</summary>
    public async Task<bool> AreSameAsync(string index, string other, int[] shards, CancellationToken cancellation)
    {
        if (shards.Length == 0) return true;

        await new RedRefresh(site, index).RunAsync(cancellation);
        await site.Client.RefreshAsync(other, cancellation);
        var count = await site.Client.CountInAsync(index, shards, cancellation);
        if (count != await site.Client.CountInAsync(other, shards, cancellation)) return false;
        if (count > MostCompared) return true;
        if (site.ByCommands) return await AreSameOnTheBastionAsync(index, other, cancellation);

        var sum = await SumAsync(index, shards, allowsRounding: false, cancellation);
        return sum.Matches(await SumAsync(other, shards, allowsRounding: false, cancellation));
    }

    /// <summary>Without a tunnel only whole indices are replaced, so all shards are meant.</summary>
    private async Task<bool> AreSameOnTheBastionAsync(string index, string other, CancellationToken cancellation)
    {
        var digest = await IndexDigest.ReadUpToAsync(site.Client, index, IndexDigest.MostDocuments, cancellation);
        return digest == await IndexDigest.ReadUpToAsync(site.Client, other, IndexDigest.MostDocuments, cancellation);
    }
}
