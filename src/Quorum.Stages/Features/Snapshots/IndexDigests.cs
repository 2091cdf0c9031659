using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;

namespace Quorum.Features.Snapshots;

/// <summary>
/// Reads the <see cref="IndexDigest"/> of many indices. Small indices are read concurrently. Large ones are read one at a time, because a
/// checksum keeps the id of each document in memory, also on the small bastion. An index that has been deleted is left out.
/// </summary>
/// <param name="onReading">Receives the name of each index that is about to be read, and the share of the work that is done.</param>
internal sealed class IndexDigests(ElasticsearchClient client, Action<string, double> onReading, CancellationToken cancellation)
{
    private const long MaxConcurrentDocuments = IndexDigest.MostDocuments / Concurrently.MaxRequests;

    /// <param name="needsChecksum">Selects the indices that get a checksum whatever the budget.</param>
    /// <param name="budget">The number of documents to read from all other indices. Those that do not fit are only counted.</param>
    public async Task<Dictionary<string, IndexDigest>> ReadAsync(
        IReadOnlyList<string> indices, Func<string, bool> needsChecksum, long budget = 0)
    {
        var equalShare = Math.Min(MaxConcurrentDocuments, budget / Math.Max(1, indices.Count));
        var finishedCount = 0;
        var firstResults = await Concurrently.SelectAsync(
            indices, index => ReadUpToAsync(index, needsChecksum(index) ? MaxConcurrentDocuments : equalShare), cancellation);

        var found = indices.Zip(firstResults).Where(each => each.Second is not null).ToList();
        var digests = found.ToDictionary(each => each.First, each => each.Second!);
        budget -= digests.Where(each => each.Value.Sha256 != "" && !needsChecksum(each.Key)).Sum(each => each.Value.Count);
        foreach (var (index, counted) in digests.Where(each => each.Value.Sha256 == "").ToList())
        {
            var limit = needsChecksum(index) ? IndexDigest.MostDocuments : Math.Min(budget, IndexDigest.MostDocuments);
            if (counted.Count > limit) continue;
            if (!needsChecksum(index)) budget -= counted.Count;

            if (await ReadUpToAsync(index, limit) is { } digest) digests[index] = digest;
            else digests.Remove(index);
        }

        return digests;

        async Task<IndexDigest?> ReadUpToAsync(string index, long limit)
        {
            onReading(index, (double)finishedCount / indices.Count);
            try
            {
                var digest = await IndexDigest.ReadUpToAsync(client, index, limit, cancellation);
                if (digest.Sha256 != "") Interlocked.Increment(ref finishedCount);
                return digest;
            }
            catch (ElasticsearchException failure) when (failure.Type == "index_not_found_exception")
            {
                return null;
            }
        }
    }
}
