using System.Text.RegularExpressions;
using Quorum.Scenarios.Operations.Restore;
using Quorum.Scenarios.Operations.Restore.Lifecycles;

namespace Quorum.Scenarios.Features.Retentions;

/// <summary>A deployment needs the name of each change that could let the cluster delete existing data sooner.</summary>
public sealed class RetentionCutTests : LabScenario
{
    private const string Confirm = $"--confirm {Lab.ClusterName}";
    private const string TemplateFile = "cluster/index-templates/events.json";
    private const string NightlyPolicy = "/_slm/policy/quorum-nightly", SummaryFile = ".nuke/temp/summary.md";

    [Fact]
    public async Task Policy_ShortenedForAnExistingIndex_IsRefusedBeforeAnyChangeUntilItIsNamed()
    {
        await DeployPolicyWithIndexAsync();
        await CreateIndexAsync("other", "keep-2");
        var tasks = await Lab.TasksAsync();
        DeclarePolicy("keep", "6d");
        Lab.ConfigureRecovery("70mb");
        Lab.Commit("Keep six days");

        var plan = await Lab.MustAsync("Plan");
        var refused = await Lab.RunAsync("Deploy");

        Assert.Matches("(?s)Deploy will ask first.*ilm-keep-[0-9a-f]{6}: .* 90d → 6d, which affects the existing orders", plan.Output);
        Assert.DoesNotContain("With your consent", plan.Output);
        Assert.False(refused.Succeeded, refused.Output);
        Assert.Matches(@"90d → 6d, which affects the existing orders\r?\n", refused.Output);
        Assert.False((await Lab.RunAsync("Deploy --dry-run")).Succeeded);
        Assert.False((await Lab.RunAsync($"Deploy {Confirm}")).Succeeded);
        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.Contains("90d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));

        var allowed = await Lab.RunPrintedAsync(refused, "--allow ilm-keep-");
        Assert.Contains("With your consent, this deployment will change the retention of lifecycle policy keep", allowed.Output);
        Assert.Contains("6d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
    }

    [Fact]
    public async Task Name_ApprovesOnlyItsOwnChangeAndOnlyOnTheCommandLine()
    {
        await DeployPolicyWithIndexAsync();
        DeclarePolicy("keep", "7d");
        var name = NameIn(await RefusalAsync());

        DeclarePolicy("keep", "6d");
        await RefusalAsync($"Deploy --allow {name}");
        DeclarePolicy("keep", "7d");
        Lab.Set("Allow", name);
        await RefusalAsync();

        await CreateIndexAsync("bills", "other");
        DeclarePolicy("other", "7d");
        var refused = await Lab.RunAsync($"Deploy --allow {name}");
        Assert.False(refused.Succeeded, refused.Output);
        Assert.Contains("90d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
        await Lab.RunPrintedAsync(refused, "+ilm-other-");
        Assert.Contains("7d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
    }

    [Fact]
    public async Task Policy_RaisedByHand_IsLeftWithAWarningWhileTheRestIsDeployed()
    {
        await DeployPolicyWithIndexAsync();
        await Lab.SendAsync("PUT", "/_ilm/policy/keep", Ilm.Policy(Ilm.DeletePhase("365d")));
        Lab.Copy.Write(TemplateFile, IndexTemplate("events*", 200, "keep"));
        Lab.Copy.Write("cluster/ilm/other.json", Ilm.Policy(Ilm.DeletePhase("1d")));

        var run = await Lab.MustAsync("Deploy");

        Assert.Contains("365d → 90d, which affects the existing orders", run.Output);
        Assert.Contains("365d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
        Assert.Contains("events*", await Lab.SendAsync("GET", "/_index_template/events"));
        await Lab.RunPrintedAsync(run, "--allow ilm-keep-");
        Assert.Contains("90d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
    }

    [Theory]
    [InlineData("91d", """ "delete":{"min_age":"365d","actions":{"delete":{}}} """)]
    [InlineData("90d", """ "hot":{"actions":{"rollover":{"max_age":"1d"}}},"delete":{"min_age":"365d","actions":{"delete":{}}} """)]
    public async Task Policy_ChangedByHand_IsNoHoldIfOurValueOrAnotherFieldDiffersToo(string declared, string livePhases)
    {
        await DeployPolicyWithIndexAsync();
        await Lab.SendAsync("PUT", "/_ilm/policy/keep", Ilm.Policy(livePhases));
        DeclarePolicy("keep", declared);

        Assert.Contains($"365d → {declared}", await RefusalAsync());
    }

    [Fact]
    public async Task OwnSnapshotPolicy_RaisedInAnIncident_IsLeftByADeploymentASnapshotAndARestore()
    {
        await TakeNightlySnapshotAsync();
        var policy = (await Lab.GetAsync(NightlyPolicy))["quorum-nightly"]!["policy"]!;
        policy["retention"]!["expire_after"] = "180d";
        await Lab.SendAsync("PUT", NightlyPolicy, policy.ToJsonString());

        await Lab.MustAsync("Snapshot");
        await Lab.MustAsync("RestoreData --restore-features global-state");
        var run = await Lab.RunAsync(["Deploy"], Job());

        Assert.True(run.Succeeded, run.Output);
        Assert.Contains("retention.expire_after 180d → 14d", run.Output);
        Assert.Contains("180d", await Lab.SendAsync("GET", NightlyPolicy));
        await Lab.RunPrintedAsync(run, "--allow slm-quorum-nightly-");
        Assert.Contains("14d", await Lab.SendAsync("GET", NightlyPolicy));
    }

    [Fact]
    public async Task Policy_LongerOrUnused_NeedsNoConsent()
    {
        DeclarePolicy("kee", "90d");
        await DeployPolicyWithIndexAsync();
        DeclarePolicy("kee", "1d");
        DeclarePolicy("keep", "91d");

        await Lab.MustAsync("Deploy");
    }

    [Fact]
    public async Task NewPolicy_NeedsItsNameOnlyIfAnIndexNamesIt()
    {
        await CreateIndexAsync("old", "keep");
        DeclarePolicy("keep-2", "4h");
        await Lab.MustAsync("Deploy");

        DeclarePolicy("keep", "4h");

        Assert.Matches(@"\(none\) → 4h, which affects the existing old\r?\n", await RefusalAsync());
    }

    [Theory]
    [InlineData(TemplateFile, "event*", 200, "week", true)]
    [InlineData(TemplateFile, "event*", 200, "year", false)]
    [InlineData("cluster/index-templates/newer.json", "events*", 201, "week", true)]
    [InlineData("cluster/index-templates/newer.json", "events-new*", 201, "week", false)]
    public async Task Template_WithAnotherPolicy_NeedsItsNameIfAnExistingStreamKeepsLess(
        string file, string pattern, int priority, string policy, bool isCut)
    {
        const string rollover = """ "hot":{"actions":{"rollover":{"max_age":"1d"}}} """;
        foreach (var (name, age) in new[] { ("week", "7d"), ("keep", "90d"), ("year", "365d") })
            Lab.Copy.Write($"cluster/ilm/{name}.json", Ilm.Policy(rollover, Ilm.DeletePhase(age)));
        Lab.Copy.Write(TemplateFile, Template("event*", 200, Using("keep")));
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/_data_stream/events");

        Lab.Copy.Write(file, Template(pattern, priority, Using(policy)));
        var run = await Lab.RunAsync("Deploy");

        Assert.True(isCut != run.Succeeded, run.Output);
        Assert.Equal(isCut, run.Output.Contains("90d → 7d, which affects the existing events", StringComparison.Ordinal));

        static string Using(string name) => $$""" "settings":{"index.lifecycle.name":"{{name}}"} """;
    }

    [Fact]
    public async Task Setting_ThatLimitsRetention_ListsOnlyTheStreamsThatKeepLessAndAsksOnce()
    {
        foreach (var (stream, retention) in new[] { ("brief", "30d"), ("events", "90d") })
        {
            var lifecycle = $$""" "lifecycle":{"data_retention":"{{retention}}"} """;
            await Lab.SendAsync("PUT", $"/_index_template/{stream}", Template($"{stream}*", 200, lifecycle));
            await Lab.SendAsync("PUT", $"/_data_stream/{stream}");
        }

        Lab.Copy.Write("cluster/settings.yml", "data_streams.lifecycle.retention.max: 30d");

        var refusal = await RefusalAsync();
        Assert.Matches(@"90d → 30d, which affects the existing events\r?\n", refusal);
        await Lab.MustAsync($"Deploy --allow {NameIn(refusal)}");
        await Lab.MustAsync("Deploy");
    }

    [Fact]
    public async Task Component_ThatGivesDailyIndicesANewShorterPolicy_IsRefusedInAJobWhoseAdviceWorks()
    {
        DeclarePolicy("keep", "180d");
        DeclareComponent("keep");
        Lab.Copy.Write(TemplateFile, """{"index_patterns":["events-*"],"priority":200,"composed_of":["policy"]}""");
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/events-2027.01.08");
        DeclarePolicy("brief", "360s");
        DeclareComponent("brief");
        Lab.Commit("Keep events briefly");

        var refused = await Lab.RunAsync(["Deploy"], Job());

        Assert.False(refused.Succeeded, refused.Output);
        Assert.Contains("with the policy brief: delete.min_age 180d → 360s, which affects the existing events-2027.01.08", refused.Output);
        await FollowTheJobsAdviceAsync();
        Assert.Contains("brief", await Lab.SendAsync("GET", "/_component_template/policy"));

        void DeclareComponent(string policy) => Lab.Copy.Write(
            "cluster/component-templates/policy.json", $$"""{"template":{"settings":{"index.lifecycle.name":"{{policy}}"} } }""");
    }

    [Fact]
    public async Task Template_ThatLosesANameToOneThatKeepsLess_NeedsItsName()
    {
        foreach (var (name, age, pattern, priority) in new[] { ("week", "7d", "ev*", 150), ("keep", "90d", "events*", 200) })
        {
            DeclarePolicy(name, age);
            Lab.Copy.Write($"cluster/index-templates/{name}.json", IndexTemplate(pattern, priority, name));
        }

        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/events");
        Lab.Copy.Write("cluster/index-templates/keep.json", IndexTemplate("events-*", 200, "keep"));

        Assert.Matches("template-week-[0-9a-f]{6}: .*90d → 7d, which affects the existing events", await RefusalAsync());
    }

    [Theory]
    [InlineData(false, "\"expire_after\":\"7d\"", true)]
    [InlineData(false, "\"expire_after\":\"31d\"", false)]
    [InlineData(true, "\"expire_after\":\"31d\"", true)]
    [InlineData(true, "", false)]
    public async Task SnapshotPolicy_NeedsItsNameIfItsSnapshotsGoSooner(bool isNew, string retention, bool isCut)
    {
        await Lab.SendAsync("PUT", "/_slm/policy/own", SnapshotPolicy("\"expire_after\":\"30d\""));
        await Lab.SendAsync("POST", "/_slm/policy/own/_execute");
        await Lab.AdvanceTimeAsync(TimeSpan.FromHours(3));
        await Lab.SendAsync("POST", "/_slm/policy/own/_execute");
        await Lab.AdvanceTimeAsync(TimeSpan.FromMinutes(5));
        if (isNew) await Lab.SendAsync("DELETE", "/_slm/policy/own");
        Lab.Copy.Write("cluster/slm/own.json", SnapshotPolicy(retention));

        var run = await Lab.RunAsync("Deploy");

        Assert.True(isCut != run.Succeeded, run.Output);
        Assert.Equal(isCut, run.Output.Contains("which affects the existing own-", StringComparison.Ordinal));

        static string SnapshotPolicy(string retention) =>
            $$"""{"schedule":"0 0 3 29 2 ?","name":"<own-{now/d}>","repository":"quorum","retention":{ {{retention}} } }""";
    }

    [Theory]
    [InlineData("Deploy")]
    [InlineData("ProvisionInfra")]
    public async Task SnapshotDays_Lowered_NeedsItsNameButFewerDaysOfLogsDoNot(string command)
    {
        Lab.SetInfraOption("logRetentionDays", "7");
        await Lab.MustAsync(command);
        await TakeNightlySnapshotAsync();
        Lab.SetInfraOption("snapshotDays", "13");

        var refusal = await RefusalAsync($"{command} {Confirm}");
        Assert.Contains("snapshot policy quorum-nightly: retention.expire_after 14d → 13d", refusal);
        await Lab.MustAsync($"{command} --allow {NameIn(refusal)}");
        Assert.Contains(command == "Deploy" ? "13d" : "14d", await Lab.SendAsync("GET", NightlyPolicy));
    }

    [Fact]
    public async Task Cuts_WhileTheClusterIsOff_AreWithheldWithWhatDependsOnThemAndTheJobFailsAtItsEnd()
    {
        await DeployPolicyWithIndexAsync();
        await TakeNightlySnapshotAsync();
        DeclarePolicy("keep", "6d");
        DeclarePolicy("other", "1d");
        Lab.Copy.Write(TemplateFile, IndexTemplate("events-*", 200, "keep"));
        Lab.SetInfraOption("snapshotDays", "13");
        Lab.Commit("Keep less");
        await Lab.StopAsync("es-a1", "es-b1", "es-c1");

        var run = await Lab.RunAsync(["Deploy", "--confirm", Lab.ClusterName], Job());

        Assert.False(run.Succeeded, run.Output);
        Assert.Matches("(?s)cluster/ was applied without lifecycle policy keep, index template events.*ilm-keep-.*90d → 6d", run.Output);
        Assert.Contains("90d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
        Assert.Contains("14d", await Lab.SendAsync("GET", NightlyPolicy));
        Assert.Contains("1d", await Lab.SendAsync("GET", "/_ilm/policy/other"));
        Assert.DoesNotContain("events-*", await Lab.SendAsync("GET", "/_index_template"));

        await FollowTheJobsAdviceAsync();
        Assert.Contains("6d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
        Assert.Contains("13d", await Lab.SendAsync("GET", NightlyPolicy));
        Assert.Contains("events-*", await Lab.SendAsync("GET", "/_index_template"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Job_RefusedForARetention_UpdatesLoginsRenewsCertificatesAndPrintsHowToAllowIt()
    {
        Lab.Copy.Write("cluster/users.yml", "ada:\n  read: [orders]\n");
        await DeployPolicyWithIndexAsync();
        await Lab.AgeCertificatesAsync(TimeSpan.FromDays(10));
        var tasks = await Lab.TasksAsync();
        DeclarePolicy("keep", "6d");
        Lab.Copy.Write("cluster/users.yml", "bob:\n  read: [orders]\n");
        Lab.Commit("Keep six days, and replace Ada");

        var refused = await Lab.RunAsync(["Deploy"], Job());

        Assert.False(refused.Succeeded, refused.Output);
        Assert.Contains("90d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
        Assert.Matches("(?s)create user bob.*disable user ada", refused.Output);
        Assert.Empty(tasks.Intersect(await Lab.TasksAsync()));
        Assert.Contains("held-back", Lab.LastStepOutputs());
        await FollowTheJobsAdviceAsync();
        Assert.Contains("6d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task RebuiltCluster_WithItsOldNightlySnapshots_CanRestoreThemBeforeItsPolicyIsAllowed()
    {
        await Lab.FillAsync("notes", Lab.BookCount, replicas: 1);
        await TakeNightlySnapshotAsync();
        await Lab.MustAsync($"Destroy {Confirm} --delete-data es-a1-data+es-b1-data+es-c1-data");

        var rebuilt = await Lab.RunAsync("Deploy");

        Assert.False(rebuilt.Succeeded, rebuilt.Output);
        Assert.DoesNotContain("quorum-nightly", await Lab.SendAsync("GET", "/_slm/policy"));
        await Lab.MustAsync("RestoreData --restore-indices notes");
        Assert.Equal(Lab.BookCount, (int)(await Lab.GetAsync("/notes/_count"))["count"]!);
        await Lab.RunPrintedAsync(rebuilt, "--allow slm-quorum-nightly-");
        Assert.Contains("14d", await Lab.SendAsync("GET", NightlyPolicy));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task UnconfirmedCut_StopsNoCommandForABadDay()
    {
        await DeployPolicyWithIndexAsync();
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");
        DeclarePolicy("keep", "6d");
        await RefusalAsync();

        foreach (var command in (string[])["Rollback", "StartSlots", "RenewDue", "Snapshot"]) await Lab.MustAsync(command);

        Assert.Contains("90d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task PlanOfAPullRequest_SaysThatACutOfExistingDataWillNeedItsName()
    {
        DeclarePolicy("keep", "90d");
        await Lab.MustAsync("Plan");
        File.Copy(Path.Combine(Lab.Settings.ArtifactsFolder, "plan.json"), Lab.PathOf("earlier.json"));
        Lab.SetInfraOption("logRetentionDays", "7");
        Assert.DoesNotContain("--allow", (await Lab.MustAsync("Plan --since earlier.json")).Output);

        DeclarePolicy("keep", "6d");

        var plan = await Lab.MustAsync("Plan --since earlier.json");
        await DeployPolicyWithIndexAsync();
        DeclarePolicy("keep", "6d");
        var name = NameIn(await RefusalAsync());

        Assert.Matches($"Deploy will ask first .*: {name}: .*90d → 6d", plan.Output);
    }

    private static string Template(string pattern, int priority, string content) =>
        $$"""{"index_patterns":["{{pattern}}"],"priority":{{priority}},"data_stream":{},"template":{ {{content}} } }""";

    private static string IndexTemplate(string pattern, int priority, string policy) =>
        $$"""{"index_patterns":["{{pattern}}"],"priority":{{priority}},"template":{"settings":{"index.lifecycle.name":"{{policy}}"} } }""";

    private static string NameIn(string refusal) => Regex.Match(refusal, @"(\S+-[0-9a-f]{6}): change the retention").Groups[1].Value;

    private RunHooks Job() => new()
    {
        Variables =
        {
            ["GITHUB_ACTIONS"] = "true",
            ["GITHUB_WORKSPACE"] = Lab.Root,
            ["GITHUB_REF"] = "refs/heads/main",
            ["GITHUB_STEP_SUMMARY"] = Lab.PathOf(SummaryFile),
            ["QUORUM_WORKFLOW_ENVIRONMENT"] = "production",
        },
    };

    /// <summary>Runs the job again with the input <c>allow</c> of the last command in its summary.</summary>
    private async Task FollowTheJobsAdviceAsync()
    {
        var summary = File.ReadAllText(Lab.PathOf(SummaryFile));
        var inputs = Regex.Matches(summary, "gh workflow run deploy.yml -f options-for=production .*-f '?allow=([^ `']+)");
        Assert.True(inputs.Count > 0, summary);

        var run = await Lab.RunAsync(["Deploy", "--allow", inputs[^1].Groups[1].Value], Job());
        Assert.True(run.Succeeded, run.Output);
    }

    private async Task TakeNightlySnapshotAsync()
    {
        await Lab.SendAsync("POST", $"{NightlyPolicy}/_execute");
        await Lab.AdvanceTimeAsync(TimeSpan.FromMinutes(5));
    }

    private void DeclarePolicy(string name, string age) => Lab.Copy.Write($"cluster/ilm/{name}.json", Ilm.Policy(Ilm.DeletePhase(age)));

    private Task<string> CreateIndexAsync(string name, string policy) =>
        Lab.SendAsync("PUT", $"/{name}", $$"""{"settings":{"index.lifecycle.name":"{{policy}}"} }""");

    private async Task DeployPolicyWithIndexAsync()
    {
        DeclarePolicy("keep", "90d");
        Lab.Commit("Keep orders for 90 days");
        await Lab.MustAsync("Deploy");
        await CreateIndexAsync("orders", "keep");
    }

    private async Task<string> RefusalAsync(string command = "Deploy")
    {
        var run = await Lab.RunAsync(command);
        Assert.False(run.Succeeded, run.Output);
        return run.Output;
    }
}
