using System.Net;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Slots;

namespace Quorum.Tests.Rollout;

/// <summary>
/// In Elasticsearch 9.2 and later, a node returns its local copy of the cluster state, even if it can no longer reach the master.
/// </summary>
public sealed class CutOffNodeTests
{
    [Fact]
    public async Task ShardTable_OfANodeThatIsCutOff_IsNotBelieved()
    {
        var goal = Make.Goal(3, 1);
        using var http = new HttpMessageInvoker(new StubHandler(FirstIsCutOff.Respond));
        var client = new ElasticsearchClient(
            http, [.. goal.Slots.Select(slot => new Uri($"http://{slot.Name}.invalid:9200"))], LongTimeouts.Client);

        var observed = await new ClusterReader(client, goal, [], new ShardTable(), Make.Now).ReadAsync(default);

        Assert.Equal("es-b1", goal.Names(Assert.Single(observed.Shards).Started));
    }

    /// <summary>
    /// A fake cluster in which es-a1 still reports the replica on es-c1 as started, although the master knows that the replica has failed.
    /// </summary>
    private static class FirstIsCutOff
    {
        private const string Nodes = """ "nodes":{"a":{"name":"es-a1"},"b":{"name":"es-b1"},"c":{"name":"es-c1"}} """;
        private const string Started = """{"state":"STARTED","primary":false,"node":"c","allocation_id":{"id":"2"}}""";
        private const string Unassigned = """{"state":"UNASSIGNED","primary":false}""";

        public static HttpResponseMessage Respond(HttpRequestMessage request)
        {
            var isCutOff = request.RequestUri!.Host == "es-a1.invalid";
            var (status, body) = request.RequestUri.Segments.Select(part => part.Trim('/')).ToArray() switch
            {
                [_, "_cluster", "health"] when isCutOff => (HttpStatusCode.ServiceUnavailable, "{}"),
                [_, "_cluster", "health"] => (HttpStatusCode.OK, """{"status":"yellow","number_of_nodes":3}"""),
                [_, "_cluster", "state", "version"] => (HttpStatusCode.OK, "{}"),
                [_, "_cluster", "state", ..] => (HttpStatusCode.OK, State(isCutOff ? Started : Unassigned)),
                [_, "_nodes", not "shutdown", ..] => (HttpStatusCode.OK, $"{{{Nodes}}}"),
                [_, "_snapshot", ..] => (HttpStatusCode.OK, """{"snapshots":[]}"""),
                _ => (HttpStatusCode.OK, "{}"),
            };
            return StubHandler.Response(body, status);
        }

        private static string State(string replica) => $$"""
            {
              "cluster_uuid":"ours", "master_node":"b", {{Nodes}},
              "metadata":{ "indices":{ "logs":{ "in_sync_allocations":{ "0":["1","2"] } } } },
              "routing_table":{ "indices":{ "logs":{ "shards":{
                "0":[{ "state":"STARTED", "primary":true, "node":"b", "allocation_id":{ "id":"1" } }, {{replica}}]
              } } } }
            }
            """;
    }
}
