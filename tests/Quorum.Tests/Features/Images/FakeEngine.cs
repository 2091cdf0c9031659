using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Docker.DotNet;
using Quorum.Base.Clients.Docker;

namespace Quorum.Tests.Features.Images;

/// <summary>A Docker engine that sends the bytes that a test gives it, so that a stream can be cut anywhere.</summary>
internal sealed class FakeEngine : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource stop = new();

    /// <summary>Maps method and path to a raw answer; null closes the connection without one.</summary>
    private readonly Func<string, Reply?> answer;

    public FakeEngine(Func<string, Reply?> answer)
    {
        this.answer = answer;
        listener.Start();
        Address = $"http://127.0.0.1:{((IPEndPoint)listener.LocalEndpoint).Port}";
        _ = AcceptAsync();
    }

    public string Address { get; }

    public List<string> Requests { get; } = [];

    public List<string> Heads { get; } = [];

    public DockerEngine Open() => new(new DockerClientBuilder().WithEndpoint(new Uri(Address)).Build(), Address);

    public void Dispose()
    {
        stop.Cancel();
        listener.Dispose();
        stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var client = await listener.AcceptTcpClientAsync(stop.Token);
                _ = ServeAsync(client);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException or SocketException)
        {
            // The test is over.
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var connection = client;
        try
        {
            var stream = client.GetStream();
            var head = new StringBuilder();
            var one = new byte[1];
            while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
            {
                if (await stream.ReadAsync(one, stop.Token) == 0) return;
                head.Append((char)one[0]);
            }

            var line = head.ToString().Split("\r\n")[0].Split(' ');
            var request = $"{line[0]} {line[1].Split('?')[0]}";
            lock (Requests)
            {
                Requests.Add(request);
                Heads.Add(head.ToString());
            }

            var reply = answer(request);
            if (reply is null) return;
            if (reply.ReadBody)
            {
                var length = Regex.Match(head.ToString(), @"Content-Length: (\d+)", RegexOptions.IgnoreCase).Groups[1].Value;
                await stream.ReadExactlyAsync(new byte[int.Parse(length)], stop.Token);
            }
            var text = $"HTTP/1.1 {reply.Status} X\r\nContent-Type: application/json\r\nConnection: close\r\n";
            text += reply.Cut ? "Transfer-Encoding: chunked\r\n\r\n" : $"Content-Length: {Encoding.UTF8.GetByteCount(reply.Body)}\r\n\r\n";
            await stream.WriteAsync(Encoding.UTF8.GetBytes(text), stop.Token);
            if (reply.Cut) text = reply.Body.Length == 0 ? "" : $"{Encoding.UTF8.GetByteCount(reply.Body):x}\r\n{reply.Body}\r\n";
            else text = reply.Body;
            await stream.WriteAsync(Encoding.UTF8.GetBytes(text), stop.Token);
            if (reply.Silent) await Task.Delay(Timeout.Infinite, stop.Token);
        }
        catch (Exception error) when (error is OperationCanceledException or IOException or ObjectDisposedException)
        {
            // The client closed the connection, which some tests do on purpose.
        }
    }

    /// <param name="Cut">The answer is chunked and the connection closes without its end.</param>
    /// <param name="Silent">After the body, the connection stays open and silent.</param>
    internal sealed record Reply(int Status, string Body, bool ReadBody = false, bool Cut = false, bool Silent = false);

    public static Reply Messages(params string[] messages) => new(200, string.Concat(messages.Select(message => message + "\r\n")));

    public static Reply Build(params string[] messages) => Messages(messages) with { ReadBody = true };
}
