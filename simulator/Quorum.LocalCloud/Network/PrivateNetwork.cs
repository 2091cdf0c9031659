using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Quorum.LocalCloud.Network;

/// <summary>Opens a connection to one server.</summary>
/// <exception cref="SocketException">The server does not accept the connection.</exception>
internal delegate Task<Stream> Dial(CancellationToken cancellation);

/// <summary>
/// Simulates the VPC by routing each private address to its server. The pipeline and the bastion connect through <see cref="SocksGateway"/>
/// instead of directly, because this machine may not have those addresses, or other programs may be using the ports.
/// </summary>
internal sealed class PrivateNetwork
{
    private readonly ConcurrentDictionary<IPEndPoint, Server> _servers = new();

    /// <summary>
    /// Makes a server reachable in the simulated network until the result is disposed of. If possible, also listens on the same address on
    /// this machine.
    /// </summary>
    /// <exception cref="SocketException">Another server of this network has that address.</exception>
    public IDisposable Open(IPEndPoint address, Dial dial)
    {
        var server = new Server(this, address, dial);
        if (!_servers.TryAdd(address, server)) throw new SocketException((int)SocketError.AddressAlreadyInUse);
        server.LocalForward = PortForward.TryOpen(address, dial);
        return server;
    }

    /// <exception cref="SocketException">No server is listening at the address.</exception>
    public Task<Stream> ConnectAsync(IPEndPoint address, CancellationToken cancellation) => _servers.TryGetValue(address, out var server)
        ? server.Dial(cancellation)
        : Task.FromException<Stream>(new SocketException((int)SocketError.ConnectionRefused));

    /// <summary>Returns whether programs on this machine can connect directly to the server's private address.</summary>
    public bool IsDirectlyReachable(IPEndPoint address) => _servers.GetValueOrDefault(address)?.LocalForward is not null;

    /// <summary>Connects to a server that listens on 127.0.0.1.</summary>
    public static async Task<Stream> DialLoopbackAsync(int port, CancellationToken cancellation)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private sealed class Server(PrivateNetwork network, IPEndPoint address, Dial dial) : IDisposable
    {
        public Dial Dial => dial;

        public PortForward? LocalForward { get; set; }

        public void Dispose()
        {
            LocalForward?.Dispose();
            network._servers.TryRemove(KeyValuePair.Create(address, this));
        }
    }
}
