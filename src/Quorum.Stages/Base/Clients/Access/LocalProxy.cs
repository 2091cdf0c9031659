using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Local;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <summary>
/// A port on 127.0.0.1 that forwards requests to the cluster the same way the pipeline reaches it. It speaks plain HTTP, which never leaves
/// this machine; the connection behind it has TLS where the cluster has. It acts as a user of the cluster, so it requires a token that
/// neither other users of this machine nor a page in a browser know.
/// </summary>
internal sealed class LocalProxy(HttpMessageInvoker http, IReadOnlyList<Uri> nodes, int port) : IDisposable
{
    public const string TokenHeader = "X-Quorum-Connect";
    private const int MaxBodyBytes = 32 << 20;
    private readonly HttpListener _listener = new();
    private readonly NodeFailover _nodes = new(http, nodes);
    private int _passed;

    /// <summary>32 hexadecimal digits, new for each proxy.</summary>
    public string Token { get; } = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));

    public Uri Address { get; } = new($"http://127.0.0.1:{port}/");

    /// <summary>Number of requests forwarded so far.</summary>
    public int Passed => Volatile.Read(ref _passed);

    /// <summary>The usual port, or any free one when another program has it.</summary>
    internal static int FreePort(int usual)
    {
        if (LocalPorts.IsFree(usual)) return usual;
        using var any = new TcpListener(IPAddress.Loopback, 0);
        any.Start();
        return ((IPEndPoint)any.LocalEndpoint).Port;
    }

    /// <exception cref="StageException">The port is taken.</exception>
    public void Start()
    {
        _listener.Prefixes.Add(Address.AbsoluteUri);
        try
        {
            _listener.Start();
        }
        catch (HttpListenerException e)
        {
            throw Taken(port, e);
        }
    }

    internal static StageException Taken(int port, Exception error) => new(
        $"The port {port} on 127.0.0.1 cannot be opened: {error.Message}",
        $"choose a free port: {Advice.Rerun.With("--connect-port", "N")}",
        error);

    /// <summary>Forwards requests until cancelled, which also ends the requests under way.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        using var stop = cancellation.Register(_listener.Abort);
        var open = new List<Task>();
        while (!cancellation.IsCancellationRequested)
        {
            HttpListenerContext context;
            try
            {
                context = await _listener.GetContextAsync();
            }
            catch (Exception e) when (e is HttpListenerException or ObjectDisposedException or InvalidOperationException)
            {
                break;
            }
            open.RemoveAll(task => task.IsCompleted);
            open.Add(PassAsync(context, cancellation));
        }
        await Task.WhenAll(open);
    }

    public void Dispose() => _listener.Close();

    private async Task PassAsync(HttpListenerContext context, CancellationToken cancellation)
    {
        try
        {
            if (!CryptographicOperations.FixedTimeEquals(
                    System.Text.Encoding.UTF8.GetBytes(context.Request.Headers[TokenHeader] ?? ""),
                    System.Text.Encoding.UTF8.GetBytes(Token)))
            {
                var why = $"the header {TokenHeader} is missing or has the wrong token: use the curl -K command that Connect printed";
                await AnswerAsync(context, HttpStatusCode.Unauthorized, why);
                return;
            }
            using var body = new MemoryStream();
            await context.Request.InputStream.CopyToAsync(body, cancellation);
            if (body.Length > MaxBodyBytes)
            {
                await AnswerAsync(context, HttpStatusCode.RequestEntityTooLarge, $"the body is larger than {MaxBodyBytes} bytes");
                return;
            }
            using var response = await SendAsync(context.Request, body.ToArray(), cancellation);
            Interlocked.Increment(ref _passed);
            context.Response.StatusCode = (int)response.StatusCode;
            if (response.Content.Headers.ContentType is { } type) context.Response.ContentType = type.ToString();
            var bytes = await response.Content.ReadAsByteArrayAsync(cancellation);
            context.Response.ContentLength64 = bytes.Length;
            if (context.Request.HttpMethod != "HEAD") await context.Response.OutputStream.WriteAsync(bytes, cancellation);
            context.Response.Close();
        }
        catch (HttpRequestException e)
        {
            await AnswerAsync(context, HttpStatusCode.BadGateway, e.Message);
        }
        catch (Exception e) when (e is OperationCanceledException or HttpListenerException or ObjectDisposedException or IOException)
        {
            context.Response.Abort();
        }
    }

    private async Task<HttpResponseMessage> SendAsync(HttpListenerRequest from, byte[] body, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(new HttpMethod(from.HttpMethod), new Uri(Address, from.RawUrl));
        if (body.Length > 0)
        {
            request.Content = new ByteArrayContent(body);
            if (MediaTypeHeaderValue.TryParse(from.ContentType, out var type)) request.Content.Headers.ContentType = type;
        }
        return await _nodes.SendAsync(request, cancellation);
    }

    private static async Task AnswerAsync(HttpListenerContext context, HttpStatusCode status, string reason)
    {
        try
        {
            var bytes = System.Text.Encoding.UTF8.GetBytes(new JsonObject { ["error"] = reason }.ToJsonString());
            context.Response.StatusCode = (int)status;
            context.Response.ContentType = "application/json";
            context.Response.ContentLength64 = bytes.Length;
            await context.Response.OutputStream.WriteAsync(bytes);
            context.Response.Close();
        }
        catch (Exception e) when (e is HttpListenerException or ObjectDisposedException or IOException)
        {
            // The client has gone.
        }
    }
}
