using Quorum.LocalCloud.Elasticsearch;

namespace Quorum.Scenarios.Busy;

/// <summary>Tests that a command is not refused when a new index briefly has no started shard copy, as after a rollover.</summary>
public sealed class NewIndexTests : LabScenario
{
    [Theory]
    [InlineData("WipeSlot --slot-to-wipe es-a1", "es-a1")]
    [InlineData("WipeSlot --slot-to-wipe es-a1 --new-volume", "es-a1")]
    [InlineData("Drill --drill-kind node", null)]
    public async Task Command_WhileANewIndexStarts_WaitsForItAndGetsDone(string command, string? stoppedSlot)
    {
        if (stoppedSlot is not null) await Lab.StopAsync(stoppedSlot);

        var model = Lab.World.Get<SimulatedNodes>().Model;
        await Lab.UntilAsync(() => Task.FromResult(model.Cluster is { Master: { } master } && model.HasMaster(master)));
        Lab.World.Do(() => model.CreateIndex(model.Cluster!.Master!, "fresh", shards: 30, replicas: 1));

        var run = await Lab.RunAsync(command);

        Assert.True(run.Succeeded, run.Output);
    }
}
