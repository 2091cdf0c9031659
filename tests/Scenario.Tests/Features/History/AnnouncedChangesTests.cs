using Quorum.Base.Cluster.Deployments;
using Quorum.Features.History;

namespace Quorum.Scenarios.Features.History;

[FromNothing]
public sealed class AnnouncedChangesTests : GuardScenario
{
    [Fact]
    public void NextDeployment_ThatIsHeldBackOrSkipsTheStack_AnnouncesOnlyWhatItDeploys()
    {
        var stack = Context.Desired.Stack.Apply([new(new(ItemKind.File, "infra/Old.cs"), To: Manifest.Hash())]);
        var nodes = NodesWith("1g");
        var deployed = new Deployed { Stack = new() { Manifest = stack.Id }, Nodes = new() { Manifest = nodes.Id } };
        var history = new DeploymentHistory { Damage = "damaged" }.With(stack).With(nodes);
        var rollback = new RollbackVerdict(BlocksNodeUpdates: false, ["faulty"], []);
        var next = new NextDeployment(new(deployed, history), Context.Desired, NodesWith("2g"), "any", rollback);
        var heldBack = next with { Rollback = rollback with { BlocksNodeUpdates = true } };

        Assert.Equal(["infra/Old.cs (removed)", "buffer 1g → 2g"], next.Changes());
        Assert.Equal(["buffer 1g → 2g"], next.Changes(skipsTheStack: true));
        Assert.Equal(["infra/Old.cs (removed)"], heldBack.Changes());
        Assert.Equal(["damaged", "this deployment reapplies changes that were rolled back: faulty"], next.Warnings);
        Assert.Equal(["damaged"], heldBack.Warnings);
    }

    private static Manifest NodesWith(string size) => new(
    [
        (new(ItemKind.NodeSetting, "buffer"), size),
        (NodeItems.OfGroup(ItemKind.Task, "heap", "hot"), size),
        (NodeItems.OfGroup(ItemKind.Shape, NodeItems.Slots, "hot"), "es-a1"),
    ]);
}
