using System.Net;
using System.Net.Sockets;

namespace Quorum.LocalCloud.Network;

/// <summary>
/// A local port that forwards connections to a server. After the port is closed, established connections stay open until the server closes
/// them.
/// </summary>
internal sealed class PortForward : IDisposable
{
    private readonly TcpListener _listener;
    private readonly Dial _dial;

    private PortForward(TcpListener listener, Dial dial)
    {
        (_listener, _dial, Address) = (listener, dial, (IPEndPoint)listener.LocalEndpoint);
        _ = Task.Run(AcceptAsync);
    }

    public IPEndPoint Address { get; }

    /// <returns>Null if this machine does not have the address, or another program is using the port.</returns>
    public static PortForward? TryOpen(IPEndPoint address, Dial dial)
    {
        var listener = new TcpListener(address);
        try
        {
            listener.Start();
            return new PortForward(listener, dial);
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            try
            {
                _ = ForwardAsync(await _listener.AcceptSocketAsync());
            }
            catch (SocketException failure) when (failure.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset)
            {
                // The client disconnected before its connection was accepted.
            }
            catch (Exception closed) when (closed is SocketException or InvalidOperationException)
            {
                return;
            }
        }
    }

    private async Task ForwardAsync(Socket client)
    {
        using var _ = client;
        try
        {
            client.NoDelay = true;
            await using var stream = new NetworkStream(client);
            if (await Relay.RunAsync(stream, stream, await _dial(CancellationToken.None), CancellationToken.None)) return;
        }
        catch (Exception failure) when (failure is SocketException or IOException)
        {
            // The connection is reset below, which signals the failure to the client.
        }
        client.Close(timeout: 0);
    }
}
