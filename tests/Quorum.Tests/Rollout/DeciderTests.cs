using CsCheck;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Rollout;

public sealed class DeciderTests
{
    private static readonly Goal Goal = Make.Goal(3, 2);
    private static readonly SlotSet A2 = SlotSet.Of(1);

    private static Decision Decide(Observation observation, Goal? goal = null, Policy? policy = null) =>
        Decider.Decide(observation, goal ?? Goal, policy ?? Make.Quick);

    private static Observation Opened(
        Func<ClusterSnapshot, ClusterSnapshot>? cluster = null,
        Func<EcsSnapshot, EcsSnapshot>? ecs = null,
        Func<RollMemory, RollMemory>? memory = null
    ) => Make.Calm(Goal, cluster: cluster, ecs: ecs, record: r => r.Open(A2), memory: memory);

    // path.data in elasticsearch.yml moved every node off its volume, and the roll reported that nothing was lost.
    [Fact]
    public void CameBack_AsAnotherNode_HaltsAtThatSlotUnlessItIsSwitchedOff()
    {
        var target = Goal.Slots[1].Target!;
        var back = Make.Calm(
            Goal,
            cluster: c => c with { Nodes = c.Nodes.SetItem(1, c.Nodes[1]! with { Id = "another" }) },
            ecs: e => e.With(1, s => s with { TaskDefinition = target, Task = s.Task! with { TaskDefinition = target } }),
            record: r => r.Open(A2).Expect(A2, Make.Calm(Goal).Cluster.Nodes));
        Assert.Equal((DecisionKind.Halt, A2, "same-node"), (Decide(back).Kind, Decide(back).Slots, Decide(back).Why?.Name));
        Assert.Equal(DecisionKind.CloseSet, Decide(back, policy: Make.Quick with { SkipRules = ["same-node"] }).Kind);
        // What is deployed to correct it must bring the first node back, not the one that runs beside its data.
        var corrected = RollRecords.For(
            back.Record with { End = RollEnd.Halted }, Make.Goal(3, 2, revision: 3), back.Ecs, back.Cluster, Make.Now, 0);
        Assert.Equal("n1", corrected.Expect(A2, back.Cluster.Nodes).NodeOf(1));
    }

    [Theory]
    [InlineData("es-a1", "es-a2")]
    [InlineData("es-b1", "es-b2")]
    [InlineData("es-c1", "es-c2")]
    public void Canary_WithADataNodeInEachZone_ComesFromTheElectedMastersZone(string master, string canary)
    {
        var decision = Decide(Make.Calm(Goal, cluster: cluster => cluster with { ElectedMaster = Goal.IndexOf(master) }));

        Assert.Equal((DecisionKind.OpenSet, SlotSet.Of(Goal.IndexOf(canary))), (decision.Kind, decision.Slots));
    }

    [Fact]
    public void Set_OneSlotOfTheZoneHoldsTheOnlyOtherCopy_TakesTheLargestSubsetWithoutIt()
    {
        var goal = Make.Goal(3, 4);
        // es-a2, es-a3, es-a4 are 1, 2, 3; a misplaced shard has both copies on 1 and 2.
        var decision = Decide(
            Make.Calm(goal, cluster: c => c with { Shards = [Make.Shard("odd", 0, 1, 2)], ElectedMaster = 8 }),
            goal,
            Policy.Default with
            {
                Canary = false,
            });
        Assert.Equal((DecisionKind.OpenSet, SlotSet.Of(0, 1, 3)), KindAndSlots(decision));
    }

    private static readonly Gen<(int Zones, int PerZone, (int A, int B)[] Shards, int Down, int Missing, int Outdated)> Worlds = Gen.Select(
        Gen.Int[2, 4],
        Gen.Int[1, 5],
        Gen.Select(Gen.Int[0, 19], Gen.Int[-1, 19]).Array[0, 12],
        Gen.Int[-1, 19],
        Gen.Int[0, 1],
        Gen.Int[0, 1 << 20]);

