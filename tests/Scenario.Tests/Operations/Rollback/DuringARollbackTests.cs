using Quorum.Base.Stack.Graph;

namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>Tests deployments while the rollback of a recovery speed of 70mb is in effect.</summary>
public sealed class DuringARollbackTests : IncidentScenario
{
    internal override Shape Shape => RolledBack;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Revert_OfAFixThatWasRolledBackToo_DoesNotBringTheFirstValueBack()
    {
        var first = Team.Head[..8];
        await DeployAsync(() => Lab.ConfigureRecovery("60mb"));
        var second = Team.Head[..8];
        await Lab.MustAsync("Rollback");

        var revert = await DeployAsync(() => Lab.ConfigureRecovery("70mb"));

        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
        Assert.Matches($"warning: .*rolled back from commits {second}, {first}.*{Aspect.Recovery}", revert);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Revert_OfAFixThatReachedOnlyOneNode_RollsThatNodeBack()
    {
        await Team.PushAsync(() => Lab.ConfigureRecovery("60mb"));
        await Lab.RunAsync("Deploy", interruptAt: "rejoined and recovered");

        await DeployAsync(() => Lab.ConfigureRecovery("70mb"));

        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Value_RejectedBeforeTheLastGoodDeployment_IsRefusedUntilItWasAllowedOnce()
    {
        await DeployAsync(() => Lab.RemoveNodeSetting($"{Aspect.Recovery}"));
        await Team.PushAsync(() => Lab.ConfigureRecovery("70mb"));

        await AssertRefusedEarlyAsync($"rolled back: {Aspect.Recovery}");

        await Lab.MustAsync("Deploy --allow rolled-back");
        Assert.Equal("70mb", await ActualValueAsync(Aspect.Recovery));
        await DeployAsync(() => Lab.ConfigureRecovery("80mb"));
        await DeployAsync(() => Lab.ConfigureRecovery("70mb"));
        Assert.Equal("70mb", await ActualValueAsync(Aspect.Recovery));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Removal_OfSlotsThatTheRejectedPushAdded_IsRefusedBeforeTheStackChanges()
    {
        await DeployAsync(() => Lab.ConfigureRecovery("60mb"), () => Lab.Set("SlotsPerZone", "2"));
        await Lab.MustAsync("Rollback");
        await Team.PushAsync(() => Lab.Set("SlotsPerZone", "1"));

        await AssertRefusedEarlyAsync("new: slots es-a2, es-b2, es-c2 (removed)");

        var allowed = await OutputOfAsync("Deploy --allow rolled-back");
        var deletion = PrintedAdvice.First(allowed)!.Commands[0];
        Assert.DoesNotContain("rolled-back", deletion);
        await Lab.MustAsync(deletion);
        Assert.Matches(@"^\d+ .*completed\s+volume es-a2-data \(deleted\)", await OutputOfAsync("History"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task SwitchingOn_WithTheRejectedChange_IsRefusedBeforeTheStackChanges()
    {
        await Lab.MustAsync($"Destroy {Confirm}");

        await AssertRefusedEarlyAsync("new: slots es-a1, es-b1, es-c1 (started)");

        await DeployAsync(() => Lab.RemoveNodeSetting($"{Aspect.Recovery}"));
        Assert.Matches(@"^7 .*completed\s+3 slots started\n6 .*completed\s+the cluster \(switched off\)", await OutputOfAsync("History"));
    }

    [Fact]
    public async Task InstanceType_OfAnotherProcessor_IsRefusedBeforeTheStackChanges()
    {
        await Team.PushAsync(() => Lab.Set("SlotInstanceType", "m7g.large"));

        await AssertRefusedEarlyAsync("new: the processor architecture of es-a1, es-b1, es-c1");
    }

    [Fact]
    public async Task Job_ThatIsRefusedButRemovesALogin_IsNotListedAsCompleted()
    {
        await PushAsync(LengthenTheQueue, () => Team.RemoveUser("bob"));

        Assert.Matches(@"^6 .*  refused.*\s+user bob \(removed\)\n5 ", await OutputOfAsync("History"));
    }

    private async Task AssertRefusedEarlyAsync(string reason)
    {
        var stack = AppliedGraph.Read(Lab.Settings)!.Json;

        LabRun[] runs = [await Lab.RunAsync("Plan"), await Lab.RunAsync("Deploy")];

        Assert.True(stack == AppliedGraph.Read(Lab.Settings)!.Json, "The stack has changed.");
        Assert.All(runs, run => Assert.False(run.Succeeded, run.Output));
        Assert.All(runs, run => Assert.Contains(reason, run.Output));
    }
}
