using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Build.Tests.Aws;

/// <summary>
/// A TLS-inspecting company proxy on loopback. It terminates TLS with its own certificate, and responds without forwarding the request.
/// </summary>
internal sealed class InspectingProxy : IDisposable
{
    private const string LengthHeader = "Content-Length:";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly SslServerAuthenticationOptions _tls;
    private readonly Func<string, string> _respond;

    /// <param name="pems">The proxy's certificates and key, as returned by <see cref="TeamCa.Issue"/>.</param>
    /// <param name="respond">Returns the response body for a request body.</param>
    public InspectingProxy(string[] pems, Func<string, string> respond)
    {
        var certificate = X509Certificate2.CreateFromPem(pems[3], pems[2]);
        var chain = SslStreamCertificateContext.Create(certificate, [X509Certificate2.CreateFromPem(pems[1])], offline: true);
        _tls = new() { ServerCertificateContext = chain };
        _respond = respond;
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Url => $"http://{_listener.LocalEndpoint}";

    /// <summary>The bodies of the requests that the proxy decrypted.</summary>
    public ConcurrentQueue<string> DecryptedBodies { get; } = new();

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true) _ = RespondAsync(await _listener.AcceptTcpClientAsync());
    }

    private async Task RespondAsync(TcpClient client)
    {
        await using var tls = new SslStream(client.GetStream());
        try
        {
            await ReadAsync(client.GetStream());
            await client.GetStream().WriteAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray());
            await tls.AuthenticateAsServerAsync(_tls);

            var request = await ReadAsync(tls);
            DecryptedBodies.Enqueue(request);
            var body = _respond(request);
            var head = $"HTTP/1.1 200 OK\r\nConnection: close\r\nDocker-Content-Digest: sha256:{new string('a', 64)}";
            await tls.WriteAsync(Encoding.UTF8.GetBytes($"{head}\r\n{LengthHeader} {body.Length}\r\n\r\n{body}"));
        }
        catch (Exception error) when (error is IOException or AuthenticationException)
        {
            // The client has refused the certificate.
        }
    }

    private static async Task<string> ReadAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        char[] body = [];
        while ((await reader.ReadLineAsync() ?? throw new EndOfStreamException()) is { Length: > 0 } line)
        {
            if (line.StartsWith(LengthHeader, StringComparison.Ordinal)) body = new char[int.Parse(line[LengthHeader.Length..], null)];
        }

        if (body.Length > 0) await reader.ReadBlockAsync(body);
        return new(body);
    }
}
