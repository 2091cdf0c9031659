using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <summary>
/// Connects to the private addresses of the embedded AWS through a proxy. A direct connection is never used, because this machine may not
/// have those addresses, or another program may be using the port.
/// </summary>
internal sealed class EmbeddedNetwork(QuorumSettings settings)
{
    private const byte Socks4 = 4;
    private const byte ConnectCommand = 1;
    private const byte GrantedReply = 90;
    private const int ReplyBytes = 8;

    /// <returns>Null when running against real AWS.</returns>
    public static EmbeddedNetwork? Of(QuorumSettings settings) =>
        settings.Cloud == CloudKind.Local ? new(settings) : null;

    /// <summary>
    /// Connects through the embedded AWS's SOCKS proxy. .NET's own SOCKS client is not used, because it reports a refused connection as a
    /// proxy failure, so callers would not know to try the next node.
    /// </summary>
    public ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation) =>
        ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, cancellation);

    public async ValueTask<Stream> ConnectAsync(string host, int port, CancellationToken cancellation)
    {
        if (!IPAddress.TryParse(host, out var address)) throw new SocketException((int)SocketError.HostNotFound);

        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, settings.LocalPort, cancellation);
            var stream = new NetworkStream(socket, ownsSocket: true);

            byte[] request = [Socks4, ConnectCommand, (byte)(port >> 8), (byte)port, .. address.GetAddressBytes(), 0];
            await stream.WriteAsync(request, cancellation);

            var reply = new byte[ReplyBytes];
            await stream.ReadExactlyAsync(reply, cancellation);
            if (reply[1] != GrantedReply) throw new SocketException((int)SocketError.ConnectionRefused);

            return stream;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Returns the address to show the user: the given address if this machine can reach it, and otherwise a port on 127.0.0.1.
    /// </summary>
    /// <exception cref="StageException">The embedded AWS cannot open a port.</exception>
    public static async Task<Uri> ReachableUrlAsync(QuorumSettings settings, Uri address, CancellationToken cancellation)
    {
        if (settings.Cloud != CloudKind.Local || address.HostNameType != UriHostNameType.IPv4) return address;

        using var http = new LocalAccessKey(settings.LocalKeyFile).Client();
        var url = $"{settings.LocalEndpoint}/_quorum/publish?address={Uri.EscapeDataString(address.Authority)}";
        using var response = await http.PostAsync(url, null, cancellation);
        var body = await response.Content.ReadFromJsonAsync<JsonObject>(cancellation);
        if (!response.IsSuccessStatusCode)
            throw new StageException(
                $"The embedded AWS cannot open a port on this machine that forwards to {address}: {body?["message"]}",
                $"{Advice.To("LocalDown")}, then {Advice.To("LocalUp")}");

        return new Uri($"{address.Scheme}://{body?["address"]}");
    }

    /// <summary>Returns the URL on this machine of the application load balancer that forwards to a target group.</summary>
    public static async Task<string> BalancerUrlOfAsync(QuorumSettings settings, string targetGroup, CancellationToken cancellation)
    {
        using var http = new LocalAccessKey(settings.LocalKeyFile).Client();
        var body = await http.GetFromJsonAsync<JsonObject>($"{settings.LocalEndpoint}/_quorum/fronts/{targetGroup}", cancellation);
        return $"{body?["url"]}";
    }
}
