using Quorum.Models.Kernel;
using Quorum.Rehearsal.Running;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Rehearsal.Tests;

/// <summary>
/// Checks that a roll of a healthy cluster finishes under any background load, and never times out while it makes progress.
/// </summary>
public sealed class BackgroundLoadTests
{
    private const int MaxSeeds = 400;

    /// <summary>A policy whose time limits are shorter than the waits in these tests, so that the tests need not simulate hours.</summary>
    private static readonly Policy ShortTimeouts = ModelRoll.Quick with
    {
        RecoveryBudget = TimeSpan.FromMinutes(5),
        BackgroundWorkBudget = TimeSpan.FromMinutes(5),
        NoProgressBudget = TimeSpan.FromMinutes(8),
    };

    private static readonly Hooks HidesProgress = new() { WorkDone = _ => [] };

    private static readonly Dictionary<string, (string Invariant, Hooks Bug)> Bugs = new()
    {
        ["a copy that moves into the set counts as outside"] = ("copy-outside-set", AlterCopies(copy => copy with { Target = copy.Slot })),
        ["a recovering copy counts as started"] = ("recovered-first", ShowsRecoveringAsStarted),
        ["a snapshot needs no primary"] = ("snapshot", AlterView(observed => observed with { Unsaved = new HashSet<(string, int)>() })),
        ["the target of a downsample may be stopped"] = ("copy-outside-set", AlterView(WithoutDownsamples)),
        ["any move blocks any set"] =
            ("gets-done", AlterView(observed => observed with { Initializing = observed.Initializing + observed.Relocating })),
    };

    public static TheoryData<string> BugNames => [.. Bugs.Keys];

    private static Hooks ShowsRecoveringAsStarted => AlterView(observed => WithCopies(
        observed with
        {
            Initializing = 0,
            Health = observed.Shards.All(shard => shard.Unassigned == 0) ? HealthStatus.Green : observed.Health,
        },
        copy => copy.State == CopyState.Initializing ? copy with { State = CopyState.Started, InSync = true } : copy));

    [Theory]
    [InlineData(2)]
    [InlineData(20)]
    public void Roll_OfAHealthyClusterUnderAnyLoad_FinishesInOneRun(int perZone)
    {
        var result = Rehearse.Run(BusyScenario(SampleSeed.Value, perZone));

        Assert.Empty(result.Violations);
        Assert.Equal(("Completed", 3 * perZone), (string.Join(", ", result.Ends), result.Stops));
    }

    [Theory]
    [MemberData(nameof(BugNames))]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Roll_PlantedBug_BreaksItsInvariant(string name)
    {
        var (invariant, bug) = Bugs[name];

        var found = Enumerable.Range(1, MaxSeeds)
            .Select(seed => Rehearse.Run(BusyScenario((ulong)seed, perZone: 2), trace: false, runner => runner.Hooks = bug))
            .FirstOrDefault(result => result.Failure == invariant);

        Assert.NotNull(found);
        Assert.False(Rehearse.Run(found.Scenario).Failed);
    }

    [Theory]
    [InlineData("green", true)]
    [InlineData("green", false)]
    [InlineData("no-snapshot-running", true)]
    [InlineData("no-snapshot-running", false)]
    public void Wait_LongerThanItsBudget_ContinuesOnlyWhileBytesMove(string rule, bool bytesMove)
    {
        var roll = new ModelRoll(ModelRoll.Cluster(perZone: 1));
        var (search, state) = (roll.World.Search, roll.World.Search.Cluster!);
        if (rule == "green")
        {
            search.PutSettings(state.Master!, Setting("indices.recovery.max_bytes_per_sec", "32kb"));
            search.PutIndexSettings(state.Master!, state.Indices[0], Setting("index.number_of_replicas", "2"));
        }
        else
        {
            roll.World.StartSnapshot(TimeSpan.FromMinutes(40));
        }

        var result = roll.Run(roll.World.Goal(2), ShortTimeouts, bytesMove ? null : HidesProgress);

        Assert.Equal(bytesMove ? (RollEnd.Completed, null) : (RollEnd.Halted, rule), (result.End, result.Decision.Why?.Name));
    }

    [Fact]
    public void Wait_WhileTheClusterStateStays_PollsEveryTenSeconds()
    {
        const int seconds = 6000;
        var roll = new ModelRoll(ModelRoll.Cluster(perZone: 1));
        roll.World.StartSnapshot(TimeSpan.FromSeconds(seconds));
        var polls = 0;

        roll.Run(roll.World.Goal(2), hooks: AlterView(observed =>
        {
            polls += observed.SnapshotsInFlight;
            return observed;
        }));

        Assert.InRange(polls, seconds / 15, seconds / 7);
    }

