using System.Net;

namespace Quorum.Base.Clients.Access;

/// <summary>
/// Sends a user's request to the first node that takes it. A write goes to another node only if it was certainly not executed.
/// </summary>
/// <remarks>A node gets a copy of the request, so the caller never sees the credentials that are added on the way.</remarks>
internal sealed class NodeFailover(HttpMessageInvoker http, IReadOnlyList<Uri> nodes)
{
    private int _lastAnswering;

    /// <summary>A tunnel accepts the connection before it has reached the node, so a node that is down fails the TLS handshake.</summary>
    public static bool WasNotSent(Exception error) => error
        is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError }
        or HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
        or OperationCanceledException { InnerException: TimeoutException };

    /// <param name="request">The host in its address is ignored.</param>
    public async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        var body = request.Content is null ? null : await request.Content.ReadAsByteArrayAsync(cancellation);
        var isRead = request.Method == HttpMethod.Get || request.Method == HttpMethod.Head;
        var first = _lastAnswering;
        for (var attempt = 1; ; attempt++)
        {
            var position = (first + attempt - 1) % nodes.Count;
            using var copy = CopyOf(request, body, nodes[position]);
            try
            {
                var response = await http.SendAsync(copy, cancellation);
                response.RequestMessage = request;
                _lastAnswering = position;

                // A node that has no cluster state yet returns 401 even for a correct password.
                if (response.StatusCode != HttpStatusCode.Unauthorized || attempt == nodes.Count) return response;
                response.Dispose();
            }
            catch (Exception error) when (attempt < nodes.Count && (WasNotSent(error) || (isRead && error is HttpRequestException)))
            {
                // Try the next node.
            }
        }
    }

    private static HttpRequestMessage CopyOf(HttpRequestMessage request, byte[]? body, Uri node)
    {
        var copy = new HttpRequestMessage(request.Method, node.GetLeftPart(UriPartial.Authority) + request.RequestUri!.PathAndQuery);
        foreach (var (name, values) in request.Headers) copy.Headers.TryAddWithoutValidation(name, values);
        if (body is null) return copy;

        copy.Content = new ByteArrayContent(body);
        foreach (var (name, values) in request.Content!.Headers) copy.Content.Headers.TryAddWithoutValidation(name, values);
        return copy;
    }
}
