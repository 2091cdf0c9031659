using System.Text.Json;
using Quorum.LocalCloud.Apply;
using Quorum.Scenarios.Kibana;
using Quorum.Scenarios.Outages;
using Quorum.Scenarios.Stack.Company;

namespace Quorum.Scenarios.Stack;

/// <summary>Auto Scaling launches no instance for a group whose target group was deleted.</summary>
public sealed class TargetGroupTests : CompanyScenario
{
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Balancer_SwitchedOnAndOff_IsDetachedAndTheTeamsTargetGroupStays()
    {
        new TeamsBalancer(Lab).Make();
        Attach("es-a1", TeamsBalancer.GroupArn);

        Assert.DoesNotContain("will repair", (await ProvisionAsync(loadBalancer: "true")).Output);
        var ours = Assert.Single(AttachedTo("es-b1"));
        Assert.Equal([ours, TeamsBalancer.GroupArn], AttachedTo("es-a1"));

        await ProvisionAsync(loadBalancer: "false");
        Assert.Empty(AttachedTo("es-b1"));
        Assert.Equal([TeamsBalancer.GroupArn], AttachedTo("es-a1"));
        Assert.Contains("nothing to change", await InTheWorkflowAsync("ProvisionInfra --dry-run"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Slots_ThatLeaveTheBalancer_AreDetachedOnceTheirSuccessorsRun()
    {
        await ProvisionAsync(loadBalancer: "true");
        Lab.Set("NodeGroups", """{"data":{"LoadBalancer":false},"front":{"Roles":"ingest"}}""");

        await Lab.MustAsync("ProvisionInfra");
        Assert.Single(AttachedTo("es-a1"));

        await Lab.MustAsync("Deploy");
        Assert.Empty(AttachedTo("es-a1"));
        Assert.Single(AttachedTo("es-front-a1"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task TargetGroup_ThatAnOlderReleaseDeletedAndLeftAttached_IsDetachedAndTheSlotReturns()
    {
        await ProvisionAsync(loadBalancer: "false");
        Attach("es-b1", TeamsBalancer.GroupArn.Replace(TeamsBalancer.Name, $"{Lab.ClusterName}-es"));
        new AffectedSlot(Lab, "es-b1").Do(slot => slot.TerminateInstance());
        await Lab.UntilAsync(status => status.Problem?.Name == "no-instance");
        Assert.Matches("(?s)target groups not found.*→ [^\n]*ProvisionInfra", await InTheWorkflowAsync("Status"));

        await InTheWorkflowAsync("ProvisionInfra");

        Assert.Empty(AttachedTo("es-b1"));
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
    }

    private IEnumerable<string> AttachedTo(string slot) => InTheAccount($"{slot}-group").TargetGroups;

    private void Attach(string slot, string arn) => ChangeOutsideStack(InTheAccount($"{slot}-group"), inputs =>
        inputs[GraphResource.TargetGroupsInput] = JsonSerializer.SerializeToNode(AttachedTo(slot).Append(arn)));

    private Task<LabRun> ProvisionAsync(string loadBalancer)
    {
        Set("loadBalancer", loadBalancer);
        return Lab.MustAsync("ProvisionInfra");
    }
}
