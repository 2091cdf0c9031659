using Quorum.Rehearsal.Running;
using Quorum.Rehearsal.Scenarios;
using static Quorum.Rehearsal.Scenarios.ReshapingGenerator;

namespace Quorum.Rehearsal.Tests;

public sealed class ReshapingTests
{
    private const int MaxSeeds = 1500;

    private static readonly Dictionary<string, Scenario> Transitions = new()
    {
        ["fewer slots"] = CreateScenario(1, SixSlots, ThreeSlots),
        ["masters and tiers of their own"] = CreateScenario(1, ThreeSlots, Tiered),
        ["dedicated masters go"] = CreateScenario(1, DedicatedMasters, ThreeSlots) with { SettingMode = true },
        ["dedicated masters come"] = CreateScenario(1, ThreeSlots, DedicatedMasters),
        ["masters give up their data"] = CreateScenario(1, SixSlots, MastersInPlace),
    };

    public static TheoryData<string> TransitionNames => [.. Transitions.Keys];

    public static TheoryData<string> BugNames => [.. PlantedReshapingBugs.All.Select(bug => bug.Name)];

    [Fact]
    public void Drain_ThatOverlooksShrinks_DoesNotGetDone()
    {
        var faultyHooks = new Hooks { Cluster = (observed, _) => observed with { Shrinking = [] } };

        var failures = from seed in Enumerable.Range(1, 8)
                       let scenario = CreateScenario((ulong)seed, SixSlots, ThreeSlots)
                       let shrinking = scenario with { Reshaping = scenario.Reshaping! with { Shrinks = 3 } }
                       select Rehearse.Run(shrinking, trace: false, runner => runner.Hooks = faultyHooks).Failure;

        Assert.Contains("gets-done", failures);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(0, true)]
    public void FewerSlots_BesideShrinksOrATeamFilter_FinishInOneRun(int shrinks, bool hasFilter)
    {
        for (ulong seed = 1; seed <= 8; seed++)
        {
            var scenario = CreateScenario(seed, SixSlots, ThreeSlots);
            var plan = scenario.Reshaping! with { Shrinks = shrinks, HasTeamFilter = hasFilter };

            var result = Rehearse.Run(scenario with { Reshaping = plan });

            Assert.Empty(result.Violations);
            Assert.Equal(["Completed"], result.Ends);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Reshaping_ManySeeds_BreakNoInvariant()
    {
        var options = new RehearsalOptions(Seeds: 200, Folder: RehearsalTests.Folder, Reshape: true);

        var report = await RehearsalRunner.RunAsync(options, null, CancellationToken.None);

        Assert.True(report is { Passed: true, Rehearsals: 200, KindsHit: >= 30, Stops: > 600, Acknowledged: > 0 }, report.ToString());
        Assert.Contains("Refused", report.ToString());
    }

    [Theory]
    [MemberData(nameof(BugNames))]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Reshaping_PlantedBug_BreaksItsInvariant(string name)
    {
        var (_, invariant, bug) = PlantedReshapingBugs.All.Single(each => each.Name == name);

        var results = Enumerable.Range(1, MaxSeeds).Select(seed => Make((ulong)seed)).Where(scenario => CanBreak(scenario, invariant))
            .Select(scenario => Rehearse.Run(scenario, trace: false, runner => runner.Hooks = bug));

        var found = results.FirstOrDefault(result => result.Failure == invariant);
        Assert.NotNull(found);
        Assert.False(Rehearse.Run(found.Scenario).Failed);
    }

    [Fact]
    public void PlantedBugs_OfReshaping_AreTheTableInTheDocs()
    {
        var table = "| planted bug | what it breaks |\n|---|---|\n"
            + string.Concat(PlantedReshapingBugs.All.Select(bug => $"| {bug.Name} | `{bug.Invariant}` |\n"));
        Docs.Planted.Write("reshaping bugs", table);
        Docs.Planted.AssertSame("reshaping bugs", table);
    }

    /// <summary>
    /// Kills the runner only after each call has taken effect, because a kill before a call is equivalent to a kill after the previous
    /// call.
    /// </summary>
    [Theory]
    [MemberData(nameof(TransitionNames))]
    [Trait(Tier.Name, Tier.Ci)]
    public void Reshaping_KilledAtEveryCall_TheNextRunArrives(string transition)
    {
        var calls = Rehearse.Run(Transitions[transition]).Calls;
        Assert.True(calls > 20);

        Assert.All(Enumerable.Range(1, calls), call =>
        {
            var result = Rehearse.Run(Transitions[transition], trace: false, runner =>
            {
                if (runner.Number == 1) (runner.KillAtCall, runner.KillAfterEffect) = (call, true);
            });
            Assert.Empty(result.Violations);
            Assert.Equal("killed, Completed", string.Join(", ", result.Ends));
        });
    }

    [Theory]
    [MemberData(nameof(TransitionNames))]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Reshaping_RevertedHalfway_RestoresThePreviousShape(string transition)
    {
        var (scenario, seconds) = (Transitions[transition], Rehearse.Run(Transitions[transition]).Virtual.TotalSeconds);

        Assert.All(Enumerable.Range(0, 20), part =>
        {
            var result = Rehearse.Run(scenario with { Reshaping = scenario.Reshaping! with { TakenBackAt = seconds * part / 20 } });
            Assert.Empty(result.Violations);
            Assert.Equal("killed, Completed", string.Join(", ", result.Ends));
        });
    }

    [Fact]
    public void Drain_IndexMayNotMove_HaltsWithTheReasonAndResumesWhenItMay()
    {
        var scenario = CreateScenario(1, ThreeSlots, Renamed);

        var result = Rehearse.Run(scenario with { Reshaping = scenario.Reshaping! with { IsPinned = true } }, trace: true);

        Assert.Empty(result.Violations);
        Assert.Equal("Halted: drain-stalled, Completed", string.Join(", ", result.Ends));
        Assert.Matches(@"6 shard copies \(\d+ MiB\) left on .* \[logs\]\[0\] is not moving: .*filter", string.Join('\n', result.Timeline));
    }

    [Fact]
    public void Reshaping_LeavingMasterIsDeadForGood_ArrivesWithoutIt()
    {
        var scenario = CreateScenario(1, ThreeSlots, Tiered);
        var deadSlotIndex = scenario.Slots.Select(slot => slot.Name).ToList().IndexOf("es-b-1");

        var result = Rehearse.Run(scenario with { Reshaping = scenario.Reshaping! with { DeadSlot = deadSlotIndex } });

        Assert.Equal((RehearsalEnd.Completed, 2), (result.End, result.Stops));
    }

    [Fact]
    public void ChangeOfRoles_RevisionDoesNotStart_HaltsUntilThePreviousRolesAreDeclared()
    {
        var scenario = CreateScenario(1, MastersInPlace, SixSlots) with { Change = ChangeKind.BrokenConfiguration };

        var result = Rehearse.Run(scenario with { Reshaping = scenario.Reshaping! with { TakenBackAt = 400 } });

        Assert.Equal(("Halted: roles-cannot-go-back", RehearsalEnd.Completed, 1), (result.Ends[0], result.End, result.Stops));
    }

    [Fact]
    public void Driver_NothingToReshape_AddsNoReadToTheRoll()
    {
        var reads = 0;
        var countingHooks = new Hooks
        {
            Cluster = (observed, _) =>
            {
                reads++;
                return observed;
            },
        };

        var result = Rehearse.Run(CreateScenario(1, SixSlots, SixSlots), trace: false, runner => runner.Hooks = countingHooks);

        // A roll reads the cluster once to decide what to do, and once to check for leftover settings.
        Assert.Equal((RehearsalEnd.Completed, 0), (result.End, result.Stops));
        Assert.InRange(reads, 1, 2);
    }

    [Fact]
    public void Trace_OfAReshaping_RunsTheSame()
    {
        var result = Rehearse.Run(Make(8), trace: true);

        TraceFile.Write(RehearsalTests.Folder, result);
        var replay = Rehearse.Run(TraceFile.Read(TraceFile.PathOf(RehearsalTests.Folder, result)), trace: true);

        Assert.Contains(replay.Timeline, line => line.Contains("reshapes", StringComparison.Ordinal));
        Assert.Equal(result.Timeline, replay.Timeline);
    }

    /// <summary>Returns whether a scenario can violate the given invariant, so that the test can skip the seeds that cannot.</summary>
    private static bool CanBreak(Scenario scenario, string invariant) => invariant switch
    {
        "only-copy" => scenario.Reshaping!.DeadSlot is not null && scenario.Indices.Any(index => index.Replicas == 0),
        "refused-first" => scenario.Reshaping!.Refusal is not null,
        "theirs-stays" => scenario.Faults.Any(fault => fault.Kind is FaultKind.ForeignSetting or FaultKind.ForeignExclusion),
        _ => true,
    };
}
