using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Tests.Base.Clients.Elasticsearch;

public sealed class CopyDiagnosisTests
{
    /// <param name="decidersPerNode">The deciders that refuse each node.</param>
    [Theory]
    [InlineData("awareness filter same_shard+awareness", "filter")]
    [InlineData("data_tier disk_threshold same_shard+awareness", "disk_threshold")]
    [InlineData("filter shards_limit same_shard", "shards_limit")]
    [InlineData("disk_threshold+data_tier same_shard awareness", "awareness")]
    [InlineData("same_shard+enable enable+disk_threshold", "enable; disk_threshold")]
    [InlineData("data_tier data_tier", "data_tier")]
    public async Task Copy_ThatSeveralDecidersRefuse_IsExplainedByTheNodeThatShouldTakeIt(string decidersPerNode, string cause)
    {
        var decisions = decidersPerNode.Split(' ').Select(each => new
        {
            deciders = each.Split('+').Select(decider => new { decider, decision = "NO", explanation = decider }),
        });
        var explanation = new { can_allocate = "no", node_allocation_decisions = decisions };
        using var node = new ScriptedNode(200, JsonSerializer.Serialize(explanation));
        using var http = new HttpClient();
        var client = new ElasticsearchClient(http, [node.Address], LongTimeouts.Client);

        var diagnosis = await client.DiagnoseAsync(new("a", 0, false, ShardState.Unassigned, null, null), default);

        Assert.Equal(cause, diagnosis.Why);
    }
}