    [Theory]
    [InlineData(false, "copies-return")]
    [InlineData(true, "green")]
    public void Wait_ThatCannotEnd_IsNotKeptAliveByNewMoves(bool skipsTheEarlyHalt, string rule)
    {
        var roll = new ModelRoll(ModelRoll.Cluster(perZone: 2) with { Weather = new(Moves: 2, 0, 0, SlowestBytesPerSecond: 1 << 18) });
        var (search, state) = (roll.World.Search, roll.World.Search.Cluster!);
        search.CreateIndex(state.Master!, "too-wide", shards: 1, replicas: 6);

        var result = roll.Run(roll.World.Goal(2), skipsTheEarlyHalt ? ShortTimeouts with { SkipRules = ["copies-return"] } : ShortTimeouts);

        Assert.Equal((RollEnd.Halted, rule), (result.End, result.Decision.Why?.Name));
    }

    /// <summary>
    /// Compares a normal roll with a roll that cannot see the nodes' recovery rates, and therefore never cancels a slow shard move.
    /// </summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Roll_WhoseCopiesReturnBehindLongMoves_CancelsThemAndFinishesSooner()
    {
        var hidesRecoveryRate = AlterView(observed => observed with { Nodes = [.. observed.Nodes.Select(WithoutRate)] });

        var minutesWithCancel = MinutesOfRolls(Hooks.None);
        var minutesWithoutCancel = MinutesOfRolls(hidesRecoveryRate);

        Assert.InRange(minutesWithCancel, 0, minutesWithoutCancel / 2);

        static NodeView? WithoutRate(NodeView? node) => node is null ? null : node with { CopyRate = null };

        static double MinutesOfRolls(Hooks hooks) => Enumerable.Range(1, 4).Sum(seed =>
        {
            var slowMoves = new BackgroundLoad(Moves: 2, 0, 0, SlowestBytesPerSecond: 1 << 17);
            var roll = new ModelRoll(BusyScenario((ulong)seed, perZone: 2) with { Weather = slowMoves, AtRest = true });
            roll.World.Search.PutSettings(roll.World.Search.Cluster!.Master!, Setting("indices.recovery.max_bytes_per_sec", "256kb"));
            Assert.Equal(RollEnd.Completed, roll.Run(roll.World.Goal(2), hooks: hooks).End);
            roll.AssertEachStoppedOnce();
            return (roll.World.Queue.Now - roll.World.Begun).TotalMinutes;
        });
    }

