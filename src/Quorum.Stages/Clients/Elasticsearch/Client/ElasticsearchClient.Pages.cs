using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;

namespace Quorum.Elasticsearch;

// This part reads all documents of an index or of some shards, in pages that are sized in bytes.
public sealed partial class ElasticsearchClient
{
    private const int SampleSize = 16, MostPerPage = 500, MostRestarts = 2;
    private const string KeepAlive = "5m";

    private static readonly TimeSpan PageTime = TimeSpan.FromSeconds(60);

    /// <summary>Reads every document of an index, page by page, from one consistent view.</summary>
    public IAsyncEnumerable<FoundDocument> AllDocumentsAsync(string index, int pageSize, CancellationToken cancellation) =>
        ScrollAsync(new(index), pageSize, int.MaxValue, cancellation).SelectMany(page => page);

    /// <param name="take">
    /// Gets the pages of one consistent view. A scroll cannot change its size and does not follow a shard that moves, so this may be
    /// called again with all documents from the start.
    /// </param>
    internal async Task<T> ReadDocumentsAsync<T>(
        DocumentQuery query, Func<IAsyncEnumerable<FoundDocument[]>, Task<T>> take, CancellationToken cancellation)
    {
        var (all, size) = await SampleAsync(query, cancellation);
        if (all is not null) return await take(new[] { all }.Where(page => page.Length > 0).ToAsyncEnumerable());

        for (var restarts = 0; ;)
        {
            try
            {
                return await take(ScrollAsync(query, size, size > 1 ? PageSize.MostBytes : int.MaxValue, cancellation));
            }
            catch (ElasticsearchException large) when (large.Type == ElasticsearchException.TypeTooLarge && size > 1)
            {
                size = PageSize.Smaller(size);
            }
            catch (ElasticsearchException lost) when (HasLostItsShard(lost) && restarts < MostRestarts)
            {
                restarts++;
            }
        }
    }

    private static bool HasLostItsShard(ElasticsearchException failure) =>
        failure.Call == "POST /_search/scroll"
        && (failure.Status == HttpStatusCode.NotFound || failure.Type == ElasticsearchException.TypePartial);

    /// <returns>The documents if there are only a few; otherwise the size of a page.</returns>
    private async Task<(FoundDocument[]? All, int Size)> SampleAsync(DocumentQuery query, CancellationToken cancellation)
    {
        try
        {
            var call = PageCall(query.Path(), query.Body(SampleSize), PageSize.MostBytes);
            var answer = await _transport.SendAsync(call, cancellation);
            var hits = Parse<WirePage>(answer).Hits?.Hits ?? [];
            return (hits.Count < SampleSize ? [.. hits] : null, PageSize.Fitting(hits.Count, answer.Bytes.Length, MostPerPage));
        }
        catch (ElasticsearchException large) when (large.Type == ElasticsearchException.TypeTooLarge)
        {
            return (null, 1);
        }
    }

    private async IAsyncEnumerable<FoundDocument[]> ScrollAsync(
        DocumentQuery query, int size, int mostBytes, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var page = await PageAsync(PageCall(query.Path($"scroll={KeepAlive}"), query.Body(size), mostBytes), cancellation);
        try
        {
            while (page.Hits is { Hits: { Count: > 0 } hits })
            {
                yield return [.. hits];

                // Not repeated: the next call would skip a page whose answer was lost.
                var next = new JsonObject { ["scroll"] = KeepAlive, ["scroll_id"] = page.ScrollId };
                page = await PageAsync(PageCall("/_search/scroll", next, mostBytes) with { MayRepeat = false }, cancellation);
            }
        }
        finally
        {
            if (page.ScrollId is { } open)
                await DeleteAsync("/_search/scroll", default, body: new JsonObject { ["scroll_id"] = new JsonArray(open) });
        }
    }

    private static ElasticsearchCall PageCall(string path, JsonObject body, int mostBytes) =>
        new(HttpMethod.Post, path) { Body = Json(body), Waits = PageTime, MostBytes = mostBytes };
}
