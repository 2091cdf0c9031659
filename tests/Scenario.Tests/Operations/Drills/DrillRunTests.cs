using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Operations.Drills;

namespace Quorum.Scenarios.Operations.Drills;

/// <summary>Drills over the wire on simulated nodes; TestContainers does the same on real ones.</summary>
public sealed class DrillRunTests : LabScenario
{
    [Theory]
    [InlineData("node")]
    [InlineData("zone")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Drill_TakesSomethingAway_NothingIsLostAndAllComeBack(string kind)
    {
        var before = await Lab.TasksAsync();
        var outcome = await Lab.OutcomeOfAsync($"Drill --drill-kind {kind}");
        var result = Lab.LastResults.Drill.Measured!;
        Assert.True(result.Proof.Proved, outcome.Summary);
        Assert.Contains("restarted", result.Noticed);
        Assert.True(result.Proof.MostZonesDown <= 1, outcome.Summary);
        // A slot had two instances then, the terminated one and the new one, and no command found its way any more.
        var again = await Lab.MustDeployAsync();
        Assert.Equal(StageResult.Unchanged, again["RollService"].Result);
        var struck = before.Where(task => task.Contains($"service:{result.Slots[0]} ", StringComparison.Ordinal));
        Assert.Empty(struck.Intersect(await Lab.TasksAsync()));
    }

    [Fact]
    public async Task Drill_ShardWithoutReplica_IsRefusedByItsNameAndNothingIsTouched()
    {
        var before = await Lab.TasksAsync();
        var client = await Lab.ClientAsync();
        await client.CreateIndexAsync("solo", shards: 3, replicas: 0, default);

        var refused = await Lab.FailureOfAsync("Drill --drill-kind node --drill-slot es-b1");

        Assert.Contains("[solo]", refused.Summary);
        Assert.Contains("no replica", refused.Summary);
        Assert.Equal(before, await Lab.TasksAsync());
        await client.DeleteIndexAsync("solo", default);
    }

    [Fact]
    public void Drill_UnknownKind_NamesThoseThatThereAre()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var wrong = Assert.Throws<InputException>(new DrillCommand("meteor", null, WriteProbe: true).Check);
        Assert.Contains("node, instance, zone, pause, disk, cut", wrong.Message);
    }

    /// <summary>With security on, by both ways to the cluster.</summary>
    [Fact]
    [NeedsProcess("the bastion's shell", Tier.Scheduled)]
    public async Task RestoreDrill_ByEitherWay_BringsTheIndexBackWithTheSameChecksum()
    {
        string[] ways = ["--cluster-access direct", "--cluster-access ssm"];
        foreach (var way in ways)
            Assert.Equal((StageResult.Unchanged, "nothing to restore: no index has documents yet"), Told(await RestoreAsync(way)));
        var admin = await Lab.ClientAsync();
        await Lab.CreateIndexAsync("books");
        for (var number = 1; number <= 3; number++)
            await admin.CreateDocumentAsync("books", $"{number}", $$"""{"number":{{number}}}""", default);

        foreach (var way in ways)
        {
            var taken = await Lab.OutcomeOfAsync($"Snapshot {way}");
            Assert.Contains(
                taken.Facts, fact => fact.Key == "Repository" && fact.Value.EndsWith("verified by 3 nodes", StringComparison.Ordinal));
            var drill = await RestoreAsync($"--drill-index books {way}");
            Assert.Contains(drill.Facts, fact => fact is { Key: "Documents", Value: "3" });
            Assert.Contains("3 documents, the same checksum as the original", drill.Summary, StringComparison.Ordinal);
        }

        Assert.DoesNotContain(
            await admin.ShardsAsync(default), shard => shard.Index.StartsWith("quorum-restored-", StringComparison.Ordinal));
        await admin.DeleteIndexAsync("books", default);

        Task<StageOutcome> RestoreAsync(string options) => Lab.OutcomeOfAsync($"RestoreDrill {options}");

        static (StageResult, string) Told(StageOutcome outcome) => (outcome.Result, outcome.Summary);
    }
}
