using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Ssm;

namespace Quorum.LocalCloud.Network;

/// <summary>
/// Provides a cluster address for programs that do not use the SOCKS proxy, such as curl or applications. If the private address is
/// unreachable from this machine, a port on 127.0.0.1 forwards to the cluster. The port number is reused after a restart, because users
/// save it in their own files.
/// </summary>
internal sealed class PublishedPort(World world, Inventory inventory, PrivateNetwork network) : IStatePart, IAsyncDisposable
{
    private PortForward? _forward;
    private int _port;

    public string Name => "published";

    /// <summary>
    /// Adds <c>POST /_quorum/publish?address=127.A.B.C:9200</c>, which returns the local address to use for a private address.
    /// </summary>
    public static void Map(WebApplication app, World world)
    {
        var published = new PublishedPort(world, world.Get<Inventory>(), world.Get<PrivateNetwork>());
        world.Set(published);
        world.State.Add(published);
        world.Queue.After(TimeSpan.Zero, published.Reopen);
        app.MapOwn("POST", "publish", context =>
        {
            var requested = IPEndPoint.Parse($"{context.Request.Query["address"]}");
            return Task.FromResult<object>(new { address = $"{world.Do(() => published.Publish(requested))}" });
        });
    }

    public void Write(Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, new { port = _port });

    public void Read(JsonElement json) => _port = json.GetProperty("port").GetInt32();

    public ValueTask DisposeAsync()
    {
        _forward?.Dispose();
        return ValueTask.CompletedTask;
    }

    private void Reopen()
    {
        if (_port != 0) _forward ??= Open(_port);
    }

    private IPEndPoint Publish(IPEndPoint address)
    {
        if (network.IsDirectlyReachable(address)) return address;
        _forward ??= Open(_port) ?? Open(0) ?? throw new RefusedException("no port on 127.0.0.1 is free");
        _port = _forward.Address.Port;
        world.State.Changed(Name);
        return _forward.Address;
    }

    private PortForward? Open(int port) => PortForward.TryOpen(new(IPAddress.Loopback, port), DialAsync);

    /// <summary>Connects to the load balancer or, if the cluster has none, to the first node that accepts the connection.</summary>
    private async Task<Stream> DialAsync(CancellationToken cancellation)
    {
        var site = world.Do(() => inventory.Sites[0]);
        var addresses = world.Do<string[]>(() => site.Balancer is null
            ? [.. inventory.SlotsOf(site).Select(each => each.Address)]
            : [inventory.BalancerAddressOf(site)]);
        foreach (var address in addresses)
        {
            try
            {
                return await network.ConnectAsync(new(IPAddress.Parse(address), BastionCommand.HttpPort), cancellation);
            }
            catch (SocketException)
            {
                // Try the next node.
            }
        }
        throw new SocketException((int)SocketError.ConnectionRefused);
    }
}
