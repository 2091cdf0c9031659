using System.Diagnostics;
using System.IO.Pipelines;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Ssm;

/// <summary>
/// The SSM agent's side of a session's WebSocket. After the handshake, both sides send numbered messages and acknowledge them.
/// </summary>
internal sealed class DataChannel(WebSocket socket, PortSession session)
{
    private const int PayloadBytes = 1024, MaxFrameBytes = 16 * 1024;
    private const byte TerminateFlag = 2, ConnectErrorFlag = 3;

    /// <summary>
    /// The SSM agent pauses after each message, which limits a session to 1 MB per second. Timers are too coarse for such short pauses, so
    /// the simulator combines several into one.
    /// </summary>
    private static readonly TimeSpan PausePerMessage = TimeSpan.FromMilliseconds(1), ShortestPause = TimeSpan.FromMilliseconds(20);

    private readonly SemaphoreSlim _sendLock = new(1), _streamLock = new(1);
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly byte[] _receiveBuffer = new byte[MaxFrameBytes];
    private TimeSpan _throttledUntil;
    private long _nextSequence;

    /// <summary>Runs until the session ends or the client disconnects.</summary>
    public async Task RunAsync()
    {
        var data = new Pipe();
        using var closeOnEnd = session.Ended.Register(() => _ = CloseAsync());
        try
        {
            var openRequest = JsonNode.Parse((await ReceiveAsync()).Span) as JsonObject;
            if (!session.TryConsumeToken($"{openRequest?["TokenValue"]}")) return;
            _ = ForwardAsync(data.Reader.AsStream());
            var requestedAction = new { ActionType = "SessionType", ActionParameters = new { SessionType = "Port", session.Properties } };
            var request = new { AgentVersion = "3.3.2299.0", RequestedClientActions = new[] { requestedAction } };
            await SendSequencedAsync(PayloadKind.HandshakeRequest, JsonSerializer.SerializeToUtf8Bytes(request));
            await ReadAsync(data.Writer);
        }
        catch (Exception e) when (IsConnectionFailure(e) || e is JsonException)
        {
            // As on AWS, the session stays open until it is terminated or reaches its idle timeout.
        }
        finally
        {
            await data.Writer.CompleteAsync();
        }
    }

    internal static bool IsConnectionFailure(Exception e) =>
        e is IOException or InvalidDataException or WebSocketException or OperationCanceledException or ObjectDisposedException;

    public Task SendDataAsync(byte[] bytes) => SendSequencedAsync(PayloadKind.Data, bytes);

    public Task SendConnectErrorAsync() => SendSequencedAsync(PayloadKind.Flag, [0, 0, 0, ConnectErrorFlag]);

    private async Task ForwardAsync(Stream fromClient)
    {
        await new Multiplexer(this, session.Dial).RunAsync(fromClient);
        socket.Abort();
    }

    private async Task ReadAsync(PipeWriter data)
    {
        for (var expectedSequence = 0L; ;)
        {
            var message = ChannelMessage.Parse((await ReceiveAsync()).Span);
            // The Session Manager plugin resends a message until it is acknowledged, but cannot handle a duplicate acknowledgement while it
            // sets up its port.
            if (message.Type != ChannelMessage.Input || message.Sequence > expectedSequence) continue;
            if (message.Sequence < expectedSequence && message.Kind == PayloadKind.HandshakeResponse) continue;
            await SendJsonAsync(ChannelMessage.Acknowledge, new
            {
                AcknowledgedMessageType = message.Type,
                AcknowledgedMessageId = message.Id,
                AcknowledgedMessageSequenceNumber = message.Sequence,
                IsSequentialMessage = true,
            });
            if (message.Sequence < expectedSequence) continue;
            expectedSequence++;
            session.Touch();
            if (message.Kind == PayloadKind.HandshakeResponse) await SendSequencedAsync(PayloadKind.HandshakeComplete, "{}"u8.ToArray());
            else if (message.Kind == PayloadKind.Data) await data.WriteAsync(message.Payload);
            else if (message is { Kind: PayloadKind.Flag, Payload: [0, 0, 0, TerminateFlag] }) session.End();
        }
    }

    private async Task<Memory<byte>> ReceiveAsync()
    {
        for (var length = 0; length < _receiveBuffer.Length;)
        {
            var part = await socket.ReceiveAsync(_receiveBuffer.AsMemory(length), CancellationToken.None);
            if (part.MessageType == WebSocketMessageType.Close) throw new EndOfStreamException();
            length += part.Count;
            if (part.EndOfMessage) return _receiveBuffer.AsMemory(0, length);
        }
        throw new InvalidDataException("a frame is too long");
    }

    private async Task SendSequencedAsync(PayloadKind kind, byte[] bytes)
    {
        await _streamLock.WaitAsync();
        try
        {
            foreach (var payload in bytes.Chunk(PayloadBytes))
            {
                session.Touch();
                await SendAsync(new(ChannelMessage.Output, _nextSequence++, kind, payload, Guid.NewGuid()));
                var now = _clock.Elapsed;
                _throttledUntil = (_throttledUntil > now ? _throttledUntil : now) + PausePerMessage;
                if (_throttledUntil - now >= ShortestPause) await Task.Delay(_throttledUntil - now);
            }
        }
        finally
        {
            _streamLock.Release();
        }
    }

    private async Task CloseAsync()
    {
        await SendJsonAsync(ChannelMessage.Closed, new { SessionId = session.Id, MessageType = ChannelMessage.Closed, Output = "" })
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // Give the client time to close the connection before aborting it.
        await Task.Delay(TimeSpan.FromSeconds(1));
        socket.Abort();
    }

    private Task SendJsonAsync(string type, object content) =>
        SendAsync(new(type, 0, PayloadKind.None, JsonSerializer.SerializeToUtf8Bytes(content), Guid.NewGuid()));

    private async Task SendAsync(ChannelMessage message)
    {
        await _sendLock.WaitAsync();
        try
        {
            await socket.SendAsync(message.ToFrame(DateTimeOffset.UtcNow), WebSocketMessageType.Binary, true, CancellationToken.None);
        }
        finally
        {
            _sendLock.Release();
        }
    }
}
