using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Tests.Rollout;

/// <summary>Each rule in both directions: what it lets pass, and what it stops, with the words it says.</summary>
public sealed class RuleTests
{
    private static readonly Goal Goal = Make.Goal(3, 2);

    /// <summary>Every slot runs its revision already.</summary>
    private static readonly Goal Reached = Make.Goal(3, 2, revision: 1);

    // es-a1 0, es-a2 1, es-b1 2, es-b2 3, es-c1 4, es-c2 5
    private static readonly SlotSet A2 = SlotSet.Of(1);

    private static (string Name, string Why, string WayOut) Ask(
        string rule,
        SlotSet set,
        Func<ClusterSnapshot, ClusterSnapshot>? cluster = null,
        Goal? goal = null,
        Policy? policy = null,
        string version = "8.17.2",
        Func<EcsSnapshot, EcsSnapshot>? ecs = null,
        Func<RollRecord, RollRecord>? record = null,
        string bootstrapped = "uuid-1",
        Func<RollMemory, RollMemory>? memory = null)
    {
        goal ??= Goal;
        policy ??= Policy.Default;
        var observation = Make.Calm(goal, version, cluster, ecs, record, memory) with { Bootstrapped = bootstrapped };
        var finding = Make.Rule(rule).Check(new RollView(observation, goal, policy), set);
        return (finding?.Name ?? "", finding?.Text ?? "", finding?.WayOut ?? "");
    }

    private static void Passes((string Name, string Why, string WayOut) answer) => Assert.Equal("", answer.Name);

    private static void Blocks((string Name, string Why, string WayOut) answer, string rule, params string[] words)
    {
        Assert.Equal(rule, answer.Name);
        foreach (var word in words) Assert.Contains(word, answer.Why, StringComparison.Ordinal);
        Assert.NotEmpty(answer.WayOut);
        if (answer.WayOut.Contains("--skip-rules", StringComparison.Ordinal)) Assert.Contains($"--skip-rules {rule}", answer.WayOut);
    }

    private static ShardView Shard(int waitForActive, params (int Slot, CopyState State, bool InSync)[] copies) =>
        new("logs", 7, [.. copies.Select((copy, order) => new CopyView(copy.Slot, order == 0, copy.State, copy.InSync))], waitForActive);

    private static ShardView Started(int waitForActive, params int[] slots) =>
        Shard(waitForActive, [.. slots.Select(slot => (slot, CopyState.Started, true))]);

    private static ShardView Beside(CopyState state, bool inSync = true, int slot = 3) =>
        Shard(1, (1, CopyState.Started, true), (slot, state, inSync));

    /// <param name="copies">A copy whose two slots differ is moving. The first is the primary.</param>
    private static ShardView Moving(int waitForActive, params (int From, int To)[] copies)
    {
        var started = copies.Select((copy, order) => new CopyView(copy.From, order == 0, CopyState.Started, InSync: true));
        var moving = started.Zip(copies, (view, copy) =>
            copy.From == copy.To ? view : view with { State = CopyState.Relocating, Target = copy.To });
        return new("logs", 7, [.. moving], waitForActive);
    }

    private static ClusterSnapshot Saving(ClusterSnapshot cluster, ShardView shard, int unsaved = 7) =>
        cluster with { SnapshotsInFlight = 1, Shards = [shard], Unsaved = new HashSet<(string, int)> { ("logs", unsaved) } };

