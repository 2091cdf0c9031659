using Quorum.Scenarios.Operations.Restore.Lifecycles;

namespace Quorum.Scenarios.Guards;

/// <summary>A deployment needs a confirmation before it lets the cluster delete existing data sooner.</summary>
public sealed class RetentionCutTests : LabScenario
{
    private const string Confirm = $"--confirm {Lab.ClusterName}";
    private const string TemplateFile = "cluster/index-templates/events.json";

    [Fact]
    public async Task Policy_ShortenedForAnExistingIndex_IsRefusedBeforeAnyChangeUntilItIsConfirmed()
    {
        await DeployPolicyWithIndexAsync();
        await CreateIndexAsync("other", "keep-2");
        var tasks = await Lab.TasksAsync();
        DeclarePolicy("keep", "360s");
        Lab.ConfigureRecovery("70mb");
        Lab.Commit("Keep six minutes");

        var plan = await Lab.MustAsync("Plan");
        var refused = await Lab.RunAsync("Deploy");

        Assert.Matches($"(?s)Deploy will need {Confirm}.* 90d → 360s, which affects the existing orders", plan.Output);
        Assert.DoesNotContain("With your consent", plan.Output);
        Assert.False(refused.Succeeded, refused.Output);
        Assert.Matches(@"90d → 360s, which affects the existing orders\r?\n", refused.Output);
        Assert.False((await Lab.RunAsync("Deploy --dry-run")).Succeeded);
        Assert.False((await Lab.RunAsync($"Deploy {Confirm}-2")).Succeeded);
        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.Contains("90d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));

        await Lab.MustAsync(PrintedAdvice.AllCommands(refused.Output).First(command => command.Contains("--confirm")));
        Assert.Contains("360s", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
    }

    [Fact]
    public async Task Policy_RaisedByHand_IsNotResetByAConfirmationInAFile()
    {
        await DeployPolicyWithIndexAsync();
        await Lab.SendAsync("PUT", "/_ilm/policy/keep", Ilm.Policy(Ilm.DeletePhase("365d")));
        Lab.Set("Confirm", Lab.ClusterName);

        Assert.Contains("365d → 90d, which affects the existing orders", await RefusalAsync());
    }

    [Fact]
    public async Task Policy_LongerOrUnused_NeedsNoConfirmation()
    {
        DeclarePolicy("kee", "90d");
        await DeployPolicyWithIndexAsync();
        DeclarePolicy("kee", "1d");
        DeclarePolicy("keep", "91d");

        await Lab.MustAsync("Deploy");
    }

    [Fact]
    public async Task NewPolicy_ThatAnIndexNames_NeedsAConfirmationOnlyIfItWouldDeleteTheIndexNow()
    {
        await CreateIndexAsync("old", "keep");
        await Lab.AdvanceTimeAsync(TimeSpan.FromHours(5));
        await CreateIndexAsync("young", "keep");

        DeclarePolicy("keep", "4h");
        Assert.Matches(@"delete indices after 4h, which affects the existing old\r?\n", await RefusalAsync());

        DeclarePolicy("keep", "7h");
        await Lab.MustAsync("Deploy");
    }

    [Theory]
    [InlineData(TemplateFile, "event*", 200, "week", true)]
    [InlineData(TemplateFile, "event*", 200, "year", false)]
    [InlineData("cluster/index-templates/newer.json", "events*", 201, "week", true)]
    [InlineData("cluster/index-templates/newer.json", "events-new*", 201, "week", false)]
    public async Task Template_WithAnotherPolicy_NeedsAConfirmationIfAnExistingStreamKeepsLess(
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
        Assert.Equal(isCut, run.Output.Contains("keep → week, which affects the existing events", StringComparison.Ordinal));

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

        Assert.Matches(@"90d → 30d, which affects the existing events\r?\n", await RefusalAsync());
        await Lab.MustAsync($"Deploy {Confirm}");
        await Lab.MustAsync("Deploy");
    }

    [Fact]
    public async Task Component_WithAShorterPolicy_NeedsAConfirmationForARolloverAliasButNotForAPlainIndex()
    {
        foreach (var (name, age) in new[] { ("week", "7d"), ("keep", "90d") }) DeclarePolicy(name, age);
        DeclareComponent("keep");
        Lab.Copy.Write(TemplateFile, """{"index_patterns":["events-*"],"priority":200,"composed_of":["policy"]}""");
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/events-plain");
        await Lab.SendAsync("PUT", "/events-000001", """{"settings":{"index.lifecycle.rollover_alias":"series"}}""");

        DeclareComponent("week");

        Assert.Matches(@"keep → week, which affects the existing series\r?\n", await RefusalAsync());

        void DeclareComponent(string policy) => Lab.Copy.Write(
            "cluster/component-templates/policy.json", $$"""{"template":{"settings":{"index.lifecycle.name":"{{policy}}"} } }""");
    }

    [Theory]
    [InlineData(false, "\"expire_after\":\"7d\"", true)]
    [InlineData(false, "\"expire_after\":\"31d\"", false)]
    [InlineData(true, "\"expire_after\":\"7d\"", false)]
    [InlineData(true, "\"expire_after\":\"2h\"", true)]
    [InlineData(true, "\"expire_after\":\"2h\",\"min_count\":2", false)]
    [InlineData(true, "\"max_count\":1", true)]
    [InlineData(true, "\"max_count\":2", false)]
    public async Task SnapshotPolicy_NeedsAConfirmationIfItsSnapshotsGoSooner(bool isNew, string retention, bool isCut)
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
    public async Task SnapshotDays_Lowered_NeedsAConfirmationButFewerDaysOfLogsDoNot(string command)
    {
        Lab.SetInfraOption("logRetentionDays", "7");
        await Lab.MustAsync(command);
        Lab.SetInfraOption("snapshotDays", "13");

        Assert.Contains("shorten the retention of snapshots: 14 → 13 days", await RefusalAsync(command));
        await Lab.MustAsync($"{command} {Confirm}");
    }

    [Fact]
    public async Task Cut_ThatCouldNotBeListedAtTheStart_IsRefusedAfterTheRoll()
    {
        await DeployPolicyWithIndexAsync();
        DeclarePolicy("keep", "360s");
        await Lab.StopAsync("es-a1", "es-b1", "es-c1");

        Assert.Matches("(?s)cluster/ was not applied.*90d → 360s", await RefusalAsync($"Deploy {Confirm}"));
        Assert.Contains("90d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
        await Lab.MustAsync($"Deploy {Confirm}");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Job_RefusedForARetention_UpdatesLoginsRenewsCertificatesAndPrintsHowToConfirm()
    {
        Lab.Copy.Write("cluster/users.yml", "ada:\n  read: [orders]\n");
        await DeployPolicyWithIndexAsync();
        await Lab.AgeCertificatesAsync(TimeSpan.FromDays(10));
        var tasks = await Lab.TasksAsync();
        DeclarePolicy("keep", "360s");
        Lab.Copy.Write("cluster/users.yml", "bob:\n  read: [orders]\n");
        Lab.Commit("Keep six minutes, and replace Ada");
        var summary = Lab.PathOf(".nuke/temp/summary.md");
        var job = new RunHooks
        {
            Variables =
            {
                ["GITHUB_ACTIONS"] = "true",
                ["GITHUB_WORKSPACE"] = Lab.Root,
                ["GITHUB_REF"] = "refs/heads/main",
                ["GITHUB_STEP_SUMMARY"] = summary,
                ["QUORUM_WORKFLOW_ENVIRONMENT"] = "production",
            },
        };

        var refused = await Lab.RunAsync(["Deploy"], job);

        Assert.False(refused.Succeeded, refused.Output);
        Assert.Contains("90d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
        Assert.Matches("(?s)create user bob.*disable user ada", refused.Output);
        Assert.Empty(tasks.Intersect(await Lab.TasksAsync()));
        Assert.Contains("held-back", Lab.LastStepOutputs());
        Assert.Contains($"gh workflow run deploy.yml -f options-for=production -f confirm={Lab.ClusterName}", File.ReadAllText(summary));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task UnconfirmedCut_StopsNoCommandForABadDay()
    {
        await DeployPolicyWithIndexAsync();
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");
        DeclarePolicy("keep", "360s");
        await RefusalAsync();

        foreach (var command in (string[])["Rollback", "StartSlots", "RenewDue"]) await Lab.MustAsync(command);

        Assert.Contains("90d", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task PlanOfAPullRequest_SaysThatACutOfExistingDataWillNeedAConfirmation()
    {
        DeclarePolicy("keep", "90d");
        await Lab.MustAsync("Plan");
        File.Copy(Path.Combine(Lab.Settings.ArtifactsFolder, "plan.json"), Lab.PathOf("earlier.json"));
        Lab.SetInfraOption("logRetentionDays", "7");
        Assert.DoesNotContain("--confirm", (await Lab.MustAsync("Plan --since earlier.json")).Output);

        DeclarePolicy("keep", "360s");

        Assert.Contains($"Deploy will need {Confirm}", (await Lab.MustAsync("Plan --since earlier.json")).Output);
    }

    private static string Template(string pattern, int priority, string content) =>
        $$"""{"index_patterns":["{{pattern}}"],"priority":{{priority}},"data_stream":{},"template":{ {{content}} } }""";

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
