using System.Net;
using Quorum.Elasticsearch;

namespace Quorum.Stories.Real;

/// <summary>The watch relies on a diagnostic event of .NET. Without that event it would see nothing, and every trial would pass.</summary>
public sealed class DeprecationWatchTests
{
    [Fact]
    public async Task Warning_OnARequestOfOurs_IsSeen()
    {
        var address = new Uri($"http://127.0.0.1:{TestPorts.Free()}/");
        using var node = new HttpListener { Prefixes = { address.AbsoluteUri } };
        node.Start();
        using var http = new HttpMessageInvoker(new SocketsHttpHandler { UseProxy = false });
        using var watch = new DeprecationWatch();

        var flushing = new ElasticsearchClient(http, [address]).FlushAsync(default);
        var asked = await node.GetContextAsync();
        asked.Response.Headers["Warning"] = "299 Elasticsearch \"deprecated\"";
        asked.Response.Close("{}"u8.ToArray(), willBlock: false);
        await flushing;

        Assert.Contains("POST /_flush: 299 Elasticsearch \"deprecated\"", watch.Warnings);
    }
}
