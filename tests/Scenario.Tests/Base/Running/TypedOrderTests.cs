using Quorum.Build;
using Quorum.Build.Engine;
using Quorum.Foundation;

namespace Quorum.Scenarios.Base.Running;

public sealed class TypedOrderTests : LabScenario
{
    [Theory]
    [InlineData($"Snapshot Destroy --confirm {Lab.ClusterName}", @"(?s)Snapshot +Changed.*Destroy +Changed")]
    [InlineData("Snapshot Deploy", @"(?s)Snapshot +Changed.*BuildImage.*SmokeTestCluster")]
    [InlineData("Deploy Snapshot", @"(?s)SmokeTestCluster.*Snapshot +Changed")]
    public async Task Targets_RunAsTheyAreTyped(string command, string order) =>
        Assert.Matches(order, (await Lab.MustAsync(command)).Output);

    [Fact]
    [FromNothing]
    public void Targets_ThatCannotRunAsTheyAreTyped_AreRefused()
    {
        var refusal = Assert.Throws<InputException>(() => TargetOrder.Of(["Keystore", "Deploy"]));

        Assert.Contains("Keystore can only run after Deploy", refusal.Message);
    }

    [Fact]
    [FromNothing]
    public void AnyTwoTargets_RunAsTheyAreTypedOrAreRefused()
    {
        var targets = BuildMembers.ShapeOf(typeof(QuorumBuild)).Targets.Except(["LocalUp"]).ToList();
        var refused = 0;
        foreach (var (first, second) in targets.SelectMany(_ => targets, ValueTuple.Create).Where(pair => pair.Item1 != pair.Item2))
        {
            string[] order = [];
            if (Record.Exception(() => order = TargetOrder.Of([first, second])) is InputException) refused++;
            else Assert.Equal(TargetOrder.Of([first]).Union(TargetOrder.Of([second])).Except(["LocalUp"]), order.Except(["LocalUp"]));
        }

        Assert.InRange(refused, 1, targets.Count);
    }
}
