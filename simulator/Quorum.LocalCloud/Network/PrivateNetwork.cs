using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Quorum.LocalCloud.Network;

/// <summary>Opens a connection to one server.</summary>
/// <exception cref="SocketException">The server does not accept it.</exception>
internal delegate Task<Stream> Dial(CancellationToken cancellation);

/// <summary>
/// The VPC: knows the way to each private address. This machine need not have those addresses, and their ports may belong to other
/// programs. So nobody dials them: the pipeline and the bastion come through <see cref="SocksGateway"/>.
/// </summary>
internal sealed class PrivateNetwork
{
    private readonly ConcurrentDictionary<IPEndPoint, Server> _servers = new();

    /// <summary>Makes a server reachable until the result is disposed of. It gets the real address too, where that is possible.</summary>
    /// <exception cref="SocketException">Another server of this network has that address.</exception>
    public IDisposable Open(IPEndPoint address, Dial dial)
    {
        var server = new Server(this, address, dial);
        if (!_servers.TryAdd(address, server)) throw new SocketException((int)SocketError.AddressAlreadyInUse);
        server.OnThisMachine = PortForward.TryOpen(address, dial);
        return server;
    }

    /// <exception cref="SocketException">Nothing listens there.</exception>
    public Task<Stream> ConnectAsync(IPEndPoint address, CancellationToken cancellation) => _servers.TryGetValue(address, out var server)
        ? server.Dial(cancellation)
        : Task.FromException<Stream>(new SocketException((int)SocketError.ConnectionRefused));

    /// <summary>True when programs of this machine reach the server at its private address.</summary>
    public bool IsOnThisMachine(IPEndPoint address) => _servers.GetValueOrDefault(address)?.OnThisMachine is not null;

    /// <summary>The way to a server that listens on 127.0.0.1.</summary>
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

        public PortForward? OnThisMachine { get; set; }

        public void Dispose()
        {
            OnThisMachine?.Dispose();
            network._servers.TryRemove(KeyValuePair.Create(address, this));
        }
    }
}