    /// <summary>By rule: the set to take down, what is seen of the cluster, and words of the answer; none when the set may go.</summary>
    private static readonly (string Rule, SlotSet Set, Func<ClusterSnapshot, ClusterSnapshot> Seen, string Says)[] Table =
    [
        ("green", A2, c => c, ""),
        ("green", A2, c => c with { Relocating = 2 }, ""),
        ("green", A2, c => c with { Initializing = 1 }, "1 shard copy init"),
        ("green", A2, c => c with { InFlightFetches = 1 }, "which nodes have data for 1 shard"),
        ("green", A2, c => c with { Health = HealthStatus.Red, Shards = [Shard(1, (-1, CopyState.Unassigned, false)), Unreplicated(1)] },
            "red, shard [logs][7] has no started primary"),
        ("green", A2, c => c with { Health = HealthStatus.Yellow, Shards = [Started(1, 0, 2), Unreplicated(1)] }, "shard [logs][0] has"),
        ("green", A2, c => c with { Health = HealthStatus.Yellow }, "health is yellow"),
        ("green", A2, c => c with { Health = HealthStatus.Red, Shards = [Unreplicated(1), Shard(1, (-1, CopyState.Unassigned, false))] },
            "shard [logs][7] has no started primary"),
        ("green", A2, c => c with { Health = HealthStatus.Yellow, Shards = [Unreplicated(ClusterSnapshot.Foreign)] },
            "has an unassigned copy"),
        ("green", SlotSet.Empty, c => c with { Health = HealthStatus.Yellow }, "cluster health is yellow"),

        ("copy-outside-set", A2, c => c with { Shards = [Started(1, 1, 3)] }, ""),
        ("copy-outside-set", SlotSet.Of(0, 1), c => c with { Shards = [Started(1, 0, 1)] },
            "[logs][7] has no started copy outside the slots that would restart, so it would be unavailable. "
                + "The shard is on es-a1, es-a2"),
        ("copy-outside-set", A2, c => c with { Shards = [Started(1, 1)] }, "[logs][7]"),
        ("copy-outside-set", A2, c => c with { Shards = [Shard(1, (-1, CopyState.Unassigned, false))] }, ""),
        ("copy-outside-set", A2, c => c with { Shards = [Beside(CopyState.Started, inSync: false)] }, "[logs][7]"),
        ("copy-outside-set", A2, c => c with { Shards = [Beside(CopyState.Initializing)] }, "[logs][7]"),
        ("copy-outside-set", A2, c => c with { Shards = [Moving(1, (1, 1), (3, 5))] }, ""),
        ("copy-outside-set", A2, c => c with { Shards = [Moving(1, (3, 3), (5, 1))] }, ""),
        ("copy-outside-set", A2, c => c with { Shards = [Moving(1, (3, 1))] }, "has no started copy outside the slots that would restart"),
        ("copy-outside-set", SlotSet.Of(0, 1), c => c with { Shards = [Moving(1, (0, 5), (3, 1))] },
            "is moving from es-a1 to es-c2, from es-b2 to es-a2"),
        ("copy-outside-set", A2, c => c with { Shards = [Beside(CopyState.Relocating)] }, "[logs][7] is moving"),
        ("copy-outside-set", A2, c => c with { Shards = [Beside(CopyState.Started, slot: ClusterSnapshot.Foreign)] }, ""),

        ("zero-replicas", A2, c => c with { Shards = [Started(1, 1), Make.Shard("others", 0, 1, 3)] },
            "es-a2 has no replica (indices without replicas: logs)"),
        ("zero-replicas", SlotSet.Of(3), c => c with { Shards = [Started(1, 1)] }, "es-a2 has no replica"),
        ("zero-replicas", A2, c => c with { Shards = [Started(1, ClusterSnapshot.Foreign)] }, ""),
        ("zero-replicas", A2, c => c with { Shards = [Moving(1, (ClusterSnapshot.Foreign, 1))] }, "has no replica"),

        ("wait-for-active-shards", A2, c => c with { Shards = [Started(2, 1, 3)] },
            "would have 1 started copy during the restart, but its index requires 2"),
        ("wait-for-active-shards", A2, c => c with { Shards = [Started(2, 1, 3, 5)] }, ""),
        ("wait-for-active-shards", A2, c => c with { Shards = [Started(2, 1, 3, ClusterSnapshot.Foreign)] }, ""),
        ("wait-for-active-shards", A2, c => c with { Shards = [Started(3, 3, 5)] }, ""),
        ("wait-for-active-shards", A2, c => c with { Shards = [Started(1, 1)] }, ""),
        ("wait-for-active-shards", A2, c => c with { Shards = [Moving(2, (3, 3), (5, 1))] }, "would have 1 started copy"),
        ("wait-for-active-shards", A2, c => c with { Shards = [Moving(2, (3, 3), (1, 5))] }, "is moving from es-a2 to es-c2"),

        ("disk-low-watermark", A2, c => Node(c, n => n with { DiskUsed = 0.871 }), "es-c1 is 87.1 % full, the low watermark is 85 %"),
        ("disk-low-watermark", A2, c => Node(c, n => n with { DiskUsed = 0.85 }), "es-c1"),
        ("disk-low-watermark", A2, c => Node(c, n => n with { DiskUsed = double.NaN }), ""),
        ("disk-low-watermark", A2, c => Node(c, n => n with { DiskUsed = 0.99, Roles = SlotRoles.Master }), ""),
        ("disk-low-watermark", A2, c => Node(c, n => n with { DiskUsed = 0.99, Roles = SlotRoles.Frozen }), ""),

        ("one-zone", A2, c => c with { Joined = c.Joined - SlotSet.Of(3) }, "es-b2 in zone us-east-1b"),
        ("one-zone", SlotSet.Of(1, 3), c => c, "es-b2"),
        ("one-zone", SlotSet.Of(0, 1), c => c with { Joined = c.Joined - SlotSet.Of(0) }, ""),

        ("voters-under-half", SlotSet.Of(0), c => c, ""),
        ("voters-under-half", A2, c => c with { Joined = c.Joined - SlotSet.Of(2) }, ""),
        ("voters-under-half", SlotSet.Of(0), c => c with { Joined = c.Joined - SlotSet.Of(2) },
            "2 of 3 voters would be down (es-a1 among them), which leaves no majority"),
        ("voters-under-half", SlotSet.Of(0), c => c with { Joined = c.Joined - SlotSet.Of(2), ForeignVoters = 1 }, "2 of 4 voters"),
        ("voters-under-half", SlotSet.Of(0), c => c with { AbsentVoters = 1 }, "2 of 4 voters"),
        ("voters-under-half", SlotSet.Of(0), c => c with { Voters = SlotSet.Of(2, 4), ForeignVoters = 1 },
            "has only 2 of the expected 3 voters"),
        ("voters-under-half", SlotSet.Of(0), c => c with { Joined = c.Joined - SlotSet.Of(4), Voters = SlotSet.Of(2) }, ""),

        ("no-snapshot-running", A2, c => c with { SnapshotsInFlight = 1 }, "1 snapshot"),
        ("no-snapshot-running", A2, c => c, ""),
        ("no-snapshot-running", A2, c => Saving(c, Started(1, 1, 3)), "primaries still to save on es-a2"),
        ("no-snapshot-running", A2, c => Saving(c, Moving(1, (5, 1), (3, 3))), "primaries still to save on es-a2"),
        ("no-snapshot-running", A2, c => Saving(c, Started(1, 3, 1)), ""),
        ("no-snapshot-running", A2, c => Saving(c, Started(1, 1, 3), unsaved: 6), ""),
        ("no-ilm-shrink", A2, c => c with { Shrinking = ["logs"] }, "shrinking logs"),
        ("no-ilm-shrink", A2, c => c with { Shrinking = ["logs"], Shards = [Moving(1, (3, 3), (5, 1))] }, "shrinking logs"),
        ("no-ilm-shrink", A2, c => c with { Shrinking = ["logs"], Shards = [Started(1, 3, 5)] }, ""),
        ("no-ilm-shrink", A2, c => c with { Shrinking = ["others"] }, ""),
        ("no-ilm-shrink", A2, c => c, ""),
        ("pending-tasks", A2, c => c with { PendingTasks = 21 }, "21 pending tasks, more than the limit of 20"),
        ("pending-tasks", A2, c => c with { PendingTasks = 20 }, ""),

        ("no-leftovers", A2, c => c, ""),
        ("no-leftovers", A2, c => c with { Settings = Make.Allocation("new_primaries") }, "new_primaries"),
        ("no-leftovers", A2, c => c with { StuckSettings = ["cluster.routing.allocation.exclude._name=es-a2"] }, "exclude._name"),
        ("no-leftovers", A2, c => c with { StuckSettings = ["cluster.routing.allocation.exclude._name=old-*"] }, ""),
        ("no-leftovers", A2, c => c with { StuckSettings = ["cluster.routing.allocation.exclude._name=es-a2"], Shards = [] }, ""),
        ("no-leftovers", A2, c => c with { StuckSettings = ["cluster.routing.allocation.exclude._name=es-a2"], Shards = [Started(1, 0)] },
            ""),
        ("no-leftovers", A2, c => c with { StuckSettings = ["cluster.routing.allocation.include._name=es-a*,es-b*"] },
            "is draining es-c1, es-c2"),
        ("no-leftovers", A2, c => c with { VotingExclusions = ["old-node"] }, "old-node"),
        ("no-leftovers", A2, c => c with { ShutdownRecords = [new("n3", 3, "RESTART", "by Ann")] },
            "es-b2 has a shutdown record that somebody else created: \"by Ann"),
        ("no-leftovers", A2, c => c with { ShutdownRecords = [new("n3", 3, "RESTART", "quorum:20260101-000000-0001")] }, ""),
    ];

