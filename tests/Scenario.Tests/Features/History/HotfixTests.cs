namespace Quorum.Scenarios.Features.History;

/// <summary>A push does not revert a deployed setting or file that its git history never contained.</summary>
public sealed class HotfixTests : LabScenario
{
    private const string QueueSetting = "thread_pool.write.queue_size", TypeChangeText = "SlotInstanceType r6i.xlarge → m6i.large";

    internal override Shape Shape => SimulatedTeam.StartShape;

    private SimulatedTeam Team => new(Lab);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Push_AfterAHotfix_IsRefusedForEachChangeUntilItIsConfirmed()
    {
        await DeployAHotfixAsync(() =>
        {
            Lab.Set("SlotInstanceType", "r6i.xlarge");
            LengthenTheQueue();
            Lab.Copy.Write("images/elasticsearch/config/words.txt", "novel, book");
            Lab.Copy.Write("cluster/ingest/tidy.json", """{"description":"tidies","processors":[]}""");
            Lab.Copy.Write("infra/Queue.cs", "class Queue;");
        });
        var tasks = await Lab.TasksAsync();
        await Team.PushAsync(() => Lab.ConfigureRecovery("70mb"));

        foreach (var command in (string[])["Deploy", "Deploy --dry-run", "Plan"])
        {
            var refused = await Team.RunInJobAsync(command);

            Assert.False(refused.Succeeded, refused.Output);
            var listed = refused.Output.Split("A deployment from this checkout would:")[^1];
            Assert.All(
                [TypeChangeText, QueueSetting, "config/words.txt", "pipeline tidy", "infra/Queue.cs"],
                name => Assert.Contains(name, listed));
            Assert.DoesNotContain("indices.recovery", listed);
        }

        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.True((await Team.RunInJobAsync($"Deploy --confirm {Lab.ClusterName}")).Succeeded, Lab.Transcript);
        Assert.DoesNotContain("held-back", Lab.LastStepOutputs());
    }

    [Fact]
    public async Task Push_AfterAHotfixOfKibana_IsRefusedForItsFile()
    {
        await Team.PushAsync(() => Lab.Set("Kibana", "true"));
        await DeployAHotfixAsync(() => Lab.Copy.Write("images/kibana/kibana.yml", "elasticsearch.requestTimeout: 90000"));

        var refused = await Team.RunInJobAsync("Deploy");

        Assert.False(refused.Succeeded, refused.Output);
        Assert.Matches("(?s)A deployment from this checkout would:.*(kibana.yml|requestTimeout)", refused.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Push_AfterTheHotfixWasSquashed_MayChangeItsSetting()
    {
        await DeployAHotfixAsync(LengthenTheQueue);
        await Team.PushAsync(LengthenTheQueue);
        Team.DeleteBranch("hotfix");
        await Team.PushAsync(() => Lab.RemoveNodeSetting(QueueSetting));

        Assert.True((await Team.RunInJobAsync("Deploy")).Succeeded, Lab.Transcript);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Push_ThatIsRefused_StillRenewsCertificatesAndAppliesItsOwnLogins()
    {
        await DeployAHotfixAsync(() =>
        {
            LengthenTheQueue();
            Lab.Copy.Write(SimulatedTeam.Users, """{"bob":{"read":["*"]},"oncall":{"read":["*"]}}""");
        });
        var digest = Lab.Slot(await Lab.StatusAsync(), "es-a1").Digest;
        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(300));
        await Team.PushAsync(() => Lab.Copy.Write(SimulatedTeam.Users, """{"ada":{"read":["shop-*"]}}"""));

        var refused = await Team.RunInJobAsync("Deploy");
        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(100));

        Assert.False(refused.Succeeded);
        Assert.Matches(@"(?m)^held-back(=|<<\S+\s+)true", Lab.LastStepOutputs());
        Assert.Contains("the nodes' certificates are now valid until", refused.Output);
        Assert.DoesNotContain("before it changed the cluster", refused.Output);
        Assert.Matches($"(?s){QueueSetting}.*oncall|oncall.*{QueueSetting}", (await Team.RunInJobAsync("Deploy")).Output);
        foreach (var name in (string[])["ada", "bob", "oncall"]) Assert.Equal(name != "bob", await Team.CanLogInAsync(name));
        Assert.All(Lab.Slots(await Lab.StatusAsync()), slot => Assert.Equal(digest, slot.Digest));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Push_AfterAHotfixThatUpgraded_StillAppliesItsOwnLogins()
    {
        await DeployAHotfixAsync(() => Lab.Set("ElasticsearchVersion", "8.17.3"));
        await Team.PushAsync(() => Team.RemoveUser("bob"));

        Assert.Contains("ElasticsearchVersion 8.17.3 → 8.17.2", (await Team.RunInJobAsync("Deploy")).Output);
        Assert.False(await Team.CanLogInAsync("bob"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task OlderCommit_OnlyIfAPersonChoseIt_UndoesNewerSettingsAndNamesThem()
    {
        const string preview = "Deploy --dry-run", bot = "github-actions[bot]", commitInput = """{"commit":"89abcdef"}""";
        var older = Team.Head;
        await Team.PushAsync(LengthenTheQueue);
        await Lab.MustAsync("Deploy");
        Lab.SwitchTo(older);

        Assert.False((await Lab.RunInJobAsync(preview)).Succeeded);
        Assert.False((await Lab.RunInJobAsync(preview, """{"only":"both"}""")).Succeeded);
        Assert.False((await Lab.RunInJobAsync(preview, commitInput, bot)).Succeeded);
        Assert.True((await Lab.RunInJobAsync(preview, commitInput)).Succeeded);
        Assert.True((await Lab.RunInJobAsync(preview, """{"commit":"89abcdef","chosen-by-person":"true"}""", bot)).Succeeded);
        Assert.Contains($"{QueueSetting} (removed)", (await Lab.MustAsync("Deploy")).Output);
        Assert.True((await Team.RunInJobAsync("Deploy")).Succeeded);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Squash_AfterAnotherChangeOnMain_IsNotSaidToGoBack()
    {
        await DeployAHotfixAsync(() => Team.SetRetention(days: 365));
        await Team.PushAsync(() => Team.AddUser("ada"));
        Assert.Contains("goes back", (await Lab.MustAsync($"Deploy --dry-run --confirm {Lab.ClusterName}")).Output);
        await Team.PushAsync(() => Team.SetRetention(days: 365));

        Assert.DoesNotContain("goes back", (await Lab.MustAsync("Deploy --dry-run")).Output);
    }

    private void LengthenTheQueue() => Lab.SetNodeSetting($"{QueueSetting}: 20000");

    private async Task DeployAHotfixAsync(Action fix)
    {
        Lab.Git("switch", "--create", "hotfix");
        fix();
        Lab.Commit("Fix it");
        await Lab.MustAsync("Deploy");
    }
}
