using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Quorum.Tests.Base.Clients.Elasticsearch;

/// <param name="DeclaredBytes">A wrong Content-Length: a larger one than the body means a truncated answer.</param>
/// <param name="Silent">Reads the request and never answers.</param>
public sealed record Reply(int Status, string Body, long? DeclaredBytes = null, bool Silent = false);

public sealed record Request(string Method, string Path, string Body, string Headers)
{
    public override string ToString() => $"{Method} {Path} {Body}";
}

/// <summary>A node on loopback that answers from a script. Speaks just enough HTTP/1.1, with one request per connection.</summary>
public sealed class ScriptedNode : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _end = new();
    private readonly Func<Request, Reply> _script;
    private readonly X509Certificate2? _certificate;

    public ScriptedNode(Func<Request, Reply> script, X509Certificate2? certificate = null)
    {
        (_script, _certificate) = (script, certificate);
        _listener.Start();
        Address = new Uri($"http{(certificate is null ? "" : "s")}://127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}/");
        _ = AcceptAsync();
    }

    public ScriptedNode(int status, string body) : this(_ => new Reply(status, body))
    {
    }

    public Uri Address { get; }

    public ConcurrentQueue<Request> Requests { get; } = new();

    /// <summary>An address on which nothing listens.</summary>
    public static Uri Nobody()
    {
        using var node = new ScriptedNode(200, "");
        return node.Address;
    }

    public void Dispose()
    {
        _end.Cancel();
        _listener.Stop();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true) _ = AnswerAsync(await _listener.AcceptTcpClientAsync(_end.Token));
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException or SocketException)
        {
        }
    }

    private async Task AnswerAsync(TcpClient connection)
    {
        using (connection)
        {
            try
            {
                await using var stream = await OpenAsync(connection.GetStream());
                var request = await ReadAsync(stream);
                Requests.Enqueue(request);
                var reply = _script(request);
                if (reply.Silent) await Task.Delay(Timeout.Infinite, _end.Token);
                var length = reply.DeclaredBytes ?? Encoding.UTF8.GetByteCount(reply.Body);
                await stream.WriteAsync(Encoding.UTF8.GetBytes(
                    $"HTTP/1.1 {reply.Status} X\r\nContent-Type: application/json\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n{reply.Body}"));
            }
            catch (Exception e) when (e is IOException or AuthenticationException or OperationCanceledException or ObjectDisposedException)
            {
            }
        }
    }

    private async Task<Stream> OpenAsync(NetworkStream plain)
    {
        if (_certificate is null) return plain;
        var tls = new SslStream(plain);
        await tls.AuthenticateAsServerAsync(_certificate);
        return tls;
    }

    private async Task<Request> ReadAsync(Stream stream)
    {
        var bytes = new List<byte>();
        var one = new byte[1];
        while (!(bytes.Count >= 4 && bytes[^1] == '\n' && bytes[^2] == '\r' && bytes[^3] == '\n'))
        {
            if (await stream.ReadAsync(one, _end.Token) == 0) throw new IOException("closed");
            bytes.Add(one[0]);
        }
        var head = Encoding.ASCII.GetString([.. bytes]);
        var first = head.Split(' ', 3);
        const string length = "Content-Length:";
        var given = head.Split("\r\n").FirstOrDefault(line => line.StartsWith(length, StringComparison.OrdinalIgnoreCase));
        var body = new byte[given is null ? 0 : int.Parse(given[length.Length..])];
        await stream.ReadExactlyAsync(body, _end.Token);
        return new(first[0], first[1], Encoding.UTF8.GetString(body), head);
    }
}