    [Theory]
    [InlineData(1, RollDirection.Forward)]
    [InlineData(0, RollDirection.Back)]
    internal void ZeroReplicas_OnceTheRollIsUnderWay_BlocksOnlyItsOwnSlot(int setsDone, RollDirection direction)
    {
        Passes(AskOf(SlotSet.Of(3)));
        Blocks(AskOf(A2), "zero-replicas");

        (string, string, string) AskOf(SlotSet set) => Ask(
            "zero-replicas",
            set,
            cluster => cluster with { Shards = [Started(1, 1)] },
            record: record => record with { SetsDone = setsDone, Direction = direction });
    }

    [Fact]
    public void RuleThatHaltsAtOnce_WhenAMoveWillEndItsObstacle_Waits()
    {
        var observation = Make.Calm(Goal, cluster: c => c with { Shards = [Moving(2, (3, 3), (1, 5))] });

        var finding = Make.Rule("wait-for-active-shards").Check(new RollView(observation, Goal, Policy.Default), A2);

        Assert.Equal((Policy.Default.RecoveryBudget, true), (finding?.Patience, finding?.AwaitsWork));
    }

    public static TheoryData<int, string> Rows => [.. Table.Select((row, number) => (number, $"{row.Rule}: {row.Says}"))];

    [Theory]
    [MemberData(nameof(Rows))]
    public void Rule_OfTheCluster_BlocksOnlyWhatItIsFor(int row, string _)
    {
        var (rule, set, seen, words) = Table[row];
        var answer = Ask(rule, set, seen);
        if (words.Length == 0) Passes(answer);
        else Blocks(answer, rule, words);
    }

