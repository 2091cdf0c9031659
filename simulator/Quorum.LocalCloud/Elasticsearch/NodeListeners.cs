using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Network;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Runs an HTTP listener on a free port of 127.0.0.1 for each node whose HTTP port is open. The simulated private network routes the node's
/// address to that port. A closed listener refuses connections, like a stopped process.
/// </summary>
/// <param name="onBindFailure">Called with the reason if a listener cannot start. It runs under the simulator's lock.</param>
internal sealed class NodeListeners(World world, Rest rest, NodeSecurities securities, Action<ElasticsearchNode, string> onBindFailure)
    : IAsyncDisposable
{
    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonSerializerOptions Indented = new(Compact) { WriteIndented = true };

    /// <summary><c>http.max_content_length</c>.</summary>
    private const long MaxContentLength = 100L << 20;

    /// <summary>
    /// The size in bytes above which responses are compressed. A real node also compresses smaller responses, but that would only slow down
    /// the simulator.
    /// </summary>
    private const int CompressionThreshold = 2048;

    private const int DefaultGzipLevel = 3;
    private const string Gzip = "gzip";

    private readonly Lock _gate = new();
    private readonly Dictionary<ElasticsearchNode, Listener> _open = [];
    private readonly List<Task> _closing = [];

    public void Open(ElasticsearchNode node)
    {
        lock (_gate)
        {
            if (_open.ContainsKey(node)) return;
            var listener = _open[node] = new Listener();
            // Look up the security settings now. Otherwise a node that stops immediately could be served without its certificate.
            var security = securities.Find(node);
            if (world.Options.Machine is { } machine)
            {
                listener.Route = machine.OpenNode(
                    node.Address, security?.Presented ?? [], call => ServeAsync(node, listener, call));
                return;
            }
            listener.Port = Task.Run(() => StartAsync(node, security, listener));
            try
            {
                var address = new IPEndPoint(IPAddress.Parse(node.Address), node.Start.HttpPort);
                listener.Route = world.Get<PrivateNetwork>().Open(address, listener.DialAsync);
            }
            catch (Exception e) when (e is SocketException or FormatException or ArgumentException)
            {
                ReportBindFailure(node, e);
            }
        }
    }

    public void Close(ElasticsearchNode node)
    {
        lock (_gate)
        {
            if (!_open.Remove(node, out var listener)) return;
            listener.Route?.Dispose();
            listener.Disconnect.Cancel();
            _closing.RemoveAll(task => task.IsCompleted);
            _closing.Add(Task.Run(() => StopAsync(listener)));
        }
    }

    public async ValueTask DisposeAsync()
    {
        Task[] all;
        lock (_gate)
        {
            foreach (var node in _open.Keys.ToArray()) Close(node);
            all = [.. _closing];
        }
        await Task.WhenAll(all);
    }

    private void ReportBindFailure(ElasticsearchNode node, Exception why) => world.Do(() => world.Queue.After(
        TimeSpan.Zero, () => onBindFailure(node, $"Failed to bind to {node.Address}:{node.Start.HttpPort}: {why.Message}")));

    private async Task<int?> StartAsync(ElasticsearchNode node, NodeSecurity? security, Listener listener)
    {
        try
        {
            var app = listener.App = Build(node, security, listener);
            await app.StartAsync();
            return new Uri(app.Urls.First()).Port;
        }
        catch (Exception e)
        {
            // Fail the node on any exception. If its task kept running without a port, clients would keep waiting for it.
            ReportBindFailure(node, e);
            return null;
        }
    }

    private WebApplication Build(ElasticsearchNode node, NodeSecurity? security, Listener listener)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0, listen =>
            {
                listen.Protocols = HttpProtocols.Http1;
                if (security is null) return;
                listen.UseHttps(security.Own, https => https.OnAuthenticate = (_, tls) =>
                    tls.ServerCertificateContext = security.Https ?? tls.ServerCertificateContext);
            });
            kestrel.Limits.MaxRequestBodySize = MaxContentLength;
            kestrel.AddServerHeader = false;
        });
        var app = builder.Build();
        app.RefuseWebPages();
        app.Run(context => ServeAsync(node, listener, context));
        return app;
    }

    private static async Task StopAsync(Listener listener)
    {
        await listener.Port;
        if (listener.App is not { } app) return;
        // Passing a cancelled token resets open connections immediately, as if the process had exited.
        await app.StopAsync(new CancellationToken(canceled: true));
        await app.DisposeAsync();
        listener.Disconnect.Dispose();
    }

    private async Task ServeAsync(ElasticsearchNode node, Listener listener, HttpContext context)
    {
        world.Touch();
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, listener.Disconnect.Token);
        try
        {
            var requestBody = context.Request.Body;
            if (context.Request.Headers.ContentEncoding == Gzip) requestBody = new GZipStream(requestBody, CompressionMode.Decompress);

            using var reader = new StreamReader(requestBody, Encoding.UTF8);
            var body = await reader.ReadToEndAsync(cancel.Token);
            // A stalled process does not respond, but the kernel still accepts connections.
            while (node.Paused) await Task.Delay(PausedPollInterval, world.Time, cancel.Token);
            var call = new RestCall(node, context.Request, body, cancel.Token);
            var reply = await rest.HandleAsync(call);
            if (!node.HttpOpen) { context.Abort(); return; }
            foreach (var warning in call.Warnings)
            {
                context.Response.Headers.Append("Warning", $"299 Quorum \"{warning}\"");
                world.Log.Write($"node {node.Name}: {call.Method} {call.Path}: {warning}");
            }
            await WriteAsync(context, reply, Compresses(node) && $"{context.Request.Headers.AcceptEncoding}".Contains(Gzip));
        }
        catch (OperationCanceledException)
        {
            context.Abort();
        }
        catch (Exception e)
        {
            // This is a bug in the simulator. Log the full exception and return an ordinary error to the client.
            world.Log.Write($"node {node.Name}: {context.Request.Method} {context.Request.Path}: {e}");
            await WriteAsync(context, new RestReply(500, new RestError(500, "exception", $"{e.GetType().Name}: {e.Message}").Body));
        }
    }

    private static readonly TimeSpan PausedPollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns true if the node compresses responses. With TLS, compression is off unless it is explicitly enabled.</summary>
    private bool Compresses(ElasticsearchNode node) =>
        node.Start.Settings.GetValueOrDefault("http.compression") is { } given ? given == "true" : securities.Find(node) is null;

    private static byte[] Compressed(byte[] bytes)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, new ZLibCompressionOptions { CompressionLevel = DefaultGzipLevel })) gzip.Write(bytes);
        return compressed.ToArray();
    }

    private static async Task WriteAsync(HttpContext context, RestReply reply, bool compresses = false)
    {
        context.Response.StatusCode = reply.Status;
        context.Response.Headers["X-elastic-product"] = "Elasticsearch";
        if (reply.Status == StatusCodes.Status401Unauthorized) context.Response.Headers.WWWAuthenticate = Guard.Challenges;
        var (type, text) = reply.Json is null
            ? (reply.Text is { Length: > 0 } ? "text/plain; charset=UTF-8" : "application/json", reply.Text ?? "")
            : ("application/json", reply.Json.ToJsonString(reply.Pretty ? Indented : Compact) + (reply.Pretty ? "\n" : ""));
        var bytes = Encoding.UTF8.GetBytes(text);
        if (compresses && bytes.Length > CompressionThreshold)
        {
            bytes = Compressed(bytes);
            context.Response.Headers.ContentEncoding = Gzip;
        }

        context.Response.ContentType = type;
        context.Response.ContentLength = bytes.Length;
        if (HttpMethods.IsHead(context.Request.Method)) return;
        await context.Response.Body.WriteAsync(bytes);
    }

    private sealed class Listener
    {
        public CancellationTokenSource Disconnect { get; } = new();
        public WebApplication? App { get; set; }
        public IDisposable? Route { get; set; }

        /// <summary>The listener's port, or null if the listener could not start.</summary>
        public Task<int?> Port { get; set; } = Task.FromResult<int?>(null);

        public async Task<Stream> DialAsync(CancellationToken cancellation) => await Port is { } port && !Disconnect.IsCancellationRequested
            ? await PrivateNetwork.DialLoopbackAsync(port, cancellation)
            : throw new SocketException((int)SocketError.ConnectionRefused);
    }
}
