using System.Text.Json.Nodes;

namespace Quorum.Scenarios.Operations.Roll;

public sealed class NodeGroupTests : LabScenario
{
    private const int MaxPolls = 600;

    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Groups_DeployedThenGivenASlotAndLargerVolumes_RestartNobody()
    {
        await DeployAsync(hotSlots: 2, volumeSize: 500);
        var before = await Lab.TasksAsync();

        await DeployAsync(hotSlots: 3, volumeSize: 600);

        Assert.StartsWith("service:es-hot-c1 ", Assert.Single((await Lab.TasksAsync()).Except(before)));
        var nodes = (await (await Lab.ClientAsync()).NodesAsync(default)).ToDictionary(node => node.Name);
        Assert.Empty(nodes["es-a-name-of-20-letters-a1"].Roles);
        Assert.Equal(["data_content", "data_hot", "ingest"], nodes["es-hot-c1"].Roles.Order());
        Assert.Equal("fast", nodes["es-hot-c1"].Settings["node.attr.storage"]);
        await Lab.UntilAlarmAsync("es-hot-a1/down", "OK");
        using var http = await Lab.HttpAsync();
        for (var poll = 1; await DiskBytesAsync(http, nodes["es-hot-a1"].Id) != 600L << 30; poll++)
        {
            Assert.True(poll < MaxPolls, "the file system did not grow");
            await Lab.PauseAsync();
        }

        Task DeployAsync(int hotSlots, int volumeSize) => Lab.MustAsync("Deploy", "--node-groups", $$"""
            {
              "master": { "InstanceType": "m7g.large" },
              "hot": { "Roles": "data_hot data_content ingest", "Count": {{hotSlots}}, "VolumeSize": {{volumeSize}},
                       "Attributes": { "storage": "fast" } },
              "a-name-of-20-letters": { "Roles": [], "Count": 1 }
            }
            """.ReplaceLineEndings(""));
    }

    private static async Task<long> DiskBytesAsync(HttpClient http, string node) =>
        (long)JsonNode.Parse(await http.GetStringAsync("/_nodes/stats/fs"))!["nodes"]![node]!["fs"]!["total"]!["total_in_bytes"]!;
}
