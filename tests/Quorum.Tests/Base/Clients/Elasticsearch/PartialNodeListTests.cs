using System.Text;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Features.Smoke;
using Quorum.Tests.Rollout;

namespace Quorum.Tests.Base.Clients.Elasticsearch;

/// <summary>
/// Tests reading the node list while the security index is unavailable. A long-running node has the login cached, but a recently started
/// node cannot find the user's role.
/// </summary>
public sealed class PartialNodeListTests
{
    private const string Reason = "action [cluster:monitor/nodes/info[n]] is unauthorized for user [quorum-smoke-a] "
        + "with effective roles [] (assigned roles [quorum_smoke] were not found)";

    private const string Refusal = $$"""{"type":"security_exception","reason":"{{Reason}}"}""";

    private const string Partial = $$$"""
        {"_nodes":{"total":2,"successful":1,"failed":1,"failures":[{"type":"failed_node_exception","caused_by":{{{Refusal}}} }]},
         "nodes":{"a":{"name":"es-a1"} } }
        """;

    private const string Complete = """{"_nodes":{"total":2,"failed":0},"nodes":{"a":{"name":"es-a1"},"b":{"name":"es-b1"}}}""";

    [Theory]
    [InlineData(200, Partial)]
    [InlineData(403, $$"""{"error":{{Refusal}} }""")]
    public async Task Refusal_PassedOnByAnOldNode_IsRetriedWithTheRescueLoginOnlyWhileTheIndexIsUnavailable(int status, string answer)
    {
        Assert.Equal(["es-a1", "es-b1"], (await NodesAsync("UNASSIGNED")).Select(node => node.Name));

        var refused = await Assert.ThrowsAsync<ElasticsearchException>(() => NodesAsync("STARTED"));
        Assert.Contains("were not found", refused.Message, StringComparison.Ordinal);

        async Task<IReadOnlyList<NodeInfo>> NodesAsync(string securityShardState)
        {
            var clusterState = """{"master_node":"a","routing_table":{"indices":{".security-7":{"shards":{"0":[{"state":"?"}]}}}}}""";
            var rescueHandler = Stub(path => (200, path.Contains("_nodes") ? Complete : clusterState.Replace("?", securityShardState)));
            using var http = new HttpMessageInvoker(
                new RescueHandler(() => Task.FromResult<HttpMessageHandler?>(rescueHandler))
                {
                    InnerHandler = Stub(_ => (status, answer))
                });
            return await ClientOf(http).NodesAsync(default);
        }
    }

    [Fact]
    public async Task Observations_WithoutTheRescueLogin_HaveNoNodesAndReportWhy()
    {
        const string why = "1 of 2 nodes failed: security_exception";
        using var http = new HttpMessageInvoker(Stub(path => path.Split('/') switch
        {
            [_, "_nodes", not "shutdown", ..] => (200, Partial),
            [_, "_cluster", "health"] => (200, """{"status":"red","number_of_nodes":2}"""),
            [_, "_cluster", "state", ..] => (200, """{"master_node":"a","nodes":{"a":{"name":"es-a1"},"b":{"name":"es-b1"}}}"""),
            [_, "_cat", "master"] => (200, """[{"node":"es-a1"}]"""),
            [_, "_cat", ..] => (200, "[]"),
            _ => (200, "{}"),
        }));
        var client = ClientOf(http);
        var adapter = new ElasticsearchAdapter(_ => new(client.Nodes), _ => client, Foundation.SystemClock.Instance);

        var smokeObservation = await SmokeObservation.ReadAsync(client, tls: false, Make.Now, default);
        var rollObservation = await adapter.ReadAsync(Make.Goal(3, 1), null!, default);

        Assert.Contains(why, smokeObservation.Nodes.Error, StringComparison.Ordinal);
        Assert.True(smokeObservation.Nodes.IsPartial);
        Assert.Contains(why, rollObservation.Unread, StringComparison.Ordinal);
    }

    [Fact]
    public void Scan_OfDamagedResponses_NeverThrows()
    {
        var random = new Random(54);
        var bytes = Encoding.UTF8.GetBytes(Partial);
        var stillPartial = 0;

        for (var round = 0; round < 5000; round++)
        {
            var damaged = bytes[..random.Next(bytes.Length / 2, bytes.Length + 1)];
            damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
            if (PartialResponse.WhatIsMissing(damaged, []) is not null) stillPartial++;
        }

        Assert.InRange(stillPartial, 1, 4999);
    }

    private static ElasticsearchClient ClientOf(
        HttpMessageInvoker http) => new(http, [new Uri("http://es-a1.invalid:9200")], LongTimeouts.Client);

    private static StubHandler Stub(Func<string, (int Status, string Body)> respond) => new(request =>
    {
        var (status, body) = respond(request.RequestUri!.AbsolutePath);
        return StubHandler.Response(body, (System.Net.HttpStatusCode)status);
    });
}
