using Quorum.Models.Elasticsearch;
using Quorum.Rollout;
using Quorum.Rollout.Driving;

namespace Quorum.Rehearsal.Tests;

/// <summary>Tests which shard moves a roll cancels, and what a cancelled roll leaves behind.</summary>
public sealed class CancelTests
{
    private const string IncludedSetting = "index.routing.allocation.include._name";

    private readonly ModelRoll _roll = new(ModelRoll.Cluster(perZone: 2) with { AtRest = true });

    private ClusterModel Model => _roll.World.Search;

    private ElasticsearchNode Master => Model.Cluster!.Master!;

    private int CancelCount => _roll.Lines.Count(line => line.Contains("reroute cancel", StringComparison.Ordinal));

    [Theory]
    [InlineData(DecisionKind.Prepare, 0)]
    [InlineData(DecisionKind.Stop, 1)]
    [InlineData(DecisionKind.Start, 1)]
    internal void Roll_CancelledAfterAStep_KeepsOnlyTheRecordsOfNodesThatAreDown(DecisionKind step, int shutdownCount)
    {
        Assert.Throws<RollCancelledException>(() => _roll.Run(_roll.World.Goal(2), prepare: runner => runner.Hooks = new()
        {
            Events = new OnDecision(decision =>
            {
                if (decision.Kind == step) runner.Cancel();
            }),
        }));

        Assert.Equal(shutdownCount, Model.Cluster!.Shutdowns.Count);
    }

    [Fact]
    public void Roll_OfAQuietCluster_PollsFromTheBeginningOfEachStop()
    {
        List<Decision> decisions = [];

        _roll.Run(_roll.World.Goal(2), hooks: new() { Events = new OnDecision(decisions.Add) });

        Assert.Equal(Reads.Both, decisions.First(each => each.For == WaitFor.TaskStopped).Next);
    }

    /// <summary>Each move copies 1 MiB a second at most. Two moves of 110 MiB look long only if their bytes are added up.</summary>
    [Theory]
    [InlineData(1000, true, 2)]
    [InlineData(110, true, 0)]
    [InlineData(1000, false, 0)]
    public void MovesOfBothCopies_BesideAMissingReplica_AreCancelledOnlyIfLongAndInItsWay(
        long mebibytes, bool canAllocate, int expectedCancels)
    {
        Model.PutSettings(Master, Setting("cluster.routing.rebalance.enable", "none"));
        var large = CreateOnFirstSlot("large", mebibytes << 20);
        Model.PutIndexSettings(Master, large, Setting(IncludedSetting, "es-a1,es-b1"));
        _roll.PlayUntilGreen();
        Model.PutIndexSettings(Master, large, Setting(IncludedSetting, null));
        Model.PutSettings(Master, Setting("indices.recovery.max_bytes_per_sec", "1mb"));
        foreach (var copy in large.Shards[0].Copies)
            Assert.Equal(UpdateOutcome.Done, Model.Move(Master, copy, Model.Node(copy.Primary ? "es-a2" : "es-b2")!));
        var fresh = CreateOnFirstSlot("fresh", bytes: 0);
        Model.PutIndexSettings(Master, fresh, Setting(IncludedSetting, null));
        if (!canAllocate) Model.PutIndexSettings(Master, fresh, Setting("index.routing.allocation.enable", "primaries"));

        _roll.Run(_roll.World.Goal(2), ModelRoll.Quick with { RollBudget = TimeSpan.FromSeconds(90) });

        Assert.Equal(expectedCancels, CancelCount);
    }

    private IndexState CreateOnFirstSlot(string name, long bytes) =>
        Model.CreateIndex(Master, name, 1, 1, new Dictionary<string, string> { [IncludedSetting] = "es-a1" }, bytes)!;

    private static Dictionary<string, string?> Setting(string name, string? value) => new() { [name] = value };
}
