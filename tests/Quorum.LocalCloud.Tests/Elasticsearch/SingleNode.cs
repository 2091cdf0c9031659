using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>One simulated node that the tests of a class share. Each test uses index names of its own.</summary>
public sealed class SingleNode : IAsyncLifetime
{
    private const string Name = "es-a1";

    private int _nameCount;

    internal SimulatedCluster Cluster { get; } = new([Name]);

    public async ValueTask InitializeAsync() => await Cluster.StartAllAsync();

    /// <summary>Returns a name that is no prefix of another one.</summary>
    public string NewName() => $"index{Interlocked.Increment(ref _nameCount)}x";

    /// <param name="request">The HTTP method and path, separated by a space.</param>
    public Task<NodeAnswer> SendAsync(string request, string? body = null)
    {
        var parts = request.Split(' ', 2);
        return Cluster.SendAsync(Name, parts[0], parts[1], body);
    }

    public async Task<JsonNode> MustAsync(string request, string? body = null)
    {
        var answer = await SendAsync(request, body);
        Assert.True(answer.Status < 300, $"{request}: {answer.Text}");
        return answer.Json!;
    }

    public async Task<string> CreateAsync(string mappings = "{}", string settings = "{}")
    {
        var name = NewName();
        await MustAsync($"PUT /{name}", $$"""{"settings":{{settings}},"mappings":{{mappings}}}""");
        return name;
    }

    public async Task<int> CountAsync(string indices) => (int)(await MustAsync($"GET /{indices}/_count"))["count"]!;

    public static void AssertJson(string expected, JsonNode? actual) =>
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), actual), $"Expected {expected}, but got {actual?.ToJsonString()}.");

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
