using System.Text.Json;
using Quorum.LocalCloud.Apply;
using Quorum.Scenarios.Base.Stack.Company;
using Quorum.Scenarios.Features.Kibana;
using Quorum.Scenarios.Outages;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>Auto Scaling launches no instance for a group whose target group was deleted.</summary>
public sealed class TargetGroupTests : CompanyScenario
{
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Balancer_SwitchedOnAndOff_IsDetachedAndTheTeamsTargetGroupStays()
    {
        new ExternalBalancer(Lab).Create();
        Attach("es-a1", ExternalBalancer.GroupArn);

        Assert.DoesNotContain("will repair", (await ProvisionAsync(loadBalancer: "true")).Output);
        var quorumTargetGroup = Assert.Single(TargetGroupsOf("es-b1"));
        Assert.Equal([quorumTargetGroup, ExternalBalancer.GroupArn], TargetGroupsOf("es-a1"));

        await ProvisionAsync(loadBalancer: "false");
        Assert.Empty(TargetGroupsOf("es-b1"));
        Assert.Equal([ExternalBalancer.GroupArn], TargetGroupsOf("es-a1"));
        Assert.Contains("nothing to change", await RunInWorkflowAsync("ProvisionInfra --dry-run"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Slots_ThatLeaveTheBalancer_AreDetachedOnceTheirSuccessorsRun()
    {
        await ProvisionAsync(loadBalancer: "true");
        Lab.Set("NodeGroups", """{"data":{"LoadBalancer":false},"front":{"Roles":"ingest"}}""");

        await Lab.MustAsync("ProvisionInfra");
        Assert.Single(TargetGroupsOf("es-a1"));

        await Lab.MustAsync("Deploy");
        Assert.Empty(TargetGroupsOf("es-a1"));
        Assert.Single(TargetGroupsOf("es-front-a1"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task TargetGroup_ThatAnOlderReleaseDeletedAndLeftAttached_IsDetachedAndTheSlotReturns()
    {
        await ProvisionAsync(loadBalancer: "false");
        Attach("es-b1", ExternalBalancer.GroupArn.Replace(ExternalBalancer.Name, $"{Lab.ClusterName}-es"));
        new AffectedSlot(Lab, "es-b1").Apply(slot => slot.TerminateInstance());
        await Lab.UntilAsync(status => status.Problem?.Name == "no-instance");
        Assert.Matches("(?s)target groups not found.*→ [^\n]*ProvisionInfra", await RunInWorkflowAsync("Status"));

        await RunInWorkflowAsync("ProvisionInfra");

        Assert.Empty(TargetGroupsOf("es-b1"));
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
    }

    private IEnumerable<string> TargetGroupsOf(string slot) => LiveResource($"{slot}-group").TargetGroups;

    private void Attach(string slot, string arn) => ChangeOutsideStack(LiveResource($"{slot}-group"), inputs =>
        inputs[GraphResource.TargetGroupsInput] = JsonSerializer.SerializeToNode(TargetGroupsOf(slot).Append(arn)));

    private Task<LabRun> ProvisionAsync(string loadBalancer)
    {
        Set("loadBalancer", loadBalancer);
        return Lab.MustAsync("ProvisionInfra");
    }
}
