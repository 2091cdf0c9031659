using System.Net;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>
/// Deprecation warnings are detected through a .NET diagnostic event. If that event stopped firing, the end-to-end tests would silently
/// miss every warning.
/// </summary>
public sealed class DeprecationWatchTests
{
    [Fact]
    public async Task Warning_OnARequestOfOurs_IsSeen()
    {
        var address = new Uri($"http://127.0.0.1:{TestPorts.FindFree()}/");
        using var node = new HttpListener { Prefixes = { address.AbsoluteUri } };
        node.Start();
        using var http = new HttpMessageInvoker(new SocketsHttpHandler { UseProxy = false });
        using var watch = new DeprecationWatch();

        var flushing = new ElasticsearchClient(http, [address]).FlushAsync(default);
        var request = await node.GetContextAsync();
        request.Response.Headers["Warning"] = "299 Elasticsearch \"deprecated\"";
        request.Response.Close("{}"u8.ToArray(), willBlock: false);
        await flushing;

        Assert.Contains("POST /_flush: 299 Elasticsearch \"deprecated\"", watch.Warnings);
    }
}
