using System.IO.Compression;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <summary>
/// Compresses Quorum's large requests and accepts compressed responses, because a tunnel carries only about a megabyte per second.
/// </summary>
internal sealed class Compression : DelegatingHandler
{
    private const string GzipEncoding = "gzip";
    private const int MinBytesToCompress = 16 * 1024;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // Requests that a user sends with the Curl target pass through unchanged.
        if (!request.Options.TryGetValue(RunCommandState.Call, out var call)) return await base.SendAsync(request, cancellationToken);

        if (request.Headers.AcceptEncoding.Count == 0) request.Headers.AcceptEncoding.Add(new(GzipEncoding));
        if (call is { Body: { Length: > MinBytesToCompress } body, Secret: null }) request.Content = Compress(body, call.ContentType);

        var response = await base.SendAsync(request, cancellationToken);
        if (!response.Content.Headers.ContentEncoding.Contains(GzipEncoding)) return response;

        var packed = await response.Content.ReadAsStreamAsync(cancellationToken);
        var type = response.Content.Headers.ContentType;
        response.Content = new StreamContent(new GZipStream(packed, CompressionMode.Decompress)) { Headers = { ContentType = type } };
        return response;
    }

    private static ByteArrayContent Compress(byte[] body, string type) =>
        new(Gzip.Compress(body, CompressionLevel.Optimal)) { Headers = { ContentType = new(type), ContentEncoding = { GzipEncoding } } };
}