    /// <summary>
    /// The control case hides recovery progress from the roll, so no shard move is cancelled. It proves that the cluster would turn red
    /// without the cancellation.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [InlineData(true, "POST reroute cancel [large][0]")]
    public void Rollover_OntoAStoppingNodeThatSendsTwoLongMoves_GetsItsReplicaBeforeTheExit(bool cancels, string? refusedCall = null)
    {
        const string requiredNodeSetting = "index.routing.allocation.require._name", canary = "es-a1";
        var roll = new ModelRoll(ModelRoll.Cluster(perZone: 1));
        var (search, state) = (roll.World.Search, roll.World.Search.Cluster!);
        search.PutSettings(state.Master!, Setting("cluster.routing.rebalance.enable", "none"));
        var large = Create("large", shards: 2, bytes: 64 << 20);
        roll.PlayUntilGreen();
        search.PutSettings(state.Master!, Setting("indices.recovery.max_bytes_per_sec", "32kb"));
        foreach (var shard in large.Shards)
            search.Move(state.Master!, shard.Primary, state.Nodes.Single(node => shard.Copies.TrueForAll(copy => copy.Node != node)));

        var goal = new Goal("rehearsal", [roll.World.Goal(2).Slots[0], .. roll.World.Goal(1).Slots[1..]]);
        var rolloverOnStop = new OnDecision(decision => _ = decision.Kind == DecisionKind.Stop ? Create("new", shards: 1, bytes: 0) : null);
        roll.Run(goal, hooks: (cancels ? Hooks.None : HidesProgress) with { Events = rolloverOnStop, Passes = AllowsCall });

        Assert.Equal(!cancels, roll.Lines.Any(line => line.Contains("has no started copy", StringComparison.Ordinal)));
        roll.AssertClean();

        bool AllowsCall(string call) => call == refusedCall ? throw new RefusedPortException("the move has ended") : true;

        Models.Elasticsearch.IndexState Create(string name, int shards, long bytes)
        {
            var index = search.CreateIndex(
                state.Master!, name, shards, 1, new Dictionary<string, string> { [requiredNodeSetting] = canary }, bytes)!;
            search.PutIndexSettings(state.Master!, index, new Dictionary<string, string?> { [requiredNodeSetting] = null });
            return index;
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void OnlyCopy_ThatBeginsToMoveToAStoppingNode_StaysWhereItIs()
    {
        var slowStop = new Fault(FaultKind.StopOverrun, At: 0, For: 600, Slot: 1, Amount: 0);
        var roll = new ModelRoll(ModelRoll.Cluster(perZone: 2, faults: slowStop) with { AtRest = true });
        var (search, state) = (roll.World.Search, roll.World.Search.Cluster!);
        var clone = search.CreateIndex(state.Master!, "fm-clone-x7k2-logs", replicas: 0, bytesPerShard: 1 << 30)!.Shards[0].Primary;
        var goal = new Goal("rehearsal", roll.World.Goal(1).Slots.SetItem(1, roll.World.Goal(2).Slots[1]));
        var moveOnStop = new OnDecision(decision =>
        {
            if (decision.Kind == DecisionKind.Stop) search.Move(state.Master!, clone, search.Node("es-a2")!);
        });

        roll.Run(goal, hooks: new() { Events = moveOnStop });

        Assert.Contains(roll.Lines, line => line.Contains("reroute cancel [fm-clone", StringComparison.Ordinal));
        roll.AssertClean();
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Drain_OfOneCopyLongerThanEveryBudget_Finishes()
    {
        var scenario = ReshapingGenerator.CreateScenario(1, ReshapingGenerator.SixSlots, ReshapingGenerator.ThreeSlots) with
        {
            Weather = new(Moves: 0, 0, 0, SlowestBytesPerSecond: 1 << 11),
        };

        var result = Rehearse.Run(scenario, trace: false, runner => runner.Hooks = new() { Policy = WithShortTimeouts });
        var withoutProgress =
            Rehearse.Run(scenario, trace: false, runner => runner.Hooks = HidesProgress with { Policy = WithShortTimeouts });

        Assert.Equal(["Completed"], result.Ends);
        Assert.Equal("gets-done", withoutProgress.Failure);

        static Policy WithShortTimeouts(Policy policy) => policy with { NoProgressBudget = ShortTimeouts.NoProgressBudget };
    }

    [Fact]
    public void Roll_FinishedSlotCrashesLongAfterItsStart_Continues()
    {
        var crash = new Fault(FaultKind.NodeCrash, At: 900, For: 0, Slot: 1, Amount: 0);
        var roll = new ModelRoll(ModelRoll.Cluster(perZone: 2, faults: crash));

        var result = roll.Run(roll.World.Goal(2), ModelRoll.Quick with { CanarySoak = TimeSpan.FromMinutes(20) });

        Assert.Equal("es-a2", roll.Stopped.First());
        Assert.Equal(RollEnd.Completed, result.End);
    }

    private static Scenario BusyScenario(ulong seed, int perZone) => new()
    {
        Seed = seed,
        Slots = ScenarioGenerator.Slots(perZone),
        Indices = [new IndexPlan("logs", 2 * perZone, 1, 256L << 20, "data_content")],
        Weather = BackgroundLoad.CreateRandom(new SeededRandom(seed)),
    };

    private static ClusterSnapshot WithoutDownsamples(ClusterSnapshot observed) =>
        observed with { Shards = observed.Shards.RemoveAll(shard => shard.Index.StartsWith("downsample-", StringComparison.Ordinal)) };

    private static Dictionary<string, string?> Setting(string name, string value) => new() { [name] = value };

    private static Hooks AlterView(Func<ClusterSnapshot, ClusterSnapshot> change) => new() { Cluster = (observed, _) => change(observed) };

    private static Hooks AlterCopies(Func<CopyView, CopyView> change) => AlterView(observed => WithCopies(observed, change));

    private static ClusterSnapshot WithCopies(ClusterSnapshot observed, Func<CopyView, CopyView> change) => observed with
    {
        Shards = [.. observed.Shards.Select(shard => new ShardView(shard.Index, shard.Number, [.. shard.Copies.Select(change)]))],
    };
}
