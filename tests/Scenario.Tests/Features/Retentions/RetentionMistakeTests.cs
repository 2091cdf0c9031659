using Quorum.Scenarios.Features.Snapshots;
using Quorum.Scenarios.Operations.Restore;
using Quorum.Scenarios.Operations.Restore.Lifecycles;

namespace Quorum.Scenarios.Features.Retentions;

/// <summary>A retention that does not do what its file says is refused if it is new, and named if it is already deployed.</summary>
public sealed class RetentionMistakeTests : LifecycleScenario
{
    private const string PolicyFile = "cluster/ilm/keep.json", TemplateFile = "cluster/index-templates/events.json";
    private const string Rollover = """ "hot":{"actions":{"rollover":{"max_age":"1d"}}} """;
    private const string UsesPolicy = """ "template":{"settings":{"lifecycle.name":"keep"}} """;
    private const string Stream = $$""" "data_stream":{},{{UsesPolicy}} """;

    private static readonly Dictionary<string, Mistake> Mistakes = new()
    {
        ["minutes"] = new("6m is ambiguous.*180d if you mean months, or 360s", new(Ilm.DeletePhase("6m")), new(Ilm.DeletePhase("180d"))),
        ["no alias"] = new("neither a data stream nor", new(Rollover), new(Rollover, Stream)),
        ["stuck"] = new("cannot shrink the 1 shard", new(ShrinkTo(2)), new(ShrinkTo(1))),
        ["write alias"] = new("write index of the alias log", new("", Alias("\"is_write_index\":true")), new("", Alias(""))),
        ["no action"] = new("has no delete action", new(""" "delete":{"min_age":"9d","actions":{}} """), new(Ilm.DeletePhase("9d"))),
    };

