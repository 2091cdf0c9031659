using Quorum.Base.Cluster.Deployments.Points;

namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>Tests which deployment Rollback undoes, and what it says about it.</summary>
public sealed class WrongDeploymentTests : IncidentScenario
{
    private const string Keystore = "Keystore --keystore-setting xpack.notification.slack.account.ops.secure_url";

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_AfterALaterInstanceType_NamesBothDeploymentsAndTheRevertRestoresTheType()
    {
        var settingCommit = Team.Head[..8];
        await DeployAsync(() => Lab.Set("SlotInstanceType", "c6i.xlarge"));
        var pattern =
            $@"(?s)\n4 [^\n]* UTC [^\n]*{settingCommit}.*{Aspect.Recovery}.*cannot undo these later.*\n5 [^\n]*{Team.Head[..8]}.*c6i";

        var dryRun = await OutputOfAsync("Rollback --dry-run");
        var rollback = await OutputOfAsync($"Rollback {Confirm}");
        Lab.Set("SlotInstanceType", "m6i.large");
        var plan = await OutputOfAsync("Plan");
        await DeployAsync(() => Lab.Set("SlotInstanceType", "m6i.large"));

        Assert.Equal("m6i.large", await ActualValueAsync(Aspect.InstanceType));
        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
        Assert.Matches(pattern, dryRun);
        Assert.Matches(pattern, rollback);
        Assert.Contains($"rolled back from commit {settingCommit}", rollback);
        Assert.Matches("did not undo.*SlotInstanceType m6i.large → c6i.xlarge", rollback);
        Assert.Contains("to m6i.large instances", plan);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_OfAPushThatAlsoAddedSlots_ReachesTheNewSlots(bool nodesStart)
    {
        var originalConfig = File.ReadAllText(Lab.ConfigPath);
        var push = await PushAsync(() => Lab.Set("SlotsPerZone", "2"), nodesStart ? LengthenTheQueue : () => Lab.BreakConfiguration());

        var dryRun = await OutputOfAsync("Rollback --dry-run");
        await Lab.MustAsync("Rollback");

        Assert.Contains("would test the cluster after the rollback", dryRun);
        var actual = await ActualCluster.ReadAsync(Lab);
        Assert.Equal(("70mb", ""), (actual[Aspect.Recovery], actual[Aspect.Queue]));
        Assert.Equal(6, (await Lab.TasksAsync()).Count);
        Assert.Equal(nodesStart, !push.Output.Contains("is new and did not start"));

        await DeployAsync(() => Lab.Set("SlotsPerZone", "1"), () => File.WriteAllText(Lab.ConfigPath, originalConfig));
        Assert.Equal("3", await ActualValueAsync(Aspect.Slots));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_OfAPushThatAlsoAddedAGroup_KeepsItsHeapAndRoles()
    {
        await DeployAsync(LengthenTheQueue, () => AddGroup(heap: "1g"));

        await Lab.MustAsync("Rollback");

        Assert.Equal("", await ActualValueAsync(Aspect.Queue));
        var node = Assert.Single((await Lab.GetAsync("/_nodes/*cold*"))["nodes"]!.AsObject()).Value!;
        Assert.Equal("""["data_cold"]""", node["roles"]!.ToJsonString());
        var revisions = await Lab.OnClusterAsync(cluster => new RevisionStore(cluster).ReadCurrentAsync(Lab.Cancellation));
        var variables = revisions[$"{node["name"]}"].Definition.ContainerDefinitions[0].Environment;
        Assert.Contains(variables, variable => variable.Value.Contains("-Xmx1024m"));

        // The heap was not rolled back, so changing it corrects nothing.
        Assert.Contains("new: the heap of the group cold", (await PushAsync(() => AddGroup(heap: "2g"))).Output);

        void AddGroup(string heap) =>
            Lab.Set("NodeGroups", $$$"""{"data":{},"cold":{"Roles":"data_cold","Count":1,"Heap":"{{{heap}}}"}}""");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_AfterAnInterruptedAttemptAndItsRetry_UndoesBothAndRejectsBothValues()
    {
        await Team.PushAsync(() => Lab.ConfigureRecovery("80mb"));
        await Lab.RunAsync("Deploy", interruptAt: "rejoined and recovered");
        await DeployAsync(() => Lab.ConfigureRecovery("90mb"));

        var rollback = await OutputOfAsync("Rollback");
        await DeployAsync(() => Lab.ConfigureRecovery("80mb"));

        Assert.Equal("70mb", await ActualValueAsync(Aspect.Recovery));
        Assert.Matches(@"\n5 .*not finished\n6 .*completed", rollback);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_OfAPushThatAlsoShortenedARetention_SaysThatTheRetentionStays()
    {
        var goodCommit = Team.Head[..8];
        await DeployAsync(() => Lab.Set("NodeGroups", """{"data":{"Heap":"1g"}}"""), () => Team.SetRetention(days: 1));

        var rollback = await OutputOfAsync("Rollback");

        Assert.Matches($"deployed: {goodCommit}.*cluster/ is at commit {Team.Head[..8]}.*policy shop", await OutputOfAsync("Status"));
        Assert.Matches("did not undo.*policy shop", rollback);
        Assert.DoesNotMatch("did not undo.*Heap", rollback);
        Assert.Matches(@"rollback of deployment 5\s+the heap of the group data 1024m", await OutputOfAsync("History"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_AfterASecretWasRestored_DoesNotAdviseTheWrongVersion()
    {
        await StoreSecretAsync("the-right-value");
        await DeployAsync();
        await StoreSecretAsync("the-wrong-value");
        await DeployAsync();
        foreach (var command in PrintedAdvice.First(await OutputOfAsync("Rollback"))!.Commands) await Lab.MustAsync(command);

        Assert.DoesNotContain("--keystore-version 2", await OutputOfAsync("Rollback"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Advice_OnMainWhileAHotfixIsDeployed_KeepsTheHotfix()
    {
        Lab.Git("switch", "--create", "hotfix");
        LengthenTheQueue();
        var hotfix = Lab.Commit("Fix it");
        await Lab.MustAsync("Deploy");
        Team.SwitchTo("main");
        var kibana = await Lab.RunAsync("Kibana");

        var advice = PrintedAdvice.First(await StoreSecretAsync("a-new-value"))!;
        advice.ApplyEdits(Lab);
        var deployment = await OutputOfAsync(advice.Commands[0]);

        Assert.Equal("20000", await ActualValueAsync(Aspect.Queue));
        Assert.Matches("RollService +Changed", deployment);
        Assert.Contains($"git switch --detach {hotfix[..8]} && ./build.sh Deploy", kibana.Output);
    }

    private Task<string> StoreSecretAsync(string value)
    {
        Lab.Copy.Write(".nuke/temp/secret.txt", value);
        return OutputOfAsync($"{Keystore} --keystore-file .nuke/temp/secret.txt");
    }
}
