using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;

namespace Quorum.Tests.Rollout;

public sealed class DrainGuardTests
{
    private const string ExcludedIpsSetting = Exclusions.Prefix + "_ip";

    private static readonly Goal Goal = Make.Goal(3, 2);
    private static readonly Observation Stable = Make.Calm(Goal);
    private static readonly Dictionary<string, string> NoSettings = [];

    [Fact]
    public void Exclusion_WithoutOtherFilters_IsWrittenOnceAndWithoutAStamp()
    {
        var names = NodeNames.WithOwnerMarker("es-a1");

        var write = Assert.Single(new Exclusions(NoSettings, NoSettings).WritesFor(names));

        Assert.Equal(string.Join(',', names), write[Exclusions.NameSetting]);
        Assert.Empty(ExclusionsAfter(write).WritesFor(names, isForced: true));
    }

    [Fact]
    public void Exclusion_BesideAnotherFilter_IsRepeatedOnlyByForce()
    {
        var names = NodeNames.WithOwnerMarker("es-a1");
        var stored = ExclusionsAfter(ExclusionsAfter(new() { [ExcludedIpsSetting] = "10.0.0.1" }).WritesFor(names)[0]);

        Assert.Empty(stored.WritesFor(names));
        Assert.Single(stored.WritesFor(names, isForced: true));
    }

    [Fact]
    public void Marks_AreAttributedOnlyToTheirOwnSlots()
    {
        var own = new ShutdownRecord("n0", 0, "remove", RemovalMarks.ShutdownReasonFor("es-a1"));
        var cluster = Stable.Cluster with
        {
            ShutdownRecords = [own, new("n1", 1, "remove", RemovalMarks.ShutdownReasonFor("es-a2")), new("n2", 2, "remove", "by hand")],
            StuckSettings =
            [
                $"{Exclusions.NameSetting}="
                    + $"{string.Join(',', NodeNames.WithOwnerMarker("es-a1").Concat(NodeNames.WithOwnerMarker("es-a2")))}"
            ],
            ExclusionsNeedRepair = true,
        };
        var marks = new RemovalMarks(cluster, Goal);

        Assert.Equal(own, Assert.Single(marks.RecordsOf(SlotSet.Of(0))));
        Assert.True(marks.HasFiltersExcept(SlotSet.Of(0)));
        Assert.False(marks.HasFiltersExcept(SlotSet.Of(0, 1)));
    }

    [Fact]
    public void LeavingSlot_ThatAShrinkUses_IsAwaitedInsteadOfRefused()
    {
        var pinned = Make.Shard("logs", 0, 5, 0) with { Filter = AllocationFilter.Of(["index.routing.allocation.require._id=n5"]) };
        var cluster = Stable.Cluster with { Shrinking = ["logs"], Shards = [Make.Shard("books", 0, 0, 2), pinned] };
        var shape = new Shape(new("q", Goal.Slots.Take(5)), [Goal.Slots[5]], new Dictionary<string, long>());
        var view = new ReshapeView(shape, Policy.Default, Make.Now, Stable.Ecs, cluster, "uuid-1", Stable.Memory);

        Assert.Equal(shape.Leaving, view.WithCopies(shape.Leaving));
        Assert.Equal(ReshapeReason.AwaitingIlmShrink(view, shape.Leaving)!.Name, Departures.DrainLeavingSlots(view)?.Why[0].Name);
        Assert.Empty(new CapacityCheck(view, view.Current, view.Declared, SlotSet.Empty).FindShortages());
    }

    private static Exclusions ExclusionsAfter(Dictionary<string, string?> write) =>
        new(write.ToDictionary(each => each.Key, each => each.Value!), NoSettings);
}
