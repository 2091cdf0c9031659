using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace Quorum.Testing;

/// <summary>A webhook on this machine that keeps the JSON which is posted to it.</summary>
internal sealed class Inbox : IAsyncDisposable
{
    private readonly LoopbackServer _server;

    public Inbox() => _server = new(async context =>
    {
        Messages.Enqueue((await JsonNode.ParseAsync(context.Request.InputStream))!);
        await LoopbackServer.EndAsync(context, []);
    });

    public ConcurrentQueue<JsonNode> Messages { get; } = new();

    public string Url => $"http://127.0.0.1:{_server.Port}/hook";

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
