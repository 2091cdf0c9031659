namespace Quorum.Clients.Sharing;

/// <summary>Caches reads from AWS services that Quorum calls without the SDK. See <see cref="SharedReads"/> for SDK clients.</summary>
/// <param name="writes">True if the client is used to change resources.</param>
internal sealed class SharedQueries(Facts facts, bool writes) : DelegatingHandler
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
            if (writes) facts.DiscardAfterWrite();
        }
    }

    private async Task<HttpResponseMessage> ReadCachedAsync(FactKey key, HttpRequestMessage request, CancellationToken cancellation)
    {
        var (status, body) = await facts.ReadAsync(key, ReadAsync, cancellation);
        var response = new HttpResponseMessage(status) { Content = new ByteArrayContent(body), RequestMessage = request };
        if (!response.IsSuccessStatusCode) facts.Discard(known => known == key);
        return response;

        async Task<(System.Net.HttpStatusCode, byte[])> ReadAsync()
        {
            using var sent = await base.SendAsync(request, cancellation);
            return (sent.StatusCode, await sent.Content.ReadAsByteArrayAsync(cancellation));
        }
    }
}