    /// <summary>Whatever the world looks like: a set that may be opened or stopped keeps every promise.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Choice_InAnyWorld_KeepsZonesVotersAndCopies() =>
        Worlds.Seeded().Sample(
            world =>
            {
                var all = Make.Goal(world.Zones, world.PerZone);
                var goal = new Goal(
                    "q",
                    all.Slots.Select(
                        (slot, index) => (world.Outdated >> index & 1) != 0 ? slot : slot with { Target = Make.Arn(slot.Name, 1) }));
                var slots = goal.Slots.Length;
                var down = world.Down >= 0 ? SlotSet.Of(world.Down % slots) : SlotSet.Empty;
                var observation = Make.Calm(goal, cluster: c =>
                    c with
                    {
                        Shards =
                        [
                            .. world.Shards.Select(
                                (pair, number) =>
                                    pair.B < 0 || pair.B % slots == pair.A % slots
                                        ? Make.Shard("x", number, pair.A % slots)
                                        : Make.Shard("x", number, pair.A % slots, pair.B % slots)),
                        ],
                        Joined = c.Joined - down,
                        Initializing = world.Missing,
                    });
                var policy = Policy.Default with { SkipRules = ["zero-replicas"] };
                var decision = Decider.Decide(observation, goal, policy);
                Assert.Equal(decision, Decider.Decide(observation, goal, policy));
                Assert.Equal(
                    decision.Explain(observation, goal, policy),
                    Decider.Decide(observation, goal, policy).Explain(observation, goal, policy));
                if (decision.Kind != DecisionKind.OpenSet || decision.Slots.IsWithin(down)) return;
                var set = decision.Slots | down;
                Assert.Single(Enumerable.Range(0, slots).Where(slot => set.Contains(slot)).Select(goal.ZoneOf).Distinct());
                Assert.True(
                    (observation.Cluster.Voters & set).Count * 2 < observation.Cluster.Voters.Count
                        || !observation.Cluster.Voters.Overlaps(decision.Slots));
                Assert.Equal(0, world.Missing);
                foreach (var shard in observation.Cluster.Shards)
                    if (shard.Copies.Length > 1 && shard.Placed.Overlaps(decision.Slots))
                        Assert.False((shard.Started - decision.Slots).IsEmpty);
            },
            iter: 3000);

    private static (DecisionKind, SlotSet) KindAndSlots(Decision decision) => (decision.Kind, decision.Slots);

    /// <summary>What ECS and Elasticsearch say, and what people are told.</summary>
    [Theory]
    [InlineData(
        "Essential container in task exited; [2026-11-27T15:21:48,633][ERROR][o.e.b.Elasticsearch      ] [es-a2] fatal exception while booting "
            + "Elasticsearch java.lang.IllegalArgumentException: unknown setting [no.such.setting] please check that any required plugins are "
            + "installed, or check the breaking changes documentation for removed settings",
        1, "unknown setting [no.such.setting]")]
    [InlineData(
        "fatal exception while booting Elasticsearchjava.lang.IllegalArgumentException: unknown setting [a]", 1, "unknown setting [a]")]
    [InlineData(
        "Essential container in task exited",
        78, "a bootstrap check failed (exit code 78): check vm.max_map_count, ulimits and memory lock")]
    [InlineData("CannotPullContainerError: pull access denied", null, "CannotPullContainerError: pull access denied")]
    public void Failed_SlotWhoseTaskEnded_SaysWhyInPlainWords(string reason, int? code, string why)
    {
        var ended = new StopView("t", "td", code, Make.Now, null, reason);
        var seen = Opened(
            ecs: e => e.With(1, s => s with { LastFailure = ended, DeploymentStarted = Make.Now.AddMinutes(-1) }),
            cluster: c => c with { Joined = c.Joined - A2 });
        Assert.Equal($"es-a2 did not start with the new revision: {why}", HaltReason.SlotFailed(new(seen, Goal, Make.Quick), 1).Text);
    }

    // On real nodes an instance lost in a drill half an hour before was given as the reason why a slot did not come back.
    [Fact]
    public void Failed_LastTaskEndedBeforeThisDeployment_IsNotGivenAsTheReason()
    {
        var lost = new StopView("t", "td", null, Make.Now.AddMinutes(-30), null, "Host EC2 (instance i-1) terminated.");
        var late = Opened(
            ecs: e =>
                e.With(1, s =>
                    s with
                    {
                        TaskDefinition = Goal.Slots[1].Target,
                        Task = s.Task! with { TaskDefinition = Goal.Slots[1].Target! },
                        DeploymentStarted = Make.Now.AddMinutes(-20),
                        LastFailure = lost,
                    }),
            cluster: c => c with { Joined = c.Joined - A2 },
            memory: m => m with { StartedAt = Make.Now.AddMinutes(-20) });
        var text = HaltReason.SlotFailed(new(late, Goal, Make.Quick), 1).Text;
        Assert.DoesNotContain("i-1", text, StringComparison.Ordinal);
        Assert.Contains("did not join the cluster in time", text, StringComparison.Ordinal);
        var now = late with { Ecs = late.Ecs.With(1, s => s with { LastFailure = lost with { StoppedAt = Make.Now.AddMinutes(-1) } }) };
        Assert.Contains("i-1", HaltReason.SlotFailed(new(now, Goal, Make.Quick), 1).Text, StringComparison.Ordinal);
    }
}
