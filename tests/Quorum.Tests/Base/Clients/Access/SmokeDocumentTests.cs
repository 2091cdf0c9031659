using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Access;
using Quorum.Infra;
using Quorum.Infra.Components;

namespace Quorum.Tests.Base.Clients.Access;

/// <summary>What is sent for a request as the smoke user, against the document that takes it.</summary>
public sealed class SmokeDocumentTests
{
    private static readonly InfraConfig Config = new() { ClusterName = "q", Region = "eu-west-1", AccountId = "000000000000" };

    private static readonly SsmAccessOptions Options = new("quorum-smoke-b", "/quorum/q/users/quorum-smoke-b", "/quorum/q/ca-certificate")
    {
        Document = SmokeDocument.Name(Config.ClusterName),
    };

    [Theory]
    [InlineData("GET", "/", null)]
    [InlineData("GET", "/_cluster/state/metadata,routing_table?filter_path=metadata.indices.*.state,routing_table&local=true", null)]
    [InlineData("POST", "/_cluster/allocation/explain", "{\"index\":\"it's\",\"shard\":0}")]
    [InlineData("GET", "/it's%20%C3%BC/_count?q=a+b~(c)", null)]
    public async Task Call_OfARequest_FitsTheDocumentsParameters(string method, string path, string? body)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), $"https://es-a1.q.internal:9200{path}");
        if (body is not null) request.Content = new StringContent(body, new MediaTypeHeaderValue("application/json", "utf-8"));
        var script = BastionCall.Of([await BastionRequest.OfAsync(request, default)], Options);
        foreach (var call in new[] { script.First, script.ForChunk(20_000) })
        {
            Assert.Equal("q-smoke", call.Document);
            var known = JsonNode.Parse(SmokeDocument.Content(Config))!["parameters"]!.AsObject();
            foreach (var (name, definition) in known)
            {
                if (!call.Parameters.TryGetValue(name, out var values)) Assert.NotNull(definition!["default"]);
                else if (definition!["allowedValues"] is JsonArray allowed)
                    Assert.Contains(allowed, value => (string)value! == values.Single());
                else Assert.Matches(new Regex((string)definition["allowedPattern"]!), values.Single());
            }
            Assert.Empty(call.Parameters.Keys.Except(known.Select(one => one.Key)));
        }
    }
}
