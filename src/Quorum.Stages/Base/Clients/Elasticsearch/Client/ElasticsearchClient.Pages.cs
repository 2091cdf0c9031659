using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part reads all documents of an index or of some shards. The page size adapts to the size of the documents.
internal sealed partial class ElasticsearchClient
{
    private const int SampleSize = 16, MaxPerPage = 500, MaxRestarts = 2;
    private const string KeepAlive = "5m";

    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(60);

    /// <param name="consume">Consumes the pages of one scroll. If a page is too large or a shard relocates, the scroll must
    /// restart, and this callback is called again with all documents from the beginning.</param>
    internal async Task<T> ReadDocumentsAsync<T>(
        DocumentQuery query, Func<IAsyncEnumerable<FoundDocument[]>, Task<T>> consume, CancellationToken cancellation)
    {
        var (allDocuments, size) = await SampleAsync(query, cancellation);
        if (allDocuments is not null) return await consume(new[] { allDocuments }.Where(page => page.Length > 0).ToAsyncEnumerable());

        for (var restarts = 0; ;)
        {
            try
            {
                return await consume(ScrollAsync(query, size, size > 1 ? PageSize.MaxBytes : int.MaxValue, cancellation));
            }
            catch (ElasticsearchException failure) when (failure.Type == ElasticsearchException.TypeTooLarge && size > 1)
            {
                size = PageSize.Smaller(size);
            }
            catch (ElasticsearchException lost) when (HasScrollLostShard(lost) && restarts < MaxRestarts)
            {
                restarts++;
            }
        }
    }

    private static bool HasScrollLostShard(ElasticsearchException failure) =>
        failure.Call == "POST /_search/scroll"
        && (failure.Status == HttpStatusCode.NotFound || failure.Type == ElasticsearchException.TypePartial);

    /// <summary>Reads the first few documents, and chooses a page size based on how large they are.</summary>
    /// <returns>The page size. If there are no further documents, the result also contains the documents that were read.</returns>
    private async Task<(FoundDocument[]? All, int Size)> SampleAsync(DocumentQuery query, CancellationToken cancellation)
    {
        try
        {
            var call = PageCall(query.Path(), query.Body(SampleSize), PageSize.MaxBytes);
            var response = await _transport.SendAsync(call, cancellation);
            var hits = Parse<WirePage>(response).Hits?.Hits ?? [];
            return (hits.Count < SampleSize ? [.. hits] : null, PageSize.ItemsThatFit(hits.Count, response.Bytes.Length, MaxPerPage));
        }
        catch (ElasticsearchException failure) when (failure.Type == ElasticsearchException.TypeTooLarge)
        {
            return (null, 1);
        }
    }

    private async IAsyncEnumerable<FoundDocument[]> ScrollAsync(
        DocumentQuery query, int size, int maxBytes, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var page = await PageAsync(PageCall(query.Path($"scroll={KeepAlive}"), query.Body(size), maxBytes), cancellation);
        try
        {
            while (page.Hits is { Hits: { Count: > 0 } hits })
            {
                yield return [.. hits];

                // A scroll request is never retried, because the retry would skip the page whose response was lost.
                var next = new JsonObject { ["scroll"] = KeepAlive, ["scroll_id"] = page.ScrollId };
                page = await PageAsync(PageCall("/_search/scroll", next, maxBytes) with { MayRepeat = false }, cancellation);
            }
        }
        finally
        {
            if (page.ScrollId is { } scrollId)
                await DeleteAsync("/_search/scroll", default, body: new JsonObject { ["scroll_id"] = new JsonArray(scrollId) });
        }
    }

    private static ElasticsearchCall PageCall(string path, JsonObject body, int maxBytes) =>
        new(HttpMethod.Post, path) { Body = Json(body), Waits = PageTimeout, MostBytes = maxBytes };
}
