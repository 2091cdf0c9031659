using System.Net.Sockets;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// Reports a connection that is reset right after it was accepted as an ordinary connection failure. This can happen when a server is
/// stopping. .NET would otherwise throw a raw socket exception, which callers do not handle.
/// </summary>
internal sealed class EarlyResets : DelegatingHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch (SocketException reset)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, reset.Message, reset);
        }
    }
}
