using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Tests.Base.Clients.Elasticsearch;

/// <summary>Elasticsearch 8 logs a deprecation warning for a reroute request unless the request sets <c>metric=none</c>.</summary>
public sealed class RerouteTests
{
    private readonly List<string> _queries = [];
    private string _version = "";

    [Theory]
    [InlineData("7.17.29", false)]
    [InlineData("8.19.21", true)]
    [InlineData("9.5.3", false)]
    public async Task Reroute_OnAVersion_HasTheMetricOnlyOnVersion8(string version, bool hasMetric)
    {
        _version = version;
        var client = new ElasticsearchClient(new(new StubHandler(Respond)), [new("http://127.0.0.1:1")], LongTimeouts.Client);

        await client.RetryFailedCopiesAsync(default);

        Assert.Equal([hasMetric], _queries.Select(query => query.Contains("metric=none")));
    }

    private HttpResponseMessage Respond(HttpRequestMessage request)
    {
        if (request.RequestUri!.AbsolutePath == "/_cluster/reroute") _queries.Add(request.RequestUri.Query);

        var answer = $$$"""{"acknowledged":true,"version":{"number":"{{{_version}}}"}}""";
        return StubHandler.Response(answer);
    }
}
