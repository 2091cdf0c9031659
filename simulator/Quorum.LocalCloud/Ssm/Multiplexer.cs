using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net.Sockets;
using Quorum.LocalCloud.Network;

namespace Quorum.LocalCloud.Ssm;

internal enum MuxCommand : byte { Open, Close, Push, KeepAlive }

/// <summary>A frame of smux version 1, the protocol that multiplexes many connections over one session.</summary>
internal sealed record MuxFrame(MuxCommand Command, uint Connection, byte[] Data)
{
    private const byte Version = 1;
    private const int LengthOffset = 2, ConnectionOffset = 4, HeaderBytes = 8;

    /// <exception cref="InvalidDataException">The data is not an smux version 1 frame.</exception>
    /// <exception cref="EndOfStreamException">The stream ended.</exception>
    public static async Task<MuxFrame> ReadAsync(Stream source)
    {
        var header = new byte[HeaderBytes];
        await source.ReadExactlyAsync(header);
        if (header is not [Version, <= (byte)MuxCommand.KeepAlive, ..]) throw new InvalidDataException("the data is not an smux v1 frame");
        var data = new byte[BinaryPrimitives.ReadUInt16LittleEndian(header.AsSpan(LengthOffset))];
        if (data.Length > 0) await source.ReadExactlyAsync(data);
        return new((MuxCommand)header[1], BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(ConnectionOffset)), data);
    }

    public byte[] ToBytes()
    {
        byte[] frame = [Version, (byte)Command, 0, 0, 0, 0, 0, 0, .. Data];
        BinaryPrimitives.WriteUInt16LittleEndian(frame.AsSpan(LengthOffset), (ushort)Data.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(frame.AsSpan(ConnectionOffset), Connection);
        return frame;
    }
}

/// <summary>Connects to the session's host for each connection that the client opens, and copies its bytes both ways.</summary>
internal sealed class Multiplexer(DataChannel channel, Dial dial)
{
    private const int MaxFrameBytes = 32 * 1024;
    private readonly ConcurrentDictionary<uint, Stream> _servers = [];

    public async Task RunAsync(Stream fromClient)
    {
        try
        {
            while (true) await HandleAsync(await MuxFrame.ReadAsync(fromClient));
        }
        catch (Exception e) when (DataChannel.IsConnectionFailure(e))
        {
            foreach (var server in _servers.Values) await server.DisposeAsync();
            await fromClient.DisposeAsync();
        }
    }

    private async Task HandleAsync(MuxFrame frame)
    {
        if (frame.Command == MuxCommand.Open) await OpenAsync(frame.Connection);
        if (!_servers.TryGetValue(frame.Connection, out var server)) return;
        try
        {
            if (frame.Command == MuxCommand.Push) await server.WriteAsync(frame.Data);
            else if (frame.Command == MuxCommand.Close) await server.DisposeAsync();
        }
        catch (Exception e) when (DataChannel.IsConnectionFailure(e))
        {
            // Only this connection failed, not the session. The task that reads from the connection notifies the client.
        }
    }

    private async Task OpenAsync(uint connection)
    {
        try
        {
            _ = CopyAsync(connection, _servers[connection] = await dial(CancellationToken.None));
        }
        catch (SocketException)
        {
            await channel.SendConnectErrorAsync();
            await SendAsync(MuxCommand.Close, connection, []);
        }
    }

    private async Task CopyAsync(uint connection, Stream server)
    {
        var buffer = new byte[MaxFrameBytes];
        try
        {
            while (await server.ReadAsync(buffer) is var read and > 0) await SendAsync(MuxCommand.Push, connection, buffer[..read]);
        }
        catch (Exception e) when (DataChannel.IsConnectionFailure(e))
        {
            // The client sees a connection reset as a normal close.
        }
        _servers.TryRemove(connection, out _);
        await server.DisposeAsync();
        await SendAsync(MuxCommand.Close, connection, []).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private Task SendAsync(MuxCommand command, uint connection, byte[] data) =>
        channel.SendDataAsync(new MuxFrame(command, connection, data).ToBytes());
}
