using Quorum.LocalCloud.Elasticsearch;
using Quorum.Models.Elasticsearch;

namespace Quorum.Scenarios.Busy;

/// <summary>Tests the nightly checks on a healthy cluster that is doing other work at the same time.</summary>
public sealed class NightlyLoadTests : LabScenario
{
    private const string SmallIndex = "small";

    internal override Shape Shape => Shape.WithBooks;

    private ClusterModel Model => Lab.World.Get<SimulatedNodes>().Model;

    /// <summary>Repeats the drill, and deletes the index at a different step each time.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Drill_WhoseIndexIsDeletedMeanwhile_ProvesAnother()
    {
        await Lab.FillAsync(SmallIndex, documents: 5, replicas: 1);
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("PUT", $"/{Lab.Books}/_doc/later?refresh=true", """{"title":"Later"}""");
        var savedState = await Lab.SaveAsync();

        foreach (var step in (string[])["restoring", "removing", "reading", "snapshot quorum-drill"])
        {
            await Lab.RestoreAsync(savedState);
            var drill = await Lab.RunAsync(["RestoreDrill"], new() { OnOutput = text => DeleteAt(text, step) });

            Assert.True(drill.Succeeded, drill.Output);
            Assert.Contains($"{SmallIndex} was restored from snapshot", drill.Output);
        }

        void DeleteAt(string text, string step)
        {
            if (text.Contains(step, StringComparison.Ordinal)) Lab.World.Do(() => Model.DeleteIndex(Model.Cluster!.Master!, Lab.Books));
        }
    }

    [Theory]
    [InlineData(true, "5 documents, the same checksum")]
    [InlineData(false, "books could not be compared")]
    public async Task Drill_WhoseIndexIsWrittenToAllTheTime_ProvesAnotherOrWarns(bool hasOtherIndex, string expectedText)
    {
        if (hasOtherIndex) await Lab.FillAsync(SmallIndex, documents: 5, replicas: 1);
        await Lab.MustAsync("Snapshot");
        var client = await Lab.ClientAsync();

        var drill = Lab.MustAsync("RestoreDrill");
        for (var number = 0; !drill.IsCompleted; number++)
        {
            await client.CreateDocumentAsync(Lab.Books, $"later-{number}", """{"title":"Later"}""", Lab.Cancellation);
            await Lab.Clock.Delay(TimeSpan.FromMilliseconds(10), Lab.Cancellation);
        }

        Assert.Contains(expectedText, (await drill).Output.ReplaceLineEndings(" "));
    }

    [Fact]
    public async Task Smoke_WhileAShrunkIndexGetsItsReplicaForAnHour_Passes()
    {
        await Lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"indices.recovery.max_bytes_per_sec":"100kb"}}""");
        Lab.World.Do(() => Model.CreateIndex(Model.Cluster!.Master!, "shrink-logs", bytesPerShard: 400 << 20));
        await Lab.PauseAsync();

        var smoke = await Lab.MustAsync("Smoke --write-probe false");

        Assert.Contains(
            "yellow only because the copies of new shards are still being created: shrink-logs[0]", smoke.Output.ReplaceLineEndings(" "));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task WriteProbe_WhileMovesTakeEveryTurnToRecover_WaitsForItsReplica()
    {
        const string slowRecoverySettings = """
            {"persistent":{"indices.recovery.max_bytes_per_sec":"1mb","cluster.routing.allocation.node_concurrent_recoveries":1}}
            """;
        Lab.World.Do(() => Model.CreateIndex(Model.Cluster!.Master!, "large", shards: 3, bytesPerShard: 100 << 20));
        await Lab.UntilShardsSettleAsync();
        await Lab.SendAsync("PUT", "/_cluster/settings", slowRecoverySettings);
        var moves = Lab.World.Do(() => Model.Cluster!.Index("large")!.Shards.Count(shard =>
            Model.Cluster.Nodes.Exists(node => Model.Move(node, shard.Primary, node) == UpdateOutcome.Done)));
        Assert.True(moves > 1, "too few copies move");

        var startedAt = Lab.Clock.Now;
        await Lab.MustAsync("Smoke --write-probe true");

        Assert.True(Lab.Clock.Now - startedAt > TimeSpan.FromMinutes(1), "the probe's replica did not have to wait");
    }
}
