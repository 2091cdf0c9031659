using System.IO.Compression;
using Quorum.Base.Clients.Elasticsearch;

namespace Quorum.Base.Clients.Access;

/// <summary>
/// Compresses Quorum's large requests and accepts compressed responses, because a tunnel carries only about a megabyte per second.
/// </summary>
internal sealed class Compression : DelegatingHandler
{
    private const string Gzip = "gzip";
    private const int MinBytesToCompress = 16 * 1024;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // Requests that a user sends with the Curl target pass through unchanged.
        if (!request.Options.TryGetValue(RunCommandState.Call, out var call)) return await base.SendAsync(request, cancellationToken);

        if (request.Headers.AcceptEncoding.Count == 0) request.Headers.AcceptEncoding.Add(new(Gzip));
        if (call is { Body: { Length: > MinBytesToCompress } body, Secret: null }) request.Content = Compress(body, call.ContentType);

        var response = await base.SendAsync(request, cancellationToken);
        if (!response.Content.Headers.ContentEncoding.Contains(Gzip)) return response;

        var packed = await response.Content.ReadAsStreamAsync(cancellationToken);
        var type = response.Content.Headers.ContentType;
        response.Content = new StreamContent(new GZipStream(packed, CompressionMode.Decompress)) { Headers = { ContentType = type } };
        return response;
    }

    private static ByteArrayContent Compress(byte[] body, string type)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal)) gzip.Write(body);

        return new(packed.ToArray()) { Headers = { ContentType = new(type), ContentEncoding = { Gzip } } };
    }
}
