using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Planning;

namespace Quorum.Tests.Rollout;

/// <summary>Which instance is replaced when: the decision alone.</summary>
public sealed class RefreshTests
{
    private const int A2 = 1, B2 = 3;
    private static readonly Goal Goal = Make.Refresh(3, 2);
    private static readonly DateTimeOffset Now = Make.Now;

    private static Decision Decide(Observation observation, Goal? goal = null) => Decider.Decide(observation, goal ?? Goal, Make.Quick);

    private static Observation With(Observation o, int slot, Func<SlotService, SlotService> change) =>
        o with
        {
            Ecs = o.Ecs.With(slot, change),
        };

    private static Observation On(Observation o, int slot, params InstanceView[] instances) =>
        o with
        {
            Instances = o.Instances! with { Slots = o.Instances.Slots.SetItem(slot, [.. instances]) },
        };

    private static InstanceView New(string id, long version = 2) => new(id, new LaunchVersion("lt", version));

    private static SlotService Down(SlotService service) => service with { Desired = 0, Task = null, LiveTasks = 0 };

    /// <summary>es-a2 was stopped by this roll.</summary>
    private static Observation Stopped(Observation o) => With(o with { Record = o.Record.Open(SlotSet.Of(A2)) }, A2, Down);

    [Theory]
    [InlineData("lt", 2, false)]
    [InlineData("lt", 3, false)]
    [InlineData("lt", 1, true)]
    [InlineData("lt-of-another-group", 2, true)]
    public void Behind_IsAnEarlierVersionOrAnotherTemplate(string template, long version, bool behind) =>
        Assert.Equal(behind, new LaunchVersion(template, version).IsBehind(new LaunchVersion("lt", 2)));

    [Fact]
    public void Stopped_ByThisRoll_SaysWhichInstanceItReplacesAndWhy() =>
        Assert.Equal(
            "replace the instance of es-a2 (es-a2-0 was launched from version 1 of launch template lt)",
            Decide(Make.Behind(Goal, Stopped)).Explain(Make.Behind(Goal, Stopped), Goal, Make.Quick));

    [Fact]
    public void Ended_TheFormerAgentStillSeemsConnected_IsNotStartedThere()
    {
        var decision = Decide(On(Make.Behind(Goal, Stopped), A2, New("i-new")));
        Assert.Equal((DecisionKind.Wait, WaitFor.Instance), (decision.Kind, decision.For));
        Assert.Contains(
            "ECS still lists es-a2-0",
            decision.Explain(On(Make.Behind(Goal, Stopped), A2, New("i-new")), Goal, Make.Quick),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Goal_WithARevisionAndAnInstanceForOneSlot_IsARollOfItsOwn()
    {
        var revised = Make.Goal(3, 1);

        var both = new Goal("q", revised.Slots.Select(slot => slot with { Launch = new LaunchVersion("lt", 2) }));

        Assert.True(both.Refreshes);
        Assert.NotEqual(new Goal("q", revised.Slots).Fingerprint, both.Fingerprint);
    }

    [Fact]
    public void Goal_OfAnotherVersion_IsAnotherRoll() => Assert.NotEqual(Goal.Fingerprint, Make.Refresh(3, 2, version: 3).Fingerprint);

    [Fact]
    public void Plan_NamesWhatIsBehindThenTheOrder()
    {
        var text = RefreshPlan.Of(Make.Behind(Goal, o => On(o, B2, new InstanceView("i-hand", null))), Goal, Make.Quick).ToString();
        Assert.StartsWith(
            "es-a1: es-a1-0 was launched from version 1 of launch template lt, version 2 is current\n", text, StringComparison.Ordinal);
        Assert.Contains("skipping instances not started from a launch template: es-b2 (i-hand)\n", text, StringComparison.Ordinal);
        Assert.Contains("  1. canary es-a2\n", text, StringComparison.Ordinal);
        Assert.True(text.IndexOf("restart es-b1", StringComparison.Ordinal) < text.IndexOf("restart es-a1", StringComparison.Ordinal));
        var none = Make.Behind(Goal);
        for (var slot = 0; slot < Goal.Slots.Length; slot++) none = On(none, slot, New($"i-{slot}"));
        Assert.Equal("every instance uses its launch template's newest version\n", RefreshPlan.Of(none, Goal, Make.Quick).ToString());
    }

    [Fact]
    public void Record_OfTheLargestSet_FitsItsParameterAndComesBack()
    {
        var goal = Make.Refresh(3, 30);
        var record = Make.Calm(goal).Record.Open(goal.InZone(0)) with
        {
            BackReason = new string('x', 400),
            EndReason = new string('y', 400),
        };
        foreach (var slot in goal.InZone(0)) record = record.Replace(slot, "i-0123456789abcdef0", goal.Slots.Length);
        var text = Quorum.Base.Cluster.Records.RollRecordText.Write(goal, record);
        Assert.InRange(text.Length, 500, Quorum.Base.Cluster.Records.RollRecordText.MaxLength);
        Assert.Equal(record.Replaced, Quorum.Base.Cluster.Records.RollRecordText.Read(goal, text)!.Replaced);
    }
}
