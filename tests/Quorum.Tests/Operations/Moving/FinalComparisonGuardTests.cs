using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Operations.Moving;
using Quorum.Tests.Operations.Restore;

namespace Quorum.Tests.Operations.Moving;

public sealed class FinalComparisonGuardTests
{
    [Fact]
    public async Task SecondCopy_FromAnotherSnapshot_IsAnObstacle()
    {
        ShardStatistics[] shards = [new("books", 0, "p", 1, 1, 0), new("films", 0, "p", 1, 1, 0)];
        ShardOrigin[] origins = [new("films", 0, "snapshot", "older", 1, 1)];
        var node = new StubHandler(_ => StubHandler.Response(JsonSerializer.Serialize(shards, JsonSerializerOptions.Web)));
        var client = new ElasticsearchClient(new(node), [new("http://node.test")], LongTimeouts.Client);
        var request = new MoveRequest("old/", ["*"], [], null, null, IsFinalRound: true);
        var target = RestorePlanTests.CreateTarget("books", "8.17.2");
        var plan = new MovePlan(request, "old", new("saved", "SUCCESS", []), target, shards.ToLookup(shard => shard.Index));
        var comparison = new FinalComparison(client, plan, origins.ToLookup(origin => origin.Index), default);
        var copies = shards.Select(shard => new IndexSettings(shard.Index, new Dictionary<string, string>()));

        var obstacles = await comparison.DifferencesAsync([.. copies], oldCluster: null);

        Assert.Contains("was not restored from snapshot saved", $"{Assert.Single(obstacles)}");
    }
}
