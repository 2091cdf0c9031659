namespace Quorum.Base.Clients.Sharing;

/// <summary>Caches reads from AWS services that Quorum calls without the SDK. See <see cref="SharedReads"/> for SDK clients.</summary>
/// <param name="changesResources">True if the client is used to change resources.</param>
internal sealed class SharedQueries(Facts cache, bool changesResources) : DelegatingHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var form = request.Content is FormUrlEncodedContent ? await request.Content.ReadAsStringAsync(cancellationToken) : "";
        if (form.StartsWith("Action=Describe", StringComparison.Ordinal))
            return await ReadCachedAsync(new(FactCategory.Resource, (request.RequestUri, form)), request, cancellationToken);

        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        finally
        {
            if (changesResources) cache.DiscardAfterWrite();
        }
    }

    private async Task<HttpResponseMessage> ReadCachedAsync(FactKey key, HttpRequestMessage request, CancellationToken cancellation)
    {
        var (status, body) = await cache.ReadAsync(key, ReadAsync, cancellation);
        var response = new HttpResponseMessage(status) { Content = new ByteArrayContent(body), RequestMessage = request };
        if (!response.IsSuccessStatusCode) cache.Discard(known => known == key);
        return response;

        async Task<(System.Net.HttpStatusCode, byte[])> ReadAsync()
        {
            using var freshResponse = await base.SendAsync(request, cancellation);
            return (freshResponse.StatusCode, await freshResponse.Content.ReadAsByteArrayAsync(cancellation));
        }
    }
}
