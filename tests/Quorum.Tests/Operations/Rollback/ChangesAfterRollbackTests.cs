using Quorum.Base.Cluster.Deployments;
using Quorum.Features.History;
using Quorum.Foundation;

namespace Quorum.Tests.Operations.Rollback;

public sealed class ChangesAfterRollbackTests
{
    private static readonly Item Faulty = new(ItemKind.NodeSetting, "faulty"), Other = new(ItemKind.NodeSetting, "other");
    private static readonly Manifest Good = new([(Faulty, "good"), (Other, "first")]);
    private static readonly Manifest Bad = With(Good, Faulty, "bad");

    [Theory]
    [InlineData("second", false)]
    [InlineData("third", true)]
    public void Setting_BesideARolledBackChange_IsRefusedUnlessTheNodesRunIt(string value, bool isRefused) =>
        Assert.Equal(isRefused, IsRefused(running: With(Good, Other, "second"), wanted: With(Bad, Other, value)));

    [Theory]
    [InlineData(NodeItems.Slots, false)]
    [InlineData(NodeItems.InstanceType, false)]
    [InlineData("roles", true)]
    public void GroupChange_BesideARolledBackChange_IsRefusedUnlessItIsComparedWithEcs(string property, bool isRefused)
    {
        var wanted = With(Bad, NodeItems.OfGroup(ItemKind.Shape, property, "hot"), "new");

        Assert.Equal(isRefused, IsRefused(running: Good, wanted));
    }

    [Fact]
    public void GroupChange_ThatTheSlotsAlreadyHave_IsNotRefused()
    {
        var wanted = With(Bad, NodeItems.OfGroup(ItemKind.Shape, "roles", "hot"), "new");

        Assert.False(IsRefused(running: Good, wanted, slots: wanted));
    }

    private static Manifest With(Manifest manifest, Item item, string value) => manifest.Apply([new(item, To: value)]);

    private static DeployedPart PartOf(Manifest manifest) => new(manifest.Id) { Manifest = manifest.Id };

    private static bool IsRefused(Manifest running, Manifest wanted, Manifest? slots = null)
    {
        var history = new DeploymentHistory().With(Good).With(Bad).With(running).With(wanted);
        var deployed = new Deployed { Nodes = PartOf(running), Slots = slots?.Id, Rejections = [new(PartOf(Bad), PartOf(Good))] };
        var verdict = RollbackVerdict.Of(new(deployed, wanted.Id, wanted) { ManifestOf = history.ManifestOf });
        return verdict.Refusal(deployed, Advice.Deploy) is not null;
    }
}
