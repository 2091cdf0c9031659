using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;

namespace Build.Tests.Secrets;

/// <summary>
/// Between a run and the embedded AWS: passes everything on, but refuses to write parameters whose name has a given part, as AWS refuses a
/// value: by quoting it.
/// </summary>
internal sealed class QuotingProxy : IAsyncDisposable
{
    private const byte Socks4 = 4;

    private readonly TcpListener _front = new(IPAddress.Loopback, 0);
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly LoopbackServer _server;
    private readonly int _behind;
    private readonly string _part;
    private readonly Action<string> _quoted;

    /// <param name="quoted">Told each value before it is quoted.</param>
    public QuotingProxy(int behind, string part, Action<string> quoted)
    {
        (_behind, _part, _quoted) = (behind, part, quoted);
        _server = new LoopbackServer(PassAsync);
        _front.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_front.LocalEndpoint).Port;

    public async ValueTask DisposeAsync()
    {
        _front.Dispose();
        await _server.DisposeAsync();
        _http.Dispose();
    }

    // It ends with an exception when the listener is disposed of.
    private async Task AcceptAsync()
    {
        while (true) _ = RelayAsync(await _front.AcceptTcpClientAsync());
    }

    /// <summary>The embedded AWS's port also leads to the nodes. Those connections are not HTTP, and pass untouched.</summary>
    private async Task RelayAsync(TcpClient client)
    {
        using var run = client;
        using var next = new TcpClient { NoDelay = true };
        var first = new byte[1];
        await run.Client.ReceiveAsync(first, SocketFlags.Peek);
        await next.ConnectAsync(IPAddress.Loopback, first[0] == Socks4 ? _behind : _server.Port);
        await Task.WhenAny(run.GetStream().CopyToAsync(next.GetStream()), next.GetStream().CopyToAsync(run.GetStream()));
    }

    private async Task PassAsync(HttpListenerContext context)
    {
        using var body = new MemoryStream();
        await context.Request.InputStream.CopyToAsync(body);
        if (context.Request.Headers["X-Amz-Target"] == "AmazonSSM.PutParameter" && JsonNode.Parse(body.ToArray()) is { } asked && asked["Name"]!.ToString().Contains(_part, StringComparison.Ordinal))
        {
            var value = asked["Value"]!.ToString();
            _quoted(value);
            var refusal = new JsonObject
            {
                ["__type"] = "ValidationException",
                ["message"] = $"1 validation error detected: Value '{value}' at 'value' failed to satisfy constraint",
            };
            context.Response.StatusCode = (int)HttpStatusCode.BadRequest;
            context.Response.ContentType = "application/x-amz-json-1.1";
            await LoopbackServer.EndAsync(context, Encoding.UTF8.GetBytes(refusal.ToJsonString()));
            return;
        }
        using var request = new HttpRequestMessage(
            new HttpMethod(context.Request.HttpMethod), $"http://127.0.0.1:{_behind}{context.Request.RawUrl}");
        if (body.Length > 0 || context.Request.HttpMethod == "POST") request.Content = new ByteArrayContent(body.ToArray());
        foreach (var name in context.Request.Headers.AllKeys.OfType<string>().Where(name => name != "Content-Length"))
            if (!request.Headers.TryAddWithoutValidation(name, context.Request.Headers[name]))
                request.Content?.Headers.TryAddWithoutValidation(name, context.Request.Headers[name]);
        using var response = await _http.SendAsync(request);
        context.Response.StatusCode = (int)response.StatusCode;
        if (response.Content.Headers.ContentType is { } type) context.Response.ContentType = type.ToString();
        foreach (var (name, values) in response.Headers.Where(
            header => header.Key.StartsWith(
                "x-amzn-", StringComparison.OrdinalIgnoreCase))) context.Response.Headers[name] = string.Join(',', values);
        await LoopbackServer.EndAsync(context, await response.Content.ReadAsByteArrayAsync());
    }
}
