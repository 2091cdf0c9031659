using Quorum.Base.Stack.Graph;
using Quorum.Infra.Config;

namespace Infra.Tests.Guards;

public sealed class KeptGroupSettingsTests
{
    [Theory]
    [InlineData("null", false)]
    [InlineData("{'instancesDistribution':{}}", true)]
    [InlineData("{'instancesDistribution':{'onDemandPercentageAboveBaseCapacity':0}}", true)]
    [InlineData("{'instancesDistribution':{'onDemandPercentageAboveBaseCapacity':100}}", false)]
    public void Group_InTheState_StaysOnSpotOnlyIfItLaunchesSpot(string policy, bool staysOnSpot) =>
        Assert.Equal(staysOnSpot, KeptSlotsFor($"'mixedInstancesPolicy':{policy}").OnSpot is ["es-a1"]);

    [Theory]
    [InlineData("ours", false)]
    [InlineData("ours-2", true)]
    [InlineData("not-ours", true)]
    [InlineData("quorum-local-es", false)]
    [InlineData("quorum-local-es-internal", true)]
    public void TargetGroup_AttachedToASlot_IsKeptUnlessItHasExactlyOurName(string name, bool isKept)
    {
        var arn = $"arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/{name}/0123";

        Assert.Equal(isKept, KeptSlotsFor($"'targetGroupArns':['{arn}']").TeamTargets is not null);
    }

    private static KeptSlots KeptSlotsFor(string inputs)
    {
        var stack = Stack.Of(
            Stack.Resource(AwsTypes.Group, "es-a1-group", "'tags':{'quorum:slot':'es-a1'}," + inputs),
            Stack.Resource("aws:lb/targetGroup:TargetGroup", "balancer-targets", "'name':'ours'"));
        return KeptGroups.AddFromState(Configs.Local("unused"), stack).Infra.Kept;
    }
}
