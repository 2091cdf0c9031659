using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Planning;
using Quorum.Rollout.Reporting;

namespace Quorum.Tests.Rollout;

public sealed class ForecastTests
{
    private static readonly Goal Goal = Make.Goal(3, 2, roles: name =>
        name[^1] == '1' ? SlotRoles.Master : SlotRoles.Data | SlotRoles.Content);
    private static readonly Policy Policy = Policy.Default;

    private static RollForecast? Of(Observation observation, Goal? goal = null) =>
        Planner.PlanRoll(observation, goal ?? Goal, Policy).Forecast;

    private static RollPace Pace(int data, int dataMinutes, int others = 0, int otherMinutes = 0) =>
        new(data, TimeSpan.FromMinutes(dataMinutes), others, TimeSpan.FromMinutes(otherMinutes));

    [Fact]
    public void Forecast_NothingMeasured_AssumesAndSaysSo()
    {
        var forecast = Of(Make.Calm(Goal))!;
        Assert.Equal((3, 1), (forecast.DataSets, forecast.OtherSets));
        Assert.Equal(3 * Policy.Default.AssumedWithData + Policy.Default.AssumedWithout, forecast.Left);
        Assert.Equal(
            "about 10 min: 3 restarts of data nodes × 3 min + 1 restart of nodes without data × 60 s "
                + "(a default estimate, nothing is measured yet)",
            forecast.ToString());
    }

    [Fact]
    public void Forecast_LastRollMeasured_UsesItUntilThisRollHasItsOwn()
    {
        var last = Make.Calm(Goal, record: record => record with { LastPace = Pace(3, 30) });
        Assert.Equal((ForecastSource.LastRoll, TimeSpan.FromMinutes(10)), (Of(last)!.Source, Of(last)!.PerDataSet));
        var own = last with { Record = last.Record with { Pace = Pace(1, 4) } };
        Assert.Equal((ForecastSource.ThisRoll, TimeSpan.FromMinutes(4)), (Of(own)!.Source, Of(own)!.PerDataSet));
    }

    /// <summary>What is measured counts only where it is used.</summary>
    [Theory]
    [InlineData(SlotRoles.Master, "about 12 min: 4 restarts of nodes without data × 3 min (measured in the last roll)")]
    [InlineData(
        SlotRoles.Data | SlotRoles.Master,
        "about 12 min: 4 restarts of data nodes × 3 min (a default estimate, nothing is measured yet)")]
    internal void Forecast_OneKindOfSets_TellsThatAlone(SlotRoles roles, string told)
    {
        var goal = Make.Goal(3, 2, roles: _ => roles);
        Assert.Equal(told, $"{Of(Make.Calm(goal, record: record => record with { LastPace = Pace(0, 0, 2, 6) }), goal)}");
    }

    [Fact]
    public void Pace_OfSetsWithDataAndWithout_IsMeasuredApart() => Assert.Equal(
        Pace(2, 5, 1, 4), Pace(1, 2).With(true, TimeSpan.FromMinutes(3)).With(false, TimeSpan.FromMinutes(4)));

    [Fact]
    public void Forecast_SetUnderWay_CountsWhatIsLeftOfIt()
    {
        var slot = Goal.IndexOf("es-a2");
        var down = Make.Calm(
            Goal,
            ecs: ecs => ecs.With(slot, service => service with { TaskDefinition = Goal.Slots[slot].Target, LiveTasks = 0, Task = null }),
            record: record =>
                record.Open(SlotSet.Of(slot)) with
                {
                    SetsDone = 1,
                    CanaryDone = Make.Now.AddHours(-1),
                    Pace = Pace(1, 10, 1, 1),
                },
            memory: memory => memory with { OpenedAt = Make.Now.AddMinutes(-4) });
        Assert.Equal(TimeSpan.FromMinutes(2 * 10 + 1 + 6), Of(down)!.Left);
        var late = down with { Memory = down.Memory with { OpenedAt = Make.Now.AddMinutes(-40) } };
        Assert.Equal(TimeSpan.FromMinutes(2 * 10 + 1), Of(late)!.Left);
    }

    [Fact]
    public void Forecast_NothingLeft_IsNone() => Assert.Null(Of(Make.Calm(Make.Goal(3, 2, revision: 1)), Make.Goal(3, 2, revision: 1)));

    [Fact]
    public void Progress_DuringAnElection_KeepsItsPercentage()
    {
        var goal = Make.Goal(3, 2, revision: 1);
        var calm = Make.Calm(goal);
        var electing = calm with { Cluster = ClusterSnapshot.Unreachable(calm.At, "no master", goal.Slots.Length) };
        var fractions = new List<double?>();
        var journal = new RollJournal(new ManualClock(), new SynchronousProgress<StageProgress>(said => fractions.Add(said.Fraction)));

        foreach (var seen in new[] { calm, electing }) journal.Decided(seen, goal, Policy, new(DecisionKind.Prepare, SlotSet.Of(0)));

        Assert.Equal([1, 1], fractions);
    }

    // A first roll of a small cluster took seconds and began with "about 18 min left".
    [Fact]
    public void Progress_NothingMeasured_HasNoTimeLeft()
    {
        var calm = Make.Calm(Goal, record: record => record with { RollId = "r1" }) with { Bootstrapped = "uuid-1" };
        Assert.Null(Left(calm));
        Assert.Equal("about 32 min left", Left(calm with { Record = calm.Record with { LastPace = Pace(3, 30, 3, 6) } }));
        Assert.Null(Left(calm with { Record = calm.Record with { LastPace = Pace(3, 30, 3, 6) } }, Make.Goal(3, 2, revision: 1)));

        static string? Left(Observation observation, Goal? goal = null)
        {
            StageProgress? said = null;
            new RollJournal(new ManualClock(), new SynchronousProgress<StageProgress>(progress => said = progress)).Decided(
                observation,
                goal ?? Goal,
                Policy,
                new Decision(DecisionKind.Prepare, SlotSet.Of(0)));
            return said!.Left;
        }
    }

    [Fact]
    public void Plan_Text_TellsHowLongItTakes() =>
        Assert.Contains(
            "takes about 10 min: 3 restarts of data nodes",
            Planner.PlanRoll(Make.Calm(Goal), Goal, Policy).ToString(),
            StringComparison.Ordinal);
}
