namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>Tests the pushes to the main branch that follow the rollback of a hotfix.</summary>
public sealed class RolledBackHotfixTests : IncidentScenario
{
    private const string InEffect = "the nodes were rolled back";

    [Theory]
    [InlineData("branch")]
    [InlineData("branch on origin")]
    [InlineData("branch that the job lacks")]
    [InlineData("shallow clone")]
    [InlineData("uncommitted")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Merge_AfterAReadmePush_DoesNotBringTheValueBack(string place)
    {
        await DeployHotfixAsync(LengthenTheQueue, isCommitted: place != "uncommitted");
        await Lab.MustAsync("Rollback");
        await Team.PushAsync();
        if (place == "branch on origin") Lab.Git("update-ref", "refs/remotes/origin/hotfix", "hotfix");
        if (place != "branch") Team.DeleteBranch("hotfix");
        if (place == "shallow clone") Lab.MakeShallow();
        await DeployAsync();

        var merge = await DeployAsync(LengthenTheQueue);

        Assert.Equal("", await ActualValueAsync(Aspect.Queue));
        Assert.Matches($"warning: .*{InEffect}.*{Aspect.Queue}", merge);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Revert_OfTheSquashedHotfix_EndsTheRollback(bool deletesTheBranch)
    {
        await DeployHotfixAsync(LengthenTheQueue);
        await Lab.MustAsync("Rollback");
        await Team.PushAsync(LengthenTheQueue);
        if (deletesTheBranch) Team.DeleteBranch("hotfix");

        await DeployAsync(() => Lab.RemoveNodeSetting($"{Aspect.Queue}"));

        Assert.DoesNotContain(InEffect, await OutputOfAsync("Status"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task NextChangeOfTheNodes_EndsTheRollbackOnlyIfTheBranchIsGone(bool deletesTheBranch)
    {
        await DeployHotfixAsync(LengthenTheQueue);
        await Lab.MustAsync("Rollback");
        Team.SwitchTo("main");
        if (deletesTheBranch) Team.DeleteBranch("hotfix");

        await DeployAsync(() => Lab.ConfigureRecovery("80mb"));

        Assert.Equal("80mb", await ActualValueAsync(Aspect.Recovery));
        Assert.Equal(!deletesTheBranch, (await OutputOfAsync("Status")).Contains(InEffect));
    }

    [Theory]
    [InlineData("""{"data":{"Heap":"1g"}}""", "Heap")]
    [InlineData("""{"data":{"Attributes":{"rack":"r1"}}}""", "Attributes")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task ReadmePush_AfterAHotfixOfANodeGroup_IsRefusedOnlyWhileTheNodesHaveIt(string groups, string key)
    {
        await DeployHotfixAsync(() => Lab.Set("NodeGroups", groups));
        var refused = await PushAsync();
        await Lab.MustAsync("Rollback");
        var tasks = await Lab.TasksAsync();

        await DeployAsync();

        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.False(refused.Succeeded);
        Assert.Contains($"NodeGroups.data.{key}", refused.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Merge_OfAHotfixWhoseRollbackHasEnded_IsRefusedUntilItIsAllowed()
    {
        await DeployHotfixAsync(LengthenTheQueue);
        await Lab.MustAsync("Rollback");
        Team.SwitchTo("main");
        Team.DeleteBranch("hotfix");
        await DeployAsync(() => Lab.ConfigureRecovery("80mb"));

        var merge = await PushAsync(LengthenTheQueue, () => Team.RemoveUser("bob"));

        Assert.False(merge.Succeeded, merge.Output);
        Assert.False((await Lab.RunAsync("RollService")).Succeeded, Lab.Transcript);
        Assert.Equal("", await ActualValueAsync(Aspect.Queue));
        Assert.False(await Team.CanLogInAsync("bob"));

        await Lab.MustAsync(PrintedAdvice.AllCommands(merge.Output).First(command => command.Contains("--allow")));
        Assert.Equal("20000", await ActualValueAsync(Aspect.Queue));
    }

    private async Task DeployHotfixAsync(Action fix, bool isCommitted = true)
    {
        Lab.Git("switch", "--create", "hotfix");
        fix();
        if (isCommitted) Lab.Commit("Fix it");
        await Lab.MustAsync("Deploy");
    }
}