    public static TheoryData<string> Names => [.. Mistakes.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Mistake_ThatIsNew_IsRefusedBeforeAnyChangeUntilItIsCorrected(string name)
    {
        var (reason, wrong, right) = Mistakes[name];
        var tasks = await Lab.TasksAsync();
        Declare(wrong);
        Lab.ConfigureRecovery("70mb");

        Assert.Matches(reason, await RefusalAsync("Plan"));
        Assert.Matches(reason, await RefusalAsync("Deploy"));
        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.DoesNotContain("\"keep\"", await Lab.SendAsync("GET", "/_ilm/policy"));

        Declare(right);
        Assert.DoesNotMatch(reason, (await Lab.MustAsync("Deploy")).Output);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Mistake_ThatIsDeployed_BlocksNoPushAndIsNamedUntilItIsCorrected(string name)
    {
        var (reason, wrong, right) = Mistakes[name];
        await StoreAsync(wrong);
        Declare(wrong);
        await Lab.MustAsync("Deploy");
        Declare(wrong with { Template = $"\"version\":2,{wrong.Template}" });

        Assert.Matches(reason, (await Lab.MustAsync("Deploy")).Output);
        Assert.Matches($"(?s){reason}", (await Lab.MustAsync("Status")).Output);
        await Lab.MustAsync("Smoke");
        Assert.Matches($@"retentions.*\s*.*{reason}", Lab.LastStepOutputs());

        Declare(right);
        await Lab.MustAsync("Deploy");
        Assert.DoesNotContain("in cluster/, ", (await Lab.MustAsync("Status")).Output);
        await Lab.MustAsync("Smoke");
        Assert.Matches(@"retentions.*\s*none", Lab.LastStepOutputs());
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Mistake_InAPullRequest_FailsItsPlanOnlyIfItIsNew(string name)
    {
        var (reason, wrong, right) = Mistakes[name];
        await StoreAsync(wrong);
        await SavePlanOfAsync(wrong);
        Declare(wrong with { Template = $"\"version\":2,{wrong.Template}" });
        Assert.Matches(reason, (await Lab.MustAsync("Plan --since earlier.json")).Output);

        await SavePlanOfAsync(right);
        Declare(wrong);
        Assert.Matches(reason, await RefusalAsync("Plan --since earlier.json"));
    }

    [Fact]
    public async Task Minutes_ChangedToOtherMinutes_AreRefused()
    {
        await StoreAsync(new(Ilm.DeletePhase("6m")));
        Declare(new(Ilm.DeletePhase("12m")));

        Assert.Contains("12m is ambiguous", await RefusalAsync("Deploy"));
    }

    [Fact]
    public async Task Mistake_WhileTheClusterIsOff_IsRefusedBeforeItIsWritten()
    {
        await Lab.StopAsync("es-a1", "es-b1", "es-c1");
        Declare(new(Ilm.DeletePhase("6m")));

        Assert.Contains("6m is ambiguous", await RefusalAsync("Deploy"));
        Assert.DoesNotContain("\"keep\"", await Lab.SendAsync("GET", "/_ilm/policy"));
        Assert.Contains("held-back", Lab.LastStepOutputs());
    }

    [Fact]
    public async Task StreamWithoutRollover_EvenIfDeployed_IsRefusedAndTheAdviceSavesIt()
    {
        // Without the correction, ILM deletes the stream together with its only index.
        await Ilm.PausePollsAsync();
        await StoreAsync(new(Ilm.DeletePhase("0ms"), Stream));
        var doomed = await Ilm.WriteAsync("events-doomed", Ilm.Documents);
        await Ilm.PollOftenAsync();
        await Ilm.UntilDeletedAsync(doomed);
        Assert.DoesNotContain("events-doomed", await Lab.SendAsync("GET", "/_data_stream"));

        var wrong = new Files($$""" "hot":{"actions":{"set_priority":{"priority":9} } },{{Ilm.DeletePhase("7d")}}""", Stream);
        await StoreAsync(wrong);
        var first = await Ilm.WriteAsync("events-live", Ilm.Documents);
        await Ilm.UntilStepAsync(first, "hot/complete");
        Declare(wrong);
        var refused = await Lab.RunAsync("Deploy");
        Assert.False(refused.Succeeded, refused.Output);
        Assert.Contains("ILM would delete the whole data stream events-live, with its newest documents", refused.Output);

        Declare(new($"{Rollover},{Ilm.DeletePhase("7d")}", Stream));
        if (await Lab.RunAsync("Deploy") is { Succeeded: false } asked) await Lab.RunPrintedAsync(asked, "--allow");
        await Lab.RunPrintedAsync(refused, "/events-live/_rollover");
        await Ilm.WriteAsync("events-live", 3);
        await Ilm.PutPolicyAsync("keep", Rollover, Ilm.DeletePhase("0ms"));
        await Ilm.UntilDeletedAsync(first);

        Assert.Equal(3, await Lab.CountAsync("events-live"));
    }

    [Fact]
    public async Task Stream_WhoseNewestIndexKeepsAPolicyWithoutRollover_IsRefusedUntilItRollsOver()
    {
        await StoreAsync(new(Ilm.DeletePhase("7d"), Stream));
        await Ilm.WriteAsync("events-live", 1);
        await StoreAsync(new(Ilm.DeletePhase("7d"), "\"data_stream\":{}"));
        Lab.Copy.Write(PolicyFile, Ilm.Policy(Ilm.DeletePhase("7d")));

        Assert.Contains("the whole data stream events-live", await RefusalAsync("Deploy"));
        await Lab.SendAsync("POST", "/events-live/_rollover");
        await Lab.MustAsync("Deploy");
    }

    [Fact]
    public async Task Template_HiddenByHandAfterItsDeployment_IsRefusedOnlyWhenItsFileChanges()
    {
        const string reason = "because index template manual has a higher priority";
        Declare(new(Ilm.DeletePhase("2555d")));
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/_index_template/manual", """{"index_patterns":["event*"],"priority":300}""");

        Assert.Contains(reason, (await Lab.MustAsync("Deploy")).Output);
        Assert.Contains(reason, (await Lab.MustAsync("Status")).Output);

        Declare(new(Ilm.DeletePhase("2555d"), $"\"version\":2,{UsesPolicy}"));
        Assert.Contains($"{reason} → set a priority above 300", await RefusalAsync("Deploy"));

        Lab.Copy.Write(TemplateFile, TemplateOf(UsesPolicy).Replace("200", "301"));
        Assert.DoesNotContain(reason, (await Lab.MustAsync("Deploy")).Output);
    }

    [Fact]
    public async Task Plan_OfARemovedDeleteActionOrDataStream_NamesTheRemoval()
    {
        Declare(new($"{Rollover},{Ilm.DeletePhase("0ms")}", "\"data_stream\":{}"));
        await Lab.MustAsync("Deploy");
        Declare(new(Rollover, "\"template\":{}"));

        var plan = (await Lab.MustAsync("Plan")).Output;

        Assert.Contains("policy.phases.delete.actions.delete: removed", plan);
        Assert.Contains("data_stream: removed", plan);
    }

    [Theory]
    [InlineData("0 2 * * * ?", "it runs every 60 min")]
    [InlineData("0 0 2 * * ?", "it runs every 1 day")]
    [InlineData("0 0 2 ? * MON-FRI", "it runs every 1 day to 3 days")]
    public async Task Plan_OfANewOrChangedSnapshotPolicy_SaysHowOftenItRuns(string schedule, string expected)
    {
        await SavePlanOfAsync(new(""));
        Lab.Copy.Write("cluster/slm/own.json", $$"""{"schedule":"{{schedule}}","name":"<own-{now/d}>","repository":"quorum"}""");

        Assert.Matches($@"{expected}\r?\n", (await Lab.MustAsync("Plan")).Output);
        Assert.Matches($@"{expected}\r?\n", (await Lab.MustAsync("Plan --since earlier.json")).Output);

        await Lab.MustAsync("Deploy");
        Assert.DoesNotContain("it runs every", (await Lab.MustAsync("Plan")).Output);
    }

    [Theory]
    [InlineData("minutes")]
    [InlineData("no alias")]
    [InlineData("stuck")]
    [InlineData("write alias")]
    [InlineData("no action")]
    [InlineData("stream")]
    [InlineData("hidden")]
    [InlineData("image")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Job_RefusedForAMistake_DisablesPeopleAndRenewsCertificates(string name)
    {
        Lab.Copy.Write("cluster/users.yml", "ada:\n  read: [orders]\n");
        Lab.Commit("Add Ada");
        await Lab.MustAsync("Deploy");
        await Lab.AgeCertificatesAsync(TimeSpan.FromDays(10));
        var tasks = await Lab.TasksAsync();
        var reason = await MakeAsync(name);
        Lab.Copy.Write("cluster/users.yml", "bob:\n  read: [orders]\n");
        Lab.Commit("Replace Ada, and make a mistake");
        var job = new RunHooks
        {
            Variables = { ["GITHUB_ACTIONS"] = "true", ["GITHUB_WORKSPACE"] = Lab.Root, ["GITHUB_REF"] = "refs/heads/main" },
        };

        var refused = await Lab.RunAsync(["Deploy"], job);

        Assert.False(refused.Succeeded, refused.Output);
        Assert.Matches(reason, refused.Output);
        Assert.Contains("disable user ada", refused.Output);
        Assert.Empty(tasks.Intersect(await Lab.TasksAsync()));
        Assert.Contains("held-back", Lab.LastStepOutputs());
        Assert.DoesNotContain("\"keep\"", await Lab.SendAsync("GET", "/_ilm/policy"));

        Declare(new($"{Rollover},{Ilm.DeletePhase("180d")}", Stream));
        Lab.Copy.Write(TemplateFile, TemplateOf(Stream).Replace("200", "301"));
        Lab.RemoveNodeSetting(NodeRetentionTests.Max);
        Lab.Commit("Correct the mistake");
        var corrected = await Lab.RunAsync(["Deploy"], job);
        Assert.True(corrected.Succeeded, corrected.Output);
    }

    [Theory]
    [InlineData("stream")]
    [InlineData("image")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Mistake_StopsNoCommandForABadDay(string name)
    {
        await Ilm.WriteAsync("orders", Ilm.Documents);
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync("Snapshot");
        var reason = await MakeAsync(name);
        Assert.Matches(reason, await RefusalAsync("Deploy"));

        foreach (var command in (string[])["Rollback", "StartSlots", "RenewDue"]) await Lab.MustAsync(command);
        await Lab.SendAsync("DELETE", "/orders");
        await Lab.MustAsync("RestoreData --restore-indices orders");
        var state = await Lab.RunAsync("RestoreData --restore-features global-state");

        Assert.Equal(Ilm.Documents, await Lab.CountAsync("orders"));
        Assert.True(state.Succeeded == (name == "image"), state.Output);
        Assert.Equal("RUNNING", await Ilm.ModeAsync());
        Assert.DoesNotContain("not finished", (await Lab.MustAsync("Status")).Output);
        Assert.DoesNotContain("\"keep\"", await Lab.SendAsync("GET", "/_ilm/policy"));
    }

    [Fact]
    public async Task DeployedMistake_ThatAnOlderGlobalStateLacks_IsPutBack()
    {
        await Lab.MustAsync("Snapshot");
        await StoreAsync(new(Ilm.DeletePhase("6m")));
        Declare(new(Ilm.DeletePhase("6m")));
        await Lab.MustAsync("Deploy");

        await Lab.MustAsync("RestoreData --restore-features global-state");

        Assert.Contains("6m", await Lab.SendAsync("GET", "/_ilm/policy/keep"));
    }

    private static string ShrinkTo(int shards) => $$""" "warm":{"actions":{"shrink":{"number_of_shards":{{shards}} } } } """;

    private static string Alias(string options) => $$""" "template":{"aliases":{"log":{ {{options}} } } } """;

    private static string TemplateOf(string fields) => $$"""{"index_patterns":["events-*","old-events"],"priority":200,{{fields}} }""";

    private void Declare(Files files)
    {
        Lab.Copy.Write(PolicyFile, Ilm.Policy(files.Phases));
        Lab.Copy.Write(TemplateFile, TemplateOf(files.Template));
    }

    /// <summary>Stores the definitions as a release without these checks would have.</summary>
    private async Task StoreAsync(Files files)
    {
        await Ilm.PutPolicyAsync("keep", files.Phases);
        await Lab.SendAsync("PUT", "/_index_template/events", TemplateOf(files.Template));
    }

    /// <returns>A pattern for the refusal.</returns>
    private async Task<string> MakeAsync(string name)
    {
        switch (name)
        {
            case "image":
                Lab.SetNodeSetting($"{NodeRetentionTests.Max}: 30d");
                return "cluster/settings.json";
            case "stream":
                Declare(new(Ilm.DeletePhase("7d"), Stream));
                return "whole data stream";
            case "hidden":
                await Lab.SendAsync("PUT", "/_index_template/manual", """{"index_patterns":["event*"],"priority":300}""");
                Declare(new(""));
                return "has a higher priority";
            default:
                Declare(Mistakes[name].Wrong);
                return Mistakes[name].Reason;
        }
    }

    private async Task SavePlanOfAsync(Files files)
    {
        Declare(files);
        await Lab.MustAsync("Plan");
        File.Copy(Path.Combine(Lab.Settings.ArtifactsFolder, "plan.json"), Lab.PathOf("earlier.json"), overwrite: true);
    }

    private async Task<string> RefusalAsync(string command)
    {
        var run = await Lab.RunAsync(command);
        Assert.False(run.Succeeded, run.Output);
        return run.Output;
    }

    /// <summary>The phases of the policy <c>keep</c>, and the fields of the template <c>events</c>.</summary>
    private sealed record Files(string Phases, string Template = UsesPolicy);

    private sealed record Mistake(string Reason, Files Wrong, Files Right);
}
