using Quorum.Base.Clients.Changes;
using Quorum.Infra;
using Quorum.Rollout;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.History;

/// <summary>The pipeline does not undo an on-call engineer's changes.</summary>
public sealed class OnCallTests : LabScenario
{
    private const string Confirm = $"--confirm {Lab.ClusterName}";

    internal override Shape Shape => SimulatedTeam.StartShape;

    private SimulatedTeam Team => new(Lab);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Hotfix_ThenAPush_StaysUntilMainHasItAndIsThenMainsToRemove(bool isCommitted)
    {
        if (isCommitted) Lab.Git("switch", "--create", "hotfix");
        ApplyHotfix();
        if (isCommitted) Lab.Commit("Fix it");
        await Lab.MustAsync("Deploy");

        await Team.PushAsync(() => File.Delete(Lab.PathOf("cluster/ingest/tidy.json")));
        Lab.Set("Confirm", Lab.ClusterName);
        var refused = await Lab.RunInJobAsync("Deploy");
        Assert.False(refused.Succeeded);
        Assert.Matches("(?s)remove 3 slots: es-a2.*365d → 7d.*disable user ada", refused.Output);
        Assert.DoesNotContain("pipeline tidy", refused.Output);

        await Team.PushAsync(ApplyHotfix);
        if (isCommitted) Team.DeleteBranch("hotfix");
        await Team.PushAsync(() => Team.RemoveUser("ada"));
        var merged = await Team.RunInJobAsync("Deploy");
        Assert.True(merged.Succeeded, merged.Output);
        Assert.Contains("disabled user ada", merged.Output);

        void ApplyHotfix()
        {
            Team.SetRetention(days: 365);
            Team.AddUser("ada");
            Lab.Set("SlotsPerZone", "2");
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Advice_WhenNoCommitHasTheDeployedFiles_IsADryRunAndThenTheFix()
    {
        Lab.Git("switch", "--create", "hotfix");
        Team.SetRetention(days: 365);
        Lab.Commit("Fix it");
        await Lab.MustAsync("Deploy");
        await Team.PushAsync(() => Team.AddUser("ada"));
        await Team.PushAsync(() => Team.SetRetention(days: 365));
        Team.DeleteBranch("hotfix");
        await Lab.SendAsync("DELETE", "/_ingest/pipeline/tidy");

        var smoke = await Lab.RunAsync("Smoke");

        Assert.Contains("no branch has that commit", smoke.Output);
        Assert.Contains(
            "to restore it, run ./build.sh Deploy --dry-run, and if its plan is what you expect, ./build.sh Deploy", smoke.Output);
        await Lab.MustAsync("Deploy");
        await Lab.GetAsync("/_ingest/pipeline/tidy");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task ProvisionInfra_WhileAnUpgradeWaitsOnMain_LeavesAdviceThatKeepsTheVersionAndTheDisks()
    {
        var deployed = Team.Head;
        await Team.PushAsync(() => Lab.Copy.Configure(("ElasticsearchVersion", "8.17.3"), ("VolumeSize", "200")));
        await Lab.MustAsync("ProvisionInfra");
        await LeaveARestartRecordAsync();

        var smoke = await Lab.RunInJobAsync("Smoke --write-probe false");
        Assert.Contains($"deployed: {deployed[..8]}; the stack is at commit {Team.Head[..8]}", smoke.Output);
        var advice = PrintedAdvice.First(smoke.Output)!;
        advice.ApplyEdits(Lab);
        Assert.Matches("RollService +Changed .* s  cleared the temporary settings", (await Lab.RunAsync(advice.Commands[0])).Output);

        await LeaveARestartRecordAsync();
        Assert.Contains("--skip ProvisionInfra", (await Lab.RunAsync("Smoke")).Output);
        Assert.All(Lab.Slots(await Lab.StatusAsync()), slot => Assert.Equal("8.17.2", slot.Version));

        // An interrupted roll leaves such a record, and Smoke advises a Deploy to remove it.
        async Task LeaveARestartRecordAsync()
        {
            var node = (await Lab.GetAsync("/_nodes"))["nodes"]!.AsObject().First().Key;
            var record = $$"""{"type":"restart","reason":"{{RollRecord.ReasonPrefix}}earlier"}""";
            await Lab.SendAsync("PUT", $"/_nodes/{node}/shutdown", record);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_ThenPushesAndARenewal_StaysInEffectUntilOverridden()
    {
        var goodDigest = await DigestAsync();
        var badCommit = await Team.PushAsync(() => Lab.ConfigureRecovery("70mb"));
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync("Rollback");
        await Team.PushAsync(() => Team.AddUser("ada"));

        foreach (var command in (string[])["Status", "Plan", "Smoke --write-probe false", "Deploy"])
            Assert.Contains($"rolled back from commit {badCommit[..8]}", (await Lab.MustAsync(command)).Output.ReplaceLineEndings(" "));
        Assert.Contains("ada", await Lab.SendAsync("GET", "/_security/user"));

        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(300));
        Assert.Contains("the nodes' certificates are now valid until", (await Lab.MustAsync("Deploy")).Output);
        Assert.Equal(goodDigest, await DigestAsync());

        Edits.SetOption(Lab, "allow", "rolled-back");
        Assert.Contains("nothing in this run needed --allow rolled-back", (await Lab.MustAsync("Deploy")).Output);
        Assert.Equal(goodDigest, await DigestAsync());
        await Lab.MustAsync("Deploy --allow rolled-back");
        Assert.NotEqual(goodDigest, await DigestAsync());
        Assert.DoesNotContain("rolled back from", (await Lab.MustAsync("Status")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_KilledBeforeItsFirstRestart_IsShownAsUnfinished()
    {
        await KillARollbackAsync();

        var status = (await Lab.RunAsync("Status")).Output;

        Assert.DoesNotContain("were rolled back", status);
        Assert.Equal("Rollback", PrintedAdvice.First(status)?.Commands[0]);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_AfterAKilledRollback_NamesTheRestartsThatFinishIt()
    {
        var goodDigest = await DigestAsync();
        await KillARollbackAsync();

        var plan = await Lab.MustAsync("Plan");
        var deployment = await Lab.MustAsync("Deploy");

        Assert.Matches(@"restart (es-\w1(, )?){3}: to finish the rollback", plan.Output);
        Assert.Contains("the nodes were rolled back", deployment.Output);
        Assert.DoesNotMatch("(abandons|abandoned) the unfinished", deployment.Output);
        Assert.Equal(goodDigest, await DigestAsync());
    }

    /// <param name="interruptAt">The output at which Ctrl+C interrupts the rollback, or null to let the rollback finish.</param>
    [Theory]
    [InlineData(null)]
    [InlineData("rejoined and recovered")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Renewal_AfterARollback_ReachesEveryNode(string? interruptAt)
    {
        var goodDigest = await DigestAsync();
        await Team.PushAsync(() => Lab.ConfigureRecovery("70mb"));
        await Lab.MustAsync("Deploy");
        Assert.Equal(interruptAt is null, (await Lab.RunAsync("Rollback", interruptAt)).Succeeded);
        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(300));
        var before = await Lab.TasksAsync();

        await Lab.MustAsync("Deploy");

        var renewed = await Lab.TasksAsync();
        Assert.Empty(before.Intersect(renewed));

        // The first certificates have expired by now.
        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(100));
        await Lab.MustAsync("Deploy");
        Assert.Equal(renewed, await Lab.TasksAsync());
        Assert.Equal(goodDigest, await DigestAsync());
    }

    [Fact]
    public async Task OldRun_AfterBobHasLeft_DoesNotGiveHisLoginBack()
    {
        var oldCommit = Team.Head;
        await Team.PushAsync(() => Team.RemoveUser("bob"));
        await Team.RunInJobAsync("Deploy");

        var refused = await Team.RunInJobAsync("Deploy", oldCommit);

        Assert.False(refused.Succeeded);
        Assert.Contains("re-enable user bob", refused.Output);
        await Team.PushAsync(() => Team.AddUser("bob"));
        Assert.True((await Team.RunInJobAsync("Deploy")).Succeeded);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_OfAnotherVersionOnKeptVolumes_IsRefusedAsOnARunningCluster()
    {
        await Lab.MustAsync($"Destroy {Confirm}");

        Assert.Contains("would be refused", (await Lab.RunAsync("Plan --elasticsearch-version 8.16.6")).Output);
        Assert.Contains("downgrade", (await Lab.RunAsync("Deploy --elasticsearch-version 8.16.6")).Output);
        var upgrade = await Lab.RunAsync("Deploy --elasticsearch-version 8.17.3");
        Assert.Contains("would upgrade that data, and no snapshot can be taken first", upgrade.Output);

        await Lab.MustAsync(PrintedAdvice.First(upgrade.Output)!.Commands[0]);
        await Lab.MustAsync("Deploy --elasticsearch-version 8.17.3");
        Assert.Contains("before-8.17.3", await Lab.SendAsync("GET", "/_snapshot/quorum/_all"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task OlderCommit_WhileTheFolderCannotBeCompared_TakesNothingThatItHasNotListed()
    {
        var oldCommit = Team.Head;
        await Team.PushAsync(() => Team.SetRetention(days: 365));
        await Team.PushAsync(() => Edits.SetOption(Lab, "logRetentionDays", "60"));
        await Lab.MustAsync("Deploy");
        Lab.SwitchTo(oldCommit);
        await Lab.StopAsync("es-a1", "es-b1", "es-c1");

        var refused = await Lab.RunAsync("Deploy");
        Assert.Matches(
            "(?s)60 → 30 days.*possibly also remove users.*cannot be queried to check this.*--allow stack-removals", refused.Output);

        var confirmed = await Lab.RunAsync($"Deploy {Confirm}");
        Assert.Matches("(?s)cluster/ was not applied.*365d → 7d", confirmed.Output);
        Assert.Contains("365d", await Lab.SendAsync("GET", "/_ilm/policy/shop"));
        Assert.Matches("With your consent, this deployment will change .* 365d → 7d", (await Lab.MustAsync($"Deploy {Confirm}")).Output);
    }

    [Fact]
    public async Task Allow_InAFileOrMisspelt_IsReported()
    {
        Assert.Contains("nothing in this run needed --allow es-a1-dta", (await Lab.MustAsync("Deploy --allow es-a1-dta")).Output);
        Lab.Copy.Configure(("Allow", "es-a1-data"));

        Assert.Matches("warning: .*parameters.json, line 1 sets --allow es-a1-data for every run", (await Lab.MustAsync("Plan")).Output);
    }

    [Fact]
    public async Task Release_OlderThanWhatHasDeployed_ChangesNothingUnlessAllowed()
    {
        Team.RewriteRecord(text => text.Replace(QuorumRelease.Current, "99.0.0").Replace("{\"stack\"", "{\"later\":[1],\"stack\""));

        foreach (var command in (string[])["Plan", "Deploy --dry-run", "Deploy", "Restart", $"Destroy {Confirm}"])
            Assert.Contains("was deployed with Quorum 99.0.0", (await Lab.RunAsync(command)).Output);

        await Lab.MustAsync("Status");
        await Lab.MustAsync("Deploy --allow older-release");
        await Lab.MustAsync("Deploy");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_ThatCutsARetention_ReportsItInItsFirstLine()
    {
        await Team.PushAsync(() => Team.SetRetention(days: 365));
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync("Plan");
        File.Copy(Path.Combine(Lab.Settings.ArtifactsFolder, "plan.json"), Lab.PathOf("earlier.json"));
        Team.SetRetention(days: 7);
        Team.RemoveUser("bob");
        Lab.ConfigureRecovery("70mb");

        foreach (var command in (string[])["Plan", "Plan --since earlier.json"])
            Assert.Matches("Deploy would change the retention of [^,]* 365d → 7d, restart", (await Lab.MustAsync(command)).Output);
    }

    /// <summary>Kills a rollback right after it has recorded which deployment it rolls back.</summary>
    private async Task KillARollbackAsync()
    {
        await Team.PushAsync(() => Lab.ConfigureRecovery("70mb"));
        await Lab.MustAsync("Deploy");
        var state = await Lab.SaveAsync();
        await Lab.RestoreAsync(state);
        var baselineRunner = new Runner();
        await baselineRunner.RunAsync(() => Lab.MustAsync("Rollback"));
        var recordWriteIndex = baselineRunner.Writes.FindIndex(write => write.Name.EndsWith(RecordName.Deployed, StringComparison.Ordinal));

        await Lab.RestoreAsync(state);
        await new Runner(diesAtWrite: recordWriteIndex, lastWriteArrives: true).RunAsync(() => Lab.RunAsync("Rollback"));
        await Lab.AdvanceTimeAsync(TimeSpan.FromMinutes(20));
    }

    private async Task<string> DigestAsync() => Lab.Slots(await Lab.StatusAsync()).Select(slot => slot.Digest).Distinct().Single();
}
