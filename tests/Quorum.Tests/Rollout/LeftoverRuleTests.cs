using Quorum.Rollout;
using Quorum.Rollout.Cases;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Tests.Rollout;

/// <summary>Tests each condition of the roll's rules about settings that people leave behind.</summary>
public sealed class LeftoverRuleTests
{
    private const string Allocation = "cluster.routing.allocation.", Enable = Allocation + "enable";
    private const string Note = "cluster.metadata.quorum-overrides." + Enable;
    private static readonly Goal Goal = Make.Goal(3, 1);
    private static readonly CopyView Missing = new(ClusterSnapshot.Nowhere, Primary: false, CopyState.Unassigned, InSync: false);
    private static readonly ShardView Yellow = new("logs", 0, [.. Make.Shard("logs", 0, 0, 1).Copies, Missing]);

    [Theory]
    [InlineData("t", "p", "f", "t", "Transient")]
    [InlineData(null, "p", "f", "p", "Persistent")]
    [InlineData(null, null, "f", "f", "File")]
    public void Setting_InSeveralPlaces_HasTheValueThatElasticsearchApplies(
        string? transient, string? persistent, string file, string value, string source)
    {
        var found = Layers(transient, persistent, file).Find(Enable)!;

        Assert.Equal((value, source), (found.Value, $"{found.Source}"));
    }

    [Theory]
    [InlineData(Enable, "NONE", true)]
    [InlineData(Enable, "all", false)]
    [InlineData("cluster.blocks.read_only", "true", true)]
    [InlineData("cluster.blocks.read_only", "false", false)]
    [InlineData(Allocation + "node_concurrent_outgoing_recoveries", "0", true)]
    [InlineData(Allocation + "node_concurrent_outgoing_recoveries", "10", false)]
    [InlineData(Allocation + "node_initial_primaries_recoveries", "0", true)]
    [InlineData(Allocation + "awareness.attributes", "zone, rack", true)]
    [InlineData(Allocation + "awareness.attributes", "zone", false)]
    [InlineData(Allocation + "exclude._name", "es-a1,es-b1", true)]
    [InlineData(Allocation + "exclude._name", "es-a1", false)]
    [InlineData(Allocation + "exclude._name", "es-a1,es-b1,es-b1.by-quorum", false)]
    [InlineData(Allocation + "disk.threshold_enabled", "false", false)]
    public void Roll_UnderAClusterSetting_HaltsOnlyIfItCouldNotFinish(string name, string value, bool halts)
    {
        var decision = Decide(Make.Persistent(name, value));

        Assert.Equal(halts ? DecisionKind.Halt : DecisionKind.OpenSet, decision.Kind);
        if (halts) Assert.Contains($$$"""{"persistent":{"{{{name}}}":null}}""", decision.Why!.WayOut);
    }

    [Theory]
    [InlineData("7", true)]
    [InlineData("8", false)]
    [InlineData("-1", false)]
    public void ShardLimit_WithoutRoomForQuorumsOwnShards_IsDisabling(string limit, bool isDisabling) =>
        Assert.Equal(isDisabling, DisablingSettings.Find(Make.Persistent(DisablingSettings.ShardLimit, limit), [_ => "a"]).Any());

    [Theory]
    [InlineData("9.1.0", true, "all", null, true)]
    [InlineData("8.19.0", false, "all", null, true)]
    [InlineData("8.19.0", true, "all", null, false)]
    [InlineData("8.19.0", true, "all", "none", false)]
    [InlineData("9.1.0", true, null, "all", false)]
    public void Roll_UnderATransientValue_HaltsIfItWillNeedTheSetting(
        string version, bool hasRecords, string? transient, string? persistent, bool halts)
    {
        var goal = Make.Goal(3, 1, version: version);
        var settings = Layers(transient, persistent);
        var observed = Make.Calm(goal, "8.19.0", cluster => cluster with { Settings = settings, ShutdownRecordsUsable = hasRecords });

        var found = Make.Rule("no-leftovers").Check(new(observed, goal, Policy.Default), SlotSet.Of(0));

        Assert.Equal(halts, found?.WayOut.Contains($$$"""{"transient":{"{{{Enable}}}":null}}""") == true);
    }

    [Fact]
    public void CleanUp_OfARestrictionThatATransientValueHides_ResetsIt()
    {
        var settings = Layers("all", "primaries");
        var observed = Make.Calm(
            Goal, cluster: cluster => cluster with { Settings = settings }, record: record => record with { AllocationSet = true });

        Assert.Equal(DecisionKind.Unsuppress, Decider.CleanUp(observed, Goal, Policy.Default)?.Kind);
    }

