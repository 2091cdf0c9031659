using System.Text;
using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>Tests API keys on simulated nodes. Each expected response comes from a real Elasticsearch 8.19.21 node.</summary>
public sealed class ApiKeyTests : IAsyncLifetime
{
    private const string KeysPath = "/_security/api_key", Owner = "owner";

    private readonly RecordedCluster _cluster = new(ApiSpecification.Version8);
    private HttpMessageInvoker _owner = null!;

    public async ValueTask InitializeAsync()
    {
        await _cluster.StartAsync();
        await _cluster.MustSendAsync("PUT", "/books");
        await _cluster.MustSendAsync("PUT", "/films");
        await LetOwnerReadAsync("books");
        await _cluster.Client.PutUserAsync(Owner, new("/password", RecordedCluster.Password), "own", default);
        _owner = _cluster.LogIn(Owner);
    }

    public ValueTask DisposeAsync()
    {
        _owner.Dispose();
        return _cluster.DisposeAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Key_WhateverHappensToItsOwner_KeepsItsPermissionsUntilItIsUpdatedOrInvalidated()
    {
        var (id, key) = await CreateKeyAsync("""{"name":"all"}""", _owner);
        var (_, filmsKey) = await CreateKeyAsync("""
            {"name":"greedy","role_descriptors":{"r":{"indices":[{"names":["films"],"privileges":["all"]}]}}}
            """, _owner);
        Assert.Equal((403, 403), await SearchStatusesAsync(filmsKey));

        await LetOwnerReadAsync("films");
        Assert.Equal((200, 403), await SearchStatusesAsync(key));

        Assert.Equal(404, await StatusAsync($"PUT {KeysPath}/{id} {{}}"));
        Assert.Equal(200, await StatusAsync($"PUT {KeysPath}/{id} {{}}", _owner));
        Assert.Equal((403, 200), await SearchStatusesAsync(key));

        await _cluster.Client.DeleteUserAsync(Owner, default);
        Assert.Equal((403, 200), await SearchStatusesAsync(key));

        await _cluster.Client.InvalidateApiKeysOfAsync(Owner, default);
        Assert.Equal((401, 401), await SearchStatusesAsync(key));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Requests_AtTheEdges_GetTheStatusOfARealNode()
    {
        var (id, key) = await CreateKeyAsync("""{"name":"own"}""", _owner);
        var (unprivilegedId, unprivilegedKey) = await CreateKeyAsync("""{"name":"narrow","role_descriptors":{"none":{}}}""");
        var (expiredId, expired) = await CreateKeyAsync("""{"name":"expired","expiration":"0ms"}""");
        (int Status, HttpMessageInvoker? Login, string Request)[] expected =
        [
            (403, unprivilegedKey, "GET /"),
            (200, unprivilegedKey, $"GET {KeysPath}?id={unprivilegedId}"),
            (403, unprivilegedKey, $"GET {KeysPath}?owner=true"),
            (400, unprivilegedKey, "GET /_security/user/_privileges"),
            (403, unprivilegedKey, $$"""DELETE {{KeysPath}} {"ids":["{{unprivilegedId}}"],"owner":true}"""),
            (403, unprivilegedKey, """POST /_security/user/elastic/_password {"password":"another-one"}"""),
            (401, expired, "GET /"),
            (400, null, $"PUT {KeysPath}/{expiredId} {{}}"),
            (401, _cluster.LogInWithKey("xx!"), "GET /"),
            (401, _cluster.LogInWithKey(Convert.ToBase64String(Encoding.UTF8.GetBytes($"{id}:wrong"))), "GET /"),
            (400, key, $$"""POST {{KeysPath}} {"name":"derived"}"""),
            (200, key, $$$$"""POST {{{{KeysPath}}}} {"name":"derived","role_descriptors":{"none":{}} }"""),
            (400, key, $"PUT {KeysPath}/{id} {{}}"),
            (403, _owner, $"GET {KeysPath}"),
            (403, _owner, $"GET {KeysPath}?username={Owner}"),
            (200, _owner, $"GET {KeysPath}?owner=true"),
            (403, _owner, $$"""DELETE {{KeysPath}} {"ids":["{{id}}"]}"""),
            (404, null, $"GET {KeysPath}?id=unknown"),
            (200, null, $"GET {KeysPath}?name=unknown"),
            (400, null, $"GET {KeysPath}?username={Owner}&id={id}"),
            (400, null, $"POST {KeysPath} {{}}"),
            (400, null, $$"""POST {{KeysPath}} {"name":"_x"}"""),
            (400, null, $$"""POST {{KeysPath}} {"name":"x","expiration":"9"}"""),
            (400, null, $$"""POST {{KeysPath}} {"name":"x","metadata":{"_a":1} }"""),
            (400, null, $$"""POST {{KeysPath}} {"name":"x","role_descriptors":{"r":{"cluster":["nope"]} } }"""),
            (400, null, $$"""POST {{KeysPath}} {"name":"x","role_descriptors":{"r":{"metadata":{"_reserved":true} } } }"""),
            (400, null, $$"""POST {{KeysPath}} {"name":"x","role_descriptors":{"r":{"foo":1} } }"""),
            (400, null, $"DELETE {KeysPath} {{}}"),
            (400, null, $$"""DELETE {{KeysPath}} {"ids":[]}"""),
            (200, null, $$"""DELETE {{KeysPath}} {"ids":["unknown"]}"""),
            (200, _owner, $$"""DELETE {{KeysPath}} {"ids":["{{id}}"],"owner":true}"""),
            (401, key, "GET /"),
            (400, _owner, $"PUT {KeysPath}/{id} {{}}"),
        ];

        foreach (var (status, login, request) in expected) Assert.Equal((request, status), (request, await StatusAsync(request, login)));
    }

    private Task LetOwnerReadAsync(string index) => _cluster.MustSendAsync("PUT", "/_security/role/own", $$"""
        {"cluster":["manage_own_api_key"],"indices":[{"names":["{{index}}"],"privileges":["read"]}]}
        """);

    private async Task<(string Id, HttpMessageInvoker Login)> CreateKeyAsync(string body, HttpMessageInvoker? owner = null)
    {
        var answer = await _cluster.SendAsync("POST", KeysPath, body, owner);
        Assert.True(answer.Status == 200, answer.Text);

        var key = JsonNode.Parse(answer.Text)!;
        return ($"{key["id"]}", _cluster.LogInWithKey($"{key["encoded"]}"));
    }

    private async Task<(int Books, int Films)> SearchStatusesAsync(HttpMessageInvoker login) =>
        (await StatusAsync("GET /books/_search", login), await StatusAsync("GET /films/_search", login));

    /// <param name="request">The method, path and body, separated by spaces.</param>
    private async Task<int> StatusAsync(string request, HttpMessageInvoker? login = null)
    {
        var parts = request.Split(' ', 3);
        return (await _cluster.SendAsync(parts[0], parts[1], parts.ElementAtOrDefault(2), login)).Status;
    }
}
