using System.Text.RegularExpressions;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Running;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Resources;
using Quorum.Scenarios.Base.Stack.Company;
using Quorum.Scenarios.Features.History;
using Quorum.Scenarios.Outages;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>
/// Fallback instance types give an Auto Scaling group a mixed instances policy. Release 1.3.0 omitted the policy's On-Demand percentage, so
/// the group launched Spot instances.
/// </summary>
public sealed class SpotTests : CompanyScenario
{
    private const string FallbackTypesOption = "fallbackInstanceTypes", UpdateGroup = "UpdateAutoScalingGroup",
        Terminate = "TerminateInstances";

    private Inventory Inventory => Lab.World.Get<Inventory>();

    private IEnumerable<string> SpotSlots =>
        Inventory.Instances.Where(instance => instance is { Runs: true, IsSpot: true }).Select(instance => instance.Slot).Order();

    /// <summary>Configures the Auto Scaling groups as release 1.3.0 did, and waits until all slots run on Spot instances.</summary>
    internal static async Task MoveToSpotAsync(Lab lab)
    {
        await SwitchGroupsToSpotAsync(lab);
        await lab.Clock.Delay(TimeSpan.FromMinutes(5), lab.Cancellation);
        await lab.UntilAsync(Lab.IsGreenAndComplete);
        Assert.All(await lab.InstancesAsync("running"), instance => Assert.Equal("spot", instance.InstanceLifecycle?.Value));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task FallbackTypes_AddedAndRemoved_ReplaceNoInstance()
    {
        foreach (var types in (string?[])["m6a.large", null])
        {
            Lab.SetInfraOption(FallbackTypesOption, types);
            await AssertNoNodeStopsAsync("Deploy");
            Assert.Empty(SpotSlots);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_WithFallbackTypes_BreaksNoPolicyAndHasTheSamePrices()
    {
        var before = (await Lab.MustAsync("Plan")).Output;
        Lab.SetInfraOption(FallbackTypesOption, "m6a.large");

        var after = (await Lab.MustAsync("Plan")).Output;

        Assert.DoesNotContain("Infrastructure warning", after);
        Assert.NotEmpty(Prices(before));
        Assert.Equal(Prices(before), Prices(after));

        static IEnumerable<string> Prices(string plan) =>
            Regex.Matches(plan, @"(?<![\d.])\d+\.\d\d(?![\d.])").Select(price => price.Value);
    }

    [Theory]
    [InlineData("m6a.large")]
    [InlineData(null)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Slots_OnSpot_AreNamedAndMovedOnlyByTheRoll(string? types)
    {
        await MoveToSpotAsync(Lab);
        Lab.SetInfraOption(FallbackTypesOption, types);

        await AssertNoNodeStopsAsync("ProvisionInfra --allow es-a1-group+es-b1-group+es-c1-group");
        foreach (var command in (string[])["Status", "Verify"])
            Assert.Contains("Spot instances of es-a1, es-b1, es-c1", await RunInWorkflowAsync(command));
        Assert.Contains("from Spot to On-Demand", (await Lab.RunAsAsync("nightly", "Plan")).Output);

        var runner = new Runner();
        await runner.RunAsync(async () => Assert.Contains("none lost", await RunInWorkflowAsync("Deploy")));

        var steps = runner.Writes.Where(write => write.StopsANode || write.Name is UpdateGroup or Terminate).Select(write => write.Name);
        Assert.Matches($"^(UpdateService es-.1,{UpdateGroup},{Terminate},?){{3}}$", string.Join(',', steps));
        Assert.Empty(SpotSlots);
        Assert.DoesNotContain("Spot", await RunInWorkflowAsync("Status"));
        Assert.Contains("nothing to change", await AssertNoNodeStopsAsync("ProvisionInfra --dry-run"));
    }

    [Theory]
    [InlineData(UpdateGroup, "Deploy")]
    [InlineData(UpdateGroup, "StartSlots")]
    [InlineData(Terminate, "Deploy")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Roll_KilledAfterAGroupWasSwitched_NeverStartsTheSlotOnItsSpotInstance(string lastCall, string nextCommand)
    {
        await MoveToSpotAsync(Lab);
        await KillADeploymentAfterAsync(lastCall);
        var slot = Inventory.Groups.Single(group => group.Value.OnDemandShare == 100).Key;

        var runner = new Runner();
        await runner.RunAsync(() => Lab.MustAsync(nextCommand));

        var callsBeforeStart = runner.Writes.Select(write => write.Name).TakeWhile(name => name != $"UpdateService {slot}");
        Assert.Contains(Terminate, callsBeforeStart.Prepend(lastCall));
        Assert.DoesNotContain(slot, SpotSlots);
        await Lab.MustAsync("Deploy");
        Assert.Empty(SpotSlots);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_WhileARollbackIsInEffect_LeavesSpotAndKeepsTheRevisions()
    {
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync("Rollback");
        await MoveToSpotAsync(Lab);
        var revisions = Lab.Revisions(await Lab.TasksAsync());

        Assert.Contains("from Spot to On-Demand", await RunInWorkflowAsync("Plan"));
        Assert.Contains("the nodes were rolled back", await RunInWorkflowAsync("Deploy"));

        Assert.Empty(SpotSlots);
        Assert.Equal(revisions, Lab.Revisions(await Lab.TasksAsync()));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_OfADeploymentThatAlsoLeftSpot_RevertsTheChange()
    {
        await MoveToSpotAsync(Lab);
        var revisions = Lab.Revisions(await Lab.TasksAsync());
        Lab.ConfigureRecovery("70mb");
        await RunInWorkflowAsync("Deploy");
        Assert.Empty(SpotSlots);

        await RunInWorkflowAsync("Rollback");

        Assert.Equal(revisions, Lab.Revisions(await Lab.TasksAsync()));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_AfterAKilledMoveOffSpot_RevertsTheDeploymentOfTheLastRelease()
    {
        var revisions = Lab.Revisions(await Lab.TasksAsync());
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");
        new SimulatedTeam(Lab).DowngradeRecordToLastRelease();
        await MoveToSpotAsync(Lab);
        await new Runner { DiesAfterWrite = Terminate }.RunAsync(() => Lab.RunAsync("Deploy"));
        await Lab.AdvanceTimeAsync(TimeSpan.FromMinutes(20));
        await Lab.MustAsync("Deploy");

        await Lab.MustAsync("Rollback");

        Assert.Equal(revisions, Lab.Revisions(await Lab.TasksAsync()));
    }

    [Fact]
    public async Task Deploy_WhileAutoScalingStillMovesTheSlotsToSpot_LeavesNoSpotInstanceOrGroup()
    {
        // The group of es-c1 finds no capacity and keeps its On-Demand instance. The other groups are already launching Spot instances.
        Inventory.ClosedZones.Add(Inventory.InstanceOf("es-c1")!.Zone);
        await SwitchGroupsToSpotAsync(Lab);
        Inventory.ClosedZones.Clear();
        Assert.Contains("Spot instances of es-a1, es-b1, es-c1", await RunInWorkflowAsync("Status"));

        await RunInWorkflowAsync("Deploy");

        Assert.DoesNotContain(Inventory.Instances, instance => instance is { IsSpot: true, State: not InventoryInstance.Terminated });
        Assert.DoesNotContain(Inventory.Groups.Values, group => group.LaunchesSpot);
    }

    [Fact]
    public async Task Slot_WithoutAnInstance_IsCorrectedByProvisionInfra()
    {
        await MoveToSpotAsync(Lab);
        var slot = new AffectedSlot(Lab, "es-c1");
        slot.Apply(Outage.FindByName("zone-gone").Begin);
        Assert.Contains("Spot instances of es-a1, es-b1 at", await RunInWorkflowAsync("Status"));

        await RunInWorkflowAsync("ProvisionInfra");
        slot.Apply(affected => affected.Inventory.ClosedZones.Clear());

        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        Assert.Equal(["es-a1", "es-b1"], SpotSlots);
    }

    private static async Task SwitchGroupsToSpotAsync(Lab lab)
    {
        lab.SetInfraOption(FallbackTypesOption, "m6a.large");
        await lab.MustAsync("ProvisionInfra");
        var groups = lab.World.Get<ResourceStore>().Graph.OfType(ResourceTypes.Group).Where(group => group.Slot.Length > 0);
        foreach (var group in groups.ToList())
        {
            group.Inputs["mixedInstancesPolicy"]!["instancesDistribution"]!.AsObject().Remove(GraphResource.OnDemandShareInput);
            lab.World.Do(() => lab.World.Get<Provider>().Put(group));
        }
    }

    private async Task KillADeploymentAfterAsync(string call)
    {
        var runner = new Runner { DiesAfterWrite = call };
        await runner.RunAsync(() => Lab.RunAsync("Deploy"));
        Assert.True(runner.IsDead);

        await Lab.PauseAsync();
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        await new SsmLock(context.Records).ForceReleaseAsync(Lab.Cancellation);
    }

    /// <summary>Runs a command, waits for Auto Scaling to react, and checks that no node stopped. Returns the command's output.</summary>
    private async Task<string> AssertNoNodeStopsAsync(string command)
    {
        var tasks = await Lab.TasksAsync();
        var printed = await RunInWorkflowAsync(command);
        await Lab.Clock.Delay(TimeSpan.FromMinutes(5), Lab.Cancellation);
        Assert.Equal(tasks, await Lab.TasksAsync());
        return printed;
    }
}
