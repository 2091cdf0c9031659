using System.Net.Sockets;

namespace Quorum.Clients.Aws;

/// <summary>
/// A server that stops may reset a connection which it has just accepted. .NET then throws the socket's own exception,
/// which no caller expects. Nothing was sent yet, so this handler reports a failure to connect.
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
