using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Tests.Base.Clients.Elasticsearch;

/// <summary>
/// Checks that the client avoids the requests that caused a deprecation warning on Elasticsearch 9.5.3. The tests on real nodes detect any
/// other deprecated request.
/// </summary>
public sealed class DeprecatedRequestTests : IDisposable
{
    private const string UserIndexResponse = """{"books":{"settings":{"index.number_of_replicas":"1"}}}""";
    private const string SystemIndexResponse = """{"metadata":{"indices":{".security-7":{"settings":{"index.number_of_replicas":"2"}}}}}""";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task LocalState_OfANode_IsRequestedWithTheApiOfVersion8()
    {
        using var node = new ScriptedNode(200, "{}");

        await new ElasticsearchClient(_http, [node.Address], LongTimeouts.Client).LocalViewAsync(default);

        var request = Assert.Single(node.Requests);
        Assert.Contains("local=true", request.Path);
        Assert.Contains("compatible-with=8", request.Headers);
    }

    [Fact]
    public async Task Settings_OfSystemIndices_ComeFromTheClusterState()
    {
        using var node = new ScriptedNode(request => request.Path.Split('?')[0] switch
        {
            "/*,-.*/_settings" => new Reply(200, UserIndexResponse),
            "/_cluster/state/metadata/.*" => new Reply(200, SystemIndexResponse),
            _ => new Reply(400, """{"error":"this request accesses system indices"}"""),
        });

        var indices = await new ElasticsearchClient(_http, [node.Address], LongTimeouts.Client).IndexSettingsAsync(default);

        Assert.Equal([".security-7 2", "books 1"], indices.Select(index => $"{index.Name} {index["index.number_of_replicas"]}"));
    }
}
