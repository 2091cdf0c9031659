using Quorum.Scenarios.Operations.Restore;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>Tests that Quorum notices an index that clients cannot use, and that its advice works.</summary>
public sealed class FaultTests : IndexScenario
{
    private const string RemoveAlias = $$$"""{"actions":[{"remove":{"index":"{{{First}}}","alias":"{{{Alias}}}"}}]}""";

    [Theory]
    [InlineData("PUT", $"/{First}/_block/write", null, "index-blocked", $"{First} has index.blocks.write")]
    [InlineData("PUT", $"/{First}/_settings", """{"index.blocks.read_only":true}""", "index-blocked", "index.blocks.read_only")]
    [InlineData("POST", $"/{First}/_close", null, "index-closed", $"{First} is closed")]
    [InlineData("POST", "/_aliases", RemoveAlias, "index-missing", $"{First} exists without it")]
    [InlineData("DELETE", $"/{First}", null, "index-missing", $"{First} was deleted")]
    public async Task Fault_IsNamedByEachCommand_AndItsAdviceWorks(string method, string path, string? body, string name, string cause)
    {
        var documents = await SearchAsync();
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync(method, path, body);

        Assert.Equal(name, (await Lab.StatusAsync()).Problem?.Name);
        AssertSays(await Lab.MustAsync("Plan"), cause);
        await MustFailAsync("Smoke", cause);
        var status = await Lab.RunAsync("Status");
        AssertSays(status, cause);

        await Lab.MustAsync(PrintedAdvice.First(status.Output)!.Commands[0]);
        await RequireUsableAsync(documents);
        await Lab.MustAsync("Smoke");
    }

    [Fact]
    public async Task StrayIndex_IsNotAdopted_AndTheAdviceSavesItsWrites()
    {
        var documents = await SearchAsync();
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("DELETE", $"/{First}");
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/stray", "{}");

        await MustFailAsync("Deploy", "a write has created a plain index in its place");
        var restore = PrintedAdvice.First((await Lab.RunAsync("Status")).Output)!.Commands[0];
        await SendAdvisedRequestsAsync(await MustFailAsync(restore, $"{First} has arrived without the alias {Alias}"));

        await RequireUsableAsync([.. documents, "stray v1"]);
        await Lab.MustAsync("Deploy");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Roles_OfTheWorkflows_CanPlanRebuildAndNoticeAFault()
    {
        Lab.SetInfraOption("gitHubRepository", "octo-org@1234/octo-repo@5678");
        await Lab.MustAsync("Deploy");
        var rebuild = await ChangeTypeAsync(Lab);

        var plan = await Lab.RunAsAsync("nightly", "Plan");
        var deployment = await Lab.RunAsAsync("deploy", rebuild);
        await Lab.SendAsync("PUT", $"/{Second}/_block/write");
        var smoke = await Lab.RunAsAsync("nightly", "Smoke --write-probe false");

        AssertSays(plan, rebuild);
        AssertSays(smoke, $"{Second} has index.blocks.write");
        Assert.Equal((true, true, false), (plan.Succeeded, deployment.Succeeded, smoke.Succeeded));
    }

    [Fact]
    public async Task Restore_OfASparseIndex_DoesNotTakeItForAnEmptyOne()
    {
        Lab.Copy.Write("cluster/indices/notes.yml", "settings: {number_of_shards: 12}");
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/notes/_doc/1", "{}");
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("DELETE", "/notes-1");

        await Lab.MustAsync("RestoreData --restore-indices notes");

        Assert.Equal(["1 v1"], await SearchAsync("notes"));
    }

    [Fact]
    public async Task Rollback_OnlyWarnsOfABlockedIndex()
    {
        Lab.Commit("Declare the index");
        await Lab.MustAsync("Deploy");
        Lab.ConfigureRecovery("77mb");
        Lab.Commit("Change a setting");
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", $"/{First}/_block/write");

        AssertSays(await Lab.MustAsync("Rollback"), $"{First} has index.blocks.write");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RolloverAlias_GetsItsFirstIndexByTheAdvice_AlsoAfterAWrite(bool isWrittenTo)
    {
        Lab.Copy.Write("cluster/ilm/audit.yml", "policy: {phases: {hot: {actions: {rollover: {max_age: 7d}}}}}");
        Lab.Copy.Write(
            "cluster/index-templates/audit.yml",
            "index_patterns: audit-*\ntemplate: {settings: {lifecycle: {name: audit, rollover_alias: audit}}}");
        var run = await Lab.MustAsync("Deploy");
        AssertSays(run, "the rollover alias audit has no index yet");
        if (isWrittenTo)
        {
            await Lab.SendAsync("PUT", "/audit/_doc/early", "{}");
            await MustFailAsync("Smoke", "audit is a plain index");
            run = await Lab.RunAsync("Status");
        }

        await SendAdvisedRequestsAsync(run);

        Assert.Contains("audit-000001", await Lab.SendAsync("PUT", "/audit/_doc/late", "{}"));
        Assert.Equal(isWrittenTo ? 2 : 1, (await SearchAsync("audit")).Length);
        Assert.DoesNotContain("rollover alias", (await Lab.MustAsync("Deploy")).Output);
    }

    [Fact]
    public async Task Restore_FromBeforeARebuild_AsksForTheIndex()
    {
        var documents = await SearchAsync();
        await Lab.SendAsync("PUT", "/_snapshot/quorum/earlier?wait_for_completion=true");
        await Lab.MustAsync(await ChangeTypeAsync(Lab));
        await Lab.SendAsync("DELETE", $"/{First},{Second}");

        var asked = await MustFailAsync($"RestoreData --restore-indices {Alias} --restore-snapshot earlier", $"It has {First}");

        await Lab.RunPrintedAsync(asked, First);
        await RequireUsableAsync(documents);
        await MustFailAsync("Deploy", "needs a rebuild");
    }

    [Fact]
    public async Task Restore_BesideAnIndexThatStartedEmpty_FailsWithCommandsThatKeepBoth()
    {
        var documents = await SearchAsync();
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("DELETE", $"/{First}");
        await Lab.RunPrintedAsync(await Lab.RunAsync("Status"), "--allow");
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/new", "{}");

        var failed = await MustFailAsync($"RestoreData --restore-indices {First}", $"{Second} has taken writes meanwhile");
        await SendAdvisedRequestsAsync(failed);

        Assert.Equal(documents.Append("new v1"), await SearchAsync());
        await Lab.MustAsync("Deploy");
    }
}
