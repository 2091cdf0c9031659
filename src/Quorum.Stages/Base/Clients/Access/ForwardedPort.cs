using System.Net;
using System.Net.Sockets;

namespace Quorum.Base.Clients.Access;

/// <summary>A port on 127.0.0.1 that stays open even when the tunnels behind it are reopened. TLS passes through unchanged.</summary>
/// <param name="report">Called with the reason when a connection fails, because the client only sees the connection close.</param>
/// <exception cref="Foundation.StageException">The port is taken.</exception>
internal sealed class ForwardedPort(int port, Func<CancellationToken, ValueTask<Stream>> connect, Action<string> report) : IDisposable
{
    private readonly TcpListener _listener = Listen(port);

    public async Task RunAsync(CancellationToken cancellation)
    {
        try
        {
            while (true)
            {
                var client = await _listener.AcceptTcpClientAsync(cancellation);
                _ = ForwardAsync(client, cancellation);
            }
        }
        catch (OperationCanceledException)
        {
            // Cancellation is the normal way to stop listening.
        }
    }

    public void Dispose() => _listener.Dispose();

    private static TcpListener Listen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException e)
        {
            throw LocalProxy.Taken(port, e);
        }
    }

    private async Task ForwardAsync(TcpClient accepted, CancellationToken cancellation)
    {
        using var client = accepted;
        try
        {
            client.NoDelay = true;
            var clientStream = client.GetStream();
            await using var serverStream = await connect(cancellation);

            var sending = clientStream.CopyToAsync(serverStream, cancellation);
            var receiving = serverStream.CopyToAsync(clientStream, cancellation);
            var firstToEnd = await Task.WhenAny(sending, receiving);
            await firstToEnd;
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            // Socket errors are not reported, because connections are often closed with a TCP reset.
            if (e.InnerException is not SocketException) report($"A connection failed: {e.Message}");
        }
    }
}