    private static ClusterSnapshot Node(ClusterSnapshot cluster, Func<NodeView, NodeView> change) =>
        cluster with { Nodes = cluster.Nodes.SetItem(4, change(cluster.Nodes[4]!)) };

    [Fact]
    public void Green_YellowBecauseOldNodesCannotTakeReplicasOfANewOne_Passes() =>
        Passes(
            Ask(
                "green",
                SlotSet.Of(3),
                c => Upgraded(c, 0, 1) with { Health = HealthStatus.Yellow, Shards = [Unreplicated(1)] },
                Make.Goal(3, 2, version: "8.18.0")));

    [Fact]
    public void Green_YellowThoughANewNodeInAnotherZoneCouldTakeTheReplica_Blocks() =>
        Blocks(
            Ask(
                "green",
                SlotSet.Of(5),
                c => Upgraded(c, 0, 1, 2, 3) with { Health = HealthStatus.Yellow, Shards = [Unreplicated(1)] },
                Make.Goal(3, 2, version: "8.18.0")),
            "green",
            "has an unassigned copy");

    [Theory]
    [InlineData(SlotRoles.Hot, SlotRoles.Warm, "")]
    [InlineData(SlotRoles.Hot, SlotRoles.Hot, "green")]
    [InlineData(SlotRoles.Data, SlotRoles.Warm, "green")]
    internal void Green_YellowBesideAFreeNewNode_BlocksOnlyWhenThatServesTheShardsTier(SlotRoles others, SlotRoles free, string blocks)
    {
        var goal = Make.Goal(3, 2, version: "8.18.0", roles: name => SlotRoles.Master | (name == "es-b2" ? free : others));

        var answer = Ask("green", A2, c => Upgraded(c, 1, 3) with { Health = HealthStatus.Yellow, Shards = [Unreplicated(1)] }, goal);

        Assert.Equal(blocks, answer.Name);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("red", "green")]
    [InlineData("a slot is away", "green")]
    [InlineData("every slot is back", "green")]
    [InlineData("just stuck", "green")]
    public void Green_StuckOnTheWayBack_PassesOnlyWhenARestartIsAllThatCanHelp(string but, string blocks)
    {
        var answer = Ask(
            "green",
            A2,
            c => c with
            {
                Health = but == "red" ? HealthStatus.Red : HealthStatus.Yellow,
                Joined = but == "a slot is away" ? c.Joined - SlotSet.Of(3) : c.Joined,
            },
            but == "every slot is back" ? Reached : Goal,
            record: r => r.TurnBack("failed"),
            memory: m => m with { StuckSince = Make.Now.AddSeconds(but == "just stuck" ? -1 : -60) });

        Assert.Equal(blocks, answer.Name);
    }

