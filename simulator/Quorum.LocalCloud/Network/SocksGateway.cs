using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Quorum.LocalCloud.Network;

/// <summary>
/// Serves a SOCKS4 proxy on the HTTP port of the embedded AWS. The proxy connects only to the simulated private network. The first byte of
/// a connection identifies the protocol. Unlike a forwarded port, a proxy can report that a node refused the connection, so the client
/// knows that its request was never sent.
/// </summary>
internal sealed class SocksGateway(PrivateNetwork network, ConnectionDelegate http)
{
    private const byte Version = 4, Connect = 1, Granted = 90, Refused = 91;

    /// <summary>
    /// The length of a SOCKS4 request: version, command, port, address, and the zero byte that terminates an empty user name.
    /// </summary>
    private const int RequestBytes = 9;

    public async Task HandleAsync(ConnectionContext connection)
    {
        var closeRequested = connection.Features.Get<IConnectionLifetimeNotificationFeature>()!.ConnectionClosedRequested;
        try
        {
            if (!await IsSocksAsync(connection.Transport.Input, closeRequested)) await http(connection);
            else if (!await ForwardAsync(connection.Transport, closeRequested)) connection.Abort();
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            connection.Abort();
        }
    }

    private static async Task<bool> IsSocksAsync(PipeReader input, CancellationToken cancellation)
    {
        var buffer = (await input.ReadAsync(cancellation)).Buffer;
        var isSocks = buffer.FirstSpan is [Version, ..];
        input.AdvanceTo(buffer.Start);
        return isSocks;
    }

    private async Task<bool> ForwardAsync(IDuplexPipe client, CancellationToken cancellation)
    {
        var (input, output) = (client.Input.AsStream(leaveOpen: true), client.Output.AsStream(leaveOpen: true));
        var request = new byte[RequestBytes];
        await input.ReadExactlyAsync(request, cancellation);
        var server = await DialAsync(request, cancellation);
        // This write needs no cancellation, because the pipe buffers such a short reply without blocking.
        await output.WriteAsync(new byte[] { 0, server is null ? Refused : Granted, 0, 0, 0, 0, 0, 0 }, CancellationToken.None);
        return server is null || await Relay.RunAsync(input, output, server, cancellation);
    }

    private async Task<Stream?> DialAsync(byte[] request, CancellationToken cancellation)
    {
        if (request is not [Version, Connect, .., 0]) return null;
        var address = new IPEndPoint(new IPAddress(request.AsSpan(4, 4)), BinaryPrimitives.ReadUInt16BigEndian(request.AsSpan(2)));
        try
        {
            return await network.ConnectAsync(address, cancellation);
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
