using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;

namespace Quorum.Tests.Rollout;

public sealed class FilterConditionsTests
{
    private const string Prefix = "index.routing.allocation.";

    [Theory]
    [InlineData("exclude._id=n2")]
    [InlineData("require._host=n2")]
    public void RequiredId_BesideAnotherRule_ComesOnlyFromItsOwnSetting(string other)
    {
        Assert.Null(AllocationFilter.Of([Prefix + other])!.RequiredId);
        Assert.Equal("n1", AllocationFilter.Of([Prefix + other, Prefix + "require._id=n1"])!.RequiredId);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Attribute_ThatIsNotPlanned_IsLostOnlyIfThePlanIsComplete(bool isComplete, bool isAdmitted)
    {
        var goal = Make.Goal(3, 1);
        var planned = new PlannedAttributes(new Dictionary<string, string?>(), isComplete);
        var slot = goal.Slots[0] with { Attributes = new(planned) };
        var node = Make.Calm(goal).Cluster.Nodes[0]! with { Attributes = new Dictionary<string, string> { ["rack"] = "r1" } };

        Assert.Equal(isAdmitted, AllocationFilter.Of([Prefix + "require.rack=r1"])!.Admits(slot, node));
    }

    [Fact]
    public void ExcludedName_ThatDiffersFromTheFile_StaysAfterAnEarlierReleasesDrain()
    {
        var stored = new Dictionary<string, string> { [Exclusions.NameSetting] = "by-hand,a2,a2.by-quorum" };
        var fileSettings = new Dictionary<string, string> { [Exclusions.NameSetting] = "in-file" };

        var writes = new Exclusions(stored, fileSettings).WritesFor(["by-hand"]);

        Assert.Equal("by-hand", writes[^1][Exclusions.NameSetting]);
    }

    [Fact]
    public void Exclusion_ThatIsEmptyInTheFile_IsNotCopiedByADrain()
    {
        const string setting = Exclusions.Prefix + "_ip";
        var exclusions = new Exclusions(new Dictionary<string, string>(), new Dictionary<string, string> { [setting] = "" });

        var write = Assert.Single(exclusions.WritesFor(NodeNames.WithOwnerMarker("a2")));

        Assert.Null(write.GetValueOrDefault(setting));
    }
}