    [Theory]
    [InlineData("a node has the file", $"{Enable}=all {Note}=all")]
    [InlineData("the team has a persistent value", $"{Note}=all")]
    [InlineData("nothing restarts", "")]
    [InlineData("the last node has the file", "")]
    [InlineData("no node has the file", $"{Note}= {Enable}=")]
    [InlineData("a slot is away", "")]
    [InlineData("the team has changed the override", $"{Note}=")]
    public void Override_OfAFileSetting_LastsAsLongAsTheFile(string situation, string writes)
    {
        var hasBegun = situation is not ("a node has the file" or "the team has a persistent value" or "nothing restarts");
        var hasFile = !hasBegun || situation == "the last node has the file";
        var goal = hasBegun || situation == "nothing restarts" ? Make.Goal(3, 1, revision: 1) : Goal;
        Dictionary<string, string> persistent = hasBegun ? new() { [Note] = "all", [Enable] = "all" } : [];
        if (situation.StartsWith("the team", StringComparison.Ordinal)) persistent[Enable] = "ALL";

        var observed = Make.Calm(goal, cluster: cluster => cluster with
        {
            Settings = new() { Persistent = persistent },
            Nodes = cluster.Nodes.SetItem(2, cluster.Nodes[2]! with { Settings = Layers(file: hasFile ? "primaries" : null).File }),
            Joined = situation == "a slot is away" ? SlotSet.Of(0, 2) : goal.All,
        });

        var found = FileOverrides.WritesFor(new(observed, goal, Policy.Default));
        Assert.Equal(writes, string.Join(' ', found.Select(write => $"{write.Key}={write.Value}")));
    }

    [Theory]
    [InlineData("same_shard|same_shard|filter", "filter")]
    [InlineData("same_shard filter|awareness disk_threshold|same_shard", "awareness")]
    [InlineData("same_shard|same_shard|", null)]
    [InlineData("same_shard|same_shard|node_version", "same_shard")]
    [InlineData("same_shard|throttling|node_version", null)]
    [InlineData("same_shard enable|same_shard enable|enable", null)]
    public void Refusal_OfACopy_LastsOnlyIfItDoesOnEveryNode(string decidersByNode, string? cause)
    {
        var nodes = decidersByNode.Split('|').Select(deciders =>
            new NodeDecision("", false, deciders.Split(' ', StringSplitOptions.RemoveEmptyEntries).ToDictionary(name => name)));

        Assert.Equal(cause, LastingRefusal.Of(Yellow, [.. nodes])?.Decider);
    }

    [Theory]
    [InlineData("other shards move", true)]
    [InlineData("a slot is away", false)]
    [InlineData("a copy of the shard moves", false)]
    [InlineData("a copy of the shard recovers", false)]
    [InlineData("the copy has a node by now", false)]
    [InlineData("ILM shrinks the index", false)]
    [InlineData("Quorum drains a slot", false)]
    [InlineData("the free node is not upgraded yet", false)]
    public void WaitForGreen_AfterALastingRefusal_HaltsUnlessSomethingMayChange(string situation, bool halts)
    {
        var shard = situation switch
        {
            "a copy of the shard moves" => WithFirstCopy(CopyState.Relocating),
            "a copy of the shard recovers" => WithFirstCopy(CopyState.Initializing),
            "the copy has a node by now" => Make.Shard("logs", 0, 0, 1, 2),
            _ => Yellow,
        };
        var version = ElasticsearchVersion.Parse(situation == "the free node is not upgraded yet" ? "8.16.0" : "8.17.2");
        var observed = Make.Calm(
            Goal,
            cluster: cluster => cluster with
            {
                Shards = [shard],
                Relocating = 2,
                Nodes = cluster.Nodes.SetItem(2, cluster.Nodes[2]! with { Version = version }),
                Joined = situation == "a slot is away" ? SlotSet.Of(0, 1) : Goal.All,
                Shrinking = situation == "ILM shrinks the index" ? ["logs"] : [],
                Settings = Make.Persistent(Allocation + "exclude._name", situation == "Quorum drains a slot" ? "es-c1.by-quorum" : null),
            },
            memory: memory => memory with { Refusal = new(Yellow, "same_shard", "it has a copy") });

        var found = StuckClusterCheck.FindHaltReason(new("green", "", ""), new(observed, Goal, Policy.Default));

        Assert.Equal(halts, found?.WayOut.Contains("""PUT /logs/_settings {"index.number_of_replicas":1}""") == true);

        static ShardView WithFirstCopy(CopyState state) =>
            new("logs", 0, Yellow.Copies.SetItem(0, Yellow.Copies[0] with { State = state }));
    }

    [Theory]
    [InlineData("none", true)]
    [InlineData("new_primaries", true)]
    [InlineData("primaries", true)]
    [InlineData("all", false)]
    public void Roll_OfAnIndexWithItsOwnAllocationSetting_HaltsIfItsReplicasCannotReturn(string value, bool halts)
    {
        ShardView[] shards = [Make.Shard("logs", 0, 0, 1), Make.Shard("books", 0, 1, 2) with { Enable = value }];

        var decision = Decider.Decide(Make.Calm(Goal, cluster: cluster => cluster with { Shards = [.. shards] }), Goal, Policy.Default);

        Assert.Equal(halts, decision.Why?.WayOut.Contains("""PUT /books/_settings {"index.routing.allocation.enable":null}""") == true);
    }

    private static Decision Decide(SettingLayers settings) =>
        Decider.Decide(Make.Calm(Goal, cluster: cluster => cluster with { Settings = settings }), Goal, Policy.Default);

    private static SettingLayers Layers(string? transient = null, string? persistent = null, string? file = null) => new()
    {
        Transient = Make.Allocation(transient).Persistent,
        Persistent = Make.Allocation(persistent).Persistent,
        File = Make.Allocation(file).Persistent,
    };
}