    [Fact]
    public void Green_SlotWhereACopyFailed_MayRestartUnlessKeepsShardsIsSwitchedOff()
    {
        Passes(Ask("green", SlotSet.Of(3), WithFailedCopies));
        Blocks(Ask("green", SlotSet.Of(3), WithFailedCopies, policy: Skipping("keeps-shards")), "green", "stopped retrying a copy");
    }

    [Fact]
    public void KeepsShards_CopiesFailedOnTwoSlots_NamesTheShardOfTheSlotThatItNames() =>
        Blocks(Ask("keeps-shards", A2, WithFailedCopies, Reached), "keeps-shards", "es-b2 is in", "[logs][0]: failed on es-b2");

    [Fact]
    public void KeepsShards_FailedCopyThatIsAcceptedOrMadeGood_Passes()
    {
        Passes(Ask("keeps-shards", A2, WithFailedCopies, Reached, Skipping("green")));
        Passes(Ask("keeps-shards", A2, c => WithFailedCopies(c) with { Health = HealthStatus.Green }, Reached));
    }

    [Theory]
    [InlineData(RollDirection.Forward, false, true)]
    [InlineData(RollDirection.Forward, true, false)]
    [InlineData(RollDirection.Back, false, false)]
    internal void KeepsShards_CopyFailedOnARestartedSlot_OffersARollbackOnlyOfANewRevision(RollDirection way, bool refreshes, bool offers)
    {
        var goal = refreshes ? Make.Refresh(3, 2) : Reached;

        var answer = Ask("keeps-shards", A2, WithFailedCopies, goal, record: r => r.Open(SlotSet.Of(3)) with { Direction = way });

        Assert.Equal(("keeps-shards", offers), (answer.Name, answer.WayOut.Contains("or roll back", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(RollDirection.Forward, "keeps-shards")]
    [InlineData(RollDirection.Back, "")]
    internal void KeepsShards_CopyFailedWithASlotStillToRestart_DoesNotHaltTheWayBack(RollDirection way, string blocks)
    {
        var answer = Ask(
            "keeps-shards",
            A2,
            WithFailedCopies,
            Reached,
            ecs: e => e.With(1, s => s with { TaskDefinition = Make.Arn("es-a2", 2) }),
            record: r => r with { Direction = way });

        Assert.Equal(blocks, answer.Name);
    }

    [Theory]
    [InlineData("cluster", 4, "keeps-shards")]
    [InlineData("index", 4, "keeps-shards")]
    [InlineData("index", 2, "")]
    public void KeepsShards_RevisionDropsAnAttribute_BlocksOnlyForASlotThatHoldsAShardByIt(string scope, int holder, string blocks)
    {
        var none = new PlannedAttributes(new Dictionary<string, string?>(), IsComplete: true);
        var goal = new Goal("q", Goal.Slots.Select(slot => slot with { Attributes = new(none) }));
        string[] filter = [$"{scope}.routing.allocation.require.box=old"];
        var shard = Started(1, 0, holder) with { Filter = scope == "index" ? AllocationFilter.Of(filter) : null };

        var answer = Ask(
            "keeps-shards", A2, c => InOldBox(c) with { Shards = [shard], StuckSettings = scope == "index" ? [] : [.. filter] }, goal);

        Assert.Equal(blocks, answer.Name);
    }

    [Fact]
    public void KeepsShards_SlotBackOutsideAFilterThatNeverAdmittedIt_Passes()
    {
        var seen = InOldBox(Make.Calm(Reached).Cluster) with { Shards = [Requiring("old", 4), Requiring("other", 2)] };

        Passes(Ask("keeps-shards", A2, _ => seen, Reached, record: r => r.Holding(SlotSet.Of(4), seen)));

        static ShardView Requiring(string box, int slot) =>
            Make.Shard(box, 0, slot) with { Filter = AllocationFilter.Of([$"index.routing.allocation.require.box={box}"]) };
    }

    [Theory]
    [InlineData(RollDirection.Forward, false, "planned-roles")]
    [InlineData(RollDirection.Forward, true, "")]
    [InlineData(RollDirection.Back, false, "")]
    internal void PlannedRoles_SlotBackWithOthers_BlocksOnlyWithANewRevision(RollDirection way, bool refreshes, string blocks)
    {
        var answer = Ask(
            "planned-roles",
            A2,
            c => Node(c, n => n with { Roles = SlotRoles.Data }),
            refreshes ? Make.Refresh(3, 2) : Reached,
            record: r => r.Open(SlotSet.Of(4)) with { Direction = way });

        Assert.Equal(blocks, answer.Name);
    }

    /// <summary>Who accepts indices without replicas has not accepted the loss of those that have some.</summary>
    [Fact]
    public void CopyOutsideSet_ZeroReplicasSwitchedOff_StillBlocksForReplicatedShards() =>
        Blocks(
            Ask(
                "copy-outside-set",
                SlotSet.Of(0, 1),
                cluster => cluster with { Shards = [Make.Shard("bare", 0, 0), Make.Shard("logs", 0, 0, 1)] },
                policy: Policy.Default with { SkipRules = ["zero-replicas"] }),
            "copy-outside-set",
            "[logs][0]");

    [Fact]
    public void HighlyAvailable_TwoMasters_BlocksAndNamesBothRulesToSkip()
    {
        var answer = Ask("ha-cluster", SlotSet.Of(0), goal: Make.Goal(2, 1));
        Blocks(answer, "ha-cluster", "2 master-eligible slots");
        Assert.Contains("voters-under-half", answer.WayOut, StringComparison.Ordinal);
        Passes(Ask("ha-cluster", SlotSet.Of(0)));
        Passes(Ask("ha-cluster", SlotSet.Of(0), goal: Make.Goal(2, 2, roles: _ => SlotRoles.All)));
        Blocks(Ask("ha-cluster", SlotSet.Of(0), goal: Make.Goal(1, 3, roles: _ => SlotRoles.All)), "ha-cluster", "1 zone");
    }

    [Fact]
    public void TierKeepsMember_AllHotNodesInTheSet_Blocks()
    {
        var goal = Make.Goal(3, 3, roles: name => name[^1] == '1' ? SlotRoles.All
            : name[3] == 'a' ? SlotRoles.Hot
            : SlotRoles.Data);
        Blocks(Ask("tier-keeps-a-member", SlotSet.Of(1, 2), goal: Make.Goal(3, 3, roles: name => name[^1] == '1' ? SlotRoles.Master
                    : name[3] == 'a' ? SlotRoles.Hot
                    : SlotRoles.Data)), "tier-keeps-a-member", "2", "hot");
        Passes(Ask("tier-keeps-a-member", SlotSet.Of(1, 2), goal: goal));
        Passes(Ask("tier-keeps-a-member", SlotSet.Of(1), goal: goal));
    }

    [Fact]
    public void Capacity_InstanceGone_BlocksAndNamesTheSlot()
    {
        Blocks(Ask("capacity", A2, ecs: e => e.With(1, s => s with { InstanceReady = false })), "capacity", "es-a2");
        Passes(Ask("capacity", A2, ecs: e => e.With(2, s => s with { InstanceReady = false })));
    }

    /// <summary>What this roll set itself is no obstacle; the record says that it did.</summary>
    [Theory]
    [InlineData("primaries", true, true)]
    [InlineData("primaries", false, false)]
    [InlineData("none", true, false)]
    public void Leftovers_AllocationSetting_PassesOnlyAsOurs(string setting, bool isNoted, bool passes) =>
        Assert.Equal(
            passes ? "" : "no-leftovers",
            Ask("no-leftovers", A2, c => c with { Settings = Make.Allocation(setting) }, record: r => r with { AllocationSet = isNoted })
                .Name);

    /// <summary>Accepted by name, an image is built and pushed. What Elasticsearch itself refuses still gets no data path.</summary>
    [Theory]
    [InlineData("9.1.10", "9.2.4", "node-shutdown-metadata", true)]
    [InlineData("8.16.6", "8.17.2", "released-earlier", true)]
    [InlineData("8.17.2", "8.16.6", "downgrade", false)]
    [InlineData("8.17.2", "9.0.0", "to-9-needs-8.18", false)]
    public void UpgradePath_ProblemAllowedByName_PassesUnlessElasticsearchNeverStarts(string from, string to, string name, bool passes)
    {
        var goal = Make.Goal(3, 2, version: to);
        Blocks(Ask("upgrade-path", A2, goal: goal, version: from), "upgrade-path", $"es-a2 would go from Elasticsearch {from} to {to}");
        var allowed = Policy.Default with { AllowVersions = [name] };
        var answer = Ask("upgrade-path", A2, goal: goal, version: from, policy: allowed);
        Assert.Equal(passes ? "" : "upgrade-path", answer.Name);
        Assert.DoesNotContain("--allow-versions", answer.WayOut, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(143, 30, 1, false, "")]
    [InlineData(137, 30, 1, false, "exit code 137")]
    [InlineData(143, 400, 1, false, "7 min")]
    [InlineData(137, 30, -1, false, "")]
    [InlineData(137, 30, 1, true, "")]
    public void GracefulStop_KilledOrTooSlow_BlocksTheNextSet(int code, int seconds, int minutesAfterStart, bool back, string why)
    {
        var stop = new StopView("t", "td", code, Make.Now.AddMinutes(minutesAfterStart), TimeSpan.FromSeconds(seconds), "");
        var answer = Ask(
            "graceful-stop",
            A2,
            ecs: e => e.With(3, s => s with { LastStop = stop }),
            record: r => r.Open(SlotSet.Of(3)) with { Direction = back ? RollDirection.Back : RollDirection.Forward });
        if (why.Length == 0)
            Passes(answer);
        else
            Blocks(answer, "graceful-stop", why, "es-b2");
    }

    [Fact]
    public void GracefulStop_OfASlotThisRollDidNotTouch_Passes() =>
        Passes(
            Ask("graceful-stop", A2, ecs: e =>
                e.With(3, s => s with { LastStop = new StopView("t", "td", 137, Make.Now.AddMinutes(1), null, "") })));

    [Fact]
    public void SameCluster_AnotherUuid_BlocksAndCannotBeSwitchedOff()
    {
        Blocks(Ask("same-cluster", A2, bootstrapped: "uuid-0"), "same-cluster", "uuid-0", "uuid-1");
        Passes(Ask("same-cluster", A2));
        Assert.False(Make.Rule("same-cluster").CanBeSwitchedOff);
        Blocks(Ask("same-cluster", A2, policy: Skipping("same-cluster"), bootstrapped: "uuid-0"), "same-cluster");
    }

    [Fact]
    public void Rules_All_HaveANameOfTheirOwn() => Assert.Distinct(AllRules.InOrder.Select(rule => rule.Name));

    [Fact]
    public void Rules_SwitchedOffByName_NoLongerBlock()
    {
        var observation = Make.Calm(Goal, cluster: c => c with { SnapshotsInFlight = 1 });
        Assert.NotNull(AllRules.Check(new RollView(observation, Goal, Policy.Default), A2));
        Assert.Null(AllRules.Check(new RollView(observation, Goal, Policy.Default with { SkipRules = ["no-snapshot-running"] }), A2));
    }

    private static Policy Skipping(string rule) => Policy.Default with { SkipRules = [rule] };

    private static ClusterSnapshot InOldBox(ClusterSnapshot cluster) =>
        Node(cluster, node => node with { Attributes = new Dictionary<string, string> { ["box"] = "old" } });

    private static ClusterSnapshot WithFailedCopies(ClusterSnapshot cluster) => cluster with
    {
        Health = HealthStatus.Yellow,
        Shards =
        [
            Started(1, 0) with { Failure = new(SlotSet.Of(5), "failed on es-c2") },
            Unreplicated(0) with { Failure = new(SlotSet.Of(3), "failed on es-b2") },
        ],
    };

    private static ShardView Unreplicated(int slot) =>
        new("logs", 0, [new CopyView(slot, true, CopyState.Started, true), new CopyView(-1, false, CopyState.Unassigned, false)]);

    private static ClusterSnapshot Upgraded(ClusterSnapshot cluster, params int[] slots)
    {
        var nodes = cluster.Nodes;
        foreach (var slot in slots) nodes = nodes.SetItem(slot, nodes[slot]! with { Version = new ElasticsearchVersion(8, 18, 0) });
        return cluster with { Nodes = nodes };
    }
}
