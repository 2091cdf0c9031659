using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Scenarios.EndToEnd.Seeds;
using Quorum.Scenarios.Features.Snapshots;
using Quorum.Scenarios.Operations.Restore;

namespace Quorum.Scenarios.Features.Declarations.Indices;

public sealed class RebuildTests : IndexScenario
{
    private const string Both = $$"""{"indices":"{{First}},{{Second}}"}""";

    private static readonly TimeSpan CleanupMargin = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task Plan_NamesTheChangeAndItsCost_AndNoFileCanApproveIt()
    {
        var rebuild = await ChangeTypeAsync(Lab);
        Lab.Set("Allow", ConsentName.Match(rebuild).Value);
        Lab.Copy.Write("cluster/ingest/stamp.json", """{"processors":[]}""");

        var plan = await Lab.MustAsync("Plan");
        await MustFailAsync("Deploy", rebuild);

        Assert.Matches(@"year: keyword → integer\)\. It copies 20 documents \([\d.]+ \w+\), and writes are rejected", plan.Output);
        Assert.Equal([First], await VersionsAsync());
        Assert.Contains("stamp", await Lab.SendAsync("GET", "/_ingest/pipeline/stamp"));
    }

    [Fact]
    public async Task Name_OfAnotherFile_ApprovesNothing()
    {
        var rebuild = await ChangeTypeAsync(Lab);
        Edit(Lab, file => file["settings"]!["number_of_shards"] = 3);

        await MustFailAsync(rebuild, "needs a rebuild");

        Assert.Equal([First], await VersionsAsync());
    }

    [Fact]
    public async Task Rebuild_KeepsWhatTheFileDoesNotDeclare_AndMovesEveryAlias()
    {
        const string alias = """{"filter":{"term":{"year":"1901"}},"index_routing":"a","search_routing":"a"}""";
        await Lab.SendAsync("PUT", "/_ingest/pipeline/stamp", """{"processors":[]}""");
        await Lab.SendAsync("POST", "/_aliases", $$$"""{"actions":[{"add":{"index":"{{{First}}}","alias":"classics",{{{alias[1..]}}}}]}""");
        await Lab.SendAsync("PUT", $"/{First}/_settings", """{"refresh_interval":"7s","final_pipeline":"stamp","number_of_replicas":2}""");
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/1", """{"pages":300}""");
        var documents = await SearchAsync();

        var run = await Lab.MustAsync(await ChangeTypeAsync(Lab));

        await RequireUsableAsync(documents);
        AssertSays(run, $"{Second}: has 20 documents; writes paused for");
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(alias), (await Lab.GetAsync("/classics"))[Second]!["aliases"]!["classics"]));
        Assert.Equal("long", $"{(await MappingsAsync())["properties"]!["pages"]!["type"]}");
        string[] settings = ["index.refresh_interval", "index.final_pipeline", "index.number_of_replicas", "index.hidden"];
        Assert.Equal(["7s", "stamp", "2", null], await Task.WhenAll(settings.Select(name => SettingAsync(Second, name))));
        Assert.Equal(("true", "true"), (await SettingAsync(First, "index.blocks.write"), await SettingAsync(First, "index.hidden")));
        var snapshots = await Lab.SnapshotNamesAsync(BackedUpCluster.OwnRepository);
        Assert.Equal(2, snapshots.Count(name => name.Contains("-reindex-", StringComparison.Ordinal)));
        AssertSays(await Lab.MustAsync("Plan"), "would change nothing");
    }

    [Theory]
    [InlineData("""{"excludes":["title"]}""")]
    [InlineData("""{"enabled":false}""")]
    public async Task Rebuild_ThatWouldLoseData_IsRefusedWithoutAName(string source)
    {
        Edit(Lab, file => file["mappings"]!["_source"] = JsonNode.Parse(source));

        var refused = await MustFailAsync("Deploy", "a copy could lose data");

        Assert.DoesNotMatch(ConsentName, refused.Output);
    }

    [Fact]
    public async Task Rebuild_ThatDoesNotFit_IsRefusedBeforeItsSnapshot()
    {
        var rebuild = await ChangeTypeAsync(Lab);
        await Lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"cluster.max_shards_per_node":2}}""");

        await MustFailAsync(rebuild, "cluster.max_shards_per_node allows 6");

        Assert.DoesNotContain(await Lab.SnapshotNamesAsync(BackedUpCluster.OwnRepository), name => name.Contains("reindex"));
    }

    [Fact]
    public async Task CtrlC_DuringTheCopy_UndoesTheRebuild()
    {
        var (documents, rebuild) = (await SearchAsync(), await ChangeTypeAsync(Lab));
        using var ctrlC = new CancellationTokenSource();

        var running = await UntilCopyingAsync(() => Lab.RunAsync(rebuild, ctrlC: ctrlC.Token));
        ctrlC.Cancel();

        Assert.False((await running).Succeeded);
        await Lab.Clock.Delay(TimeSpan.FromSeconds(5), Lab.Cancellation);
        Assert.Equal([First], await VersionsAsync());
        Assert.Equal(documents, await SearchAsync());
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/1", "{}");
    }

    [Fact]
    public async Task Deadline_DuringTheCopy_UndoesTheRebuild_AndTheNextJobDoesNotRepeatIt()
    {
        var (documents, rebuild) = (await SearchAsync(), await ChangeTypeAsync(Lab));
        var start = await Lab.SaveAsync();
        await Lab.RestoreAsync(start);
        var rehearsal = await UntilCopyingAsync(() => Lab.RunAsync(rebuild));
        var jobEnd = Lab.Clock.Now + CleanupMargin;
        await rehearsal;
        await Lab.RestoreAsync(start);

        var hooks = new RunHooks { Variables = { [RunDeadline.JobEndVariable] = $"{jobEnd:O}" } };
        var stopped = await Lab.RunAsync(PrintedAdvice.SplitArguments(rebuild), hooks);

        AssertSays(stopped, $"its rebuild was undone, and {First} is as it was: Stopped, because the job times out");
        Assert.False(stopped.Succeeded || Lab.LastResults.CanResume);
        await MustFailAsync(rebuild, "needs a rebuild");
        Assert.Equal([First], await VersionsAsync());
        await RequireUsableAsync(documents);
    }

    [Fact]
    public async Task Block_ThatSomebodyLiftsDuringTheCopy_FailsTheRebuild_AndTheirWriteStays()
    {
        var rebuild = await ChangeTypeAsync(Lab);
        var running = await UntilCopyingAsync(() => Lab.RunAsync(rebuild));
        await Lab.SendAsync("PUT", $"/{First}/_settings", """{"index.blocks.write":null}""");
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/1", "{}");
        await Lab.SendAsync("PUT", $"/{First}/_block/write");

        AssertSays(await running, "may have taken writes during the copy");
        Assert.Contains("1 v2", await SearchAsync());
    }

    [Fact]
    public async Task Block_ThatWasThereBefore_SurvivesAFailedRebuild()
    {
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/odd", """{"year":"unknown"}""");
        await Lab.SendAsync("PUT", $"/{First}/_block/write");

        await MustFailAsync(await ChangeTypeAsync(Lab), "its rebuild was undone");

        Assert.Equal("true", await SettingAsync(First, "index.blocks.write"));
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(60, false)]
    public async Task Snapshot_ThatBeginsDuringTheCopy_NeverHasThePartialIndexUnderTheAlias(int seconds, bool isKept)
    {
        Lab.SetInfraOption("backupBucket", $"{BackedUpCluster.Bucket}@eu-west-3");
        await Lab.MustAsync("Deploy");
        var (documents, rebuild) = (await SearchAsync(), await ChangeTypeAsync(Lab));
        await Lab.SetSnapshotDurationAsync(seconds);
        var running = await UntilCopyingAsync(() => Lab.RunAsync(rebuild));
        await Lab.SendAsync("PUT", "/_snapshot/quorum-backup/meanwhile");

        Assert.True((await running).Succeeded, Lab.Transcript);

        Assert.Equal(isKept, (await Lab.SnapshotNamesAsync(BackedUpCluster.BackupRepository)).Contains("meanwhile"));
        if (!isKept) return;

        await Lab.SendAsync("DELETE", $"/{First},{Second}");
        await Lab.SendAsync("POST", "/_snapshot/quorum-backup/meanwhile/_restore?wait_for_completion=true", Both);
        Assert.Equal(documents, await SearchAsync());
    }

    [Fact]
    public async Task PlainIndex_IsLeftToTheTeam_AndAdoptedOnceThePageHasPutItBehindAnAlias()
    {
        var page = new Page($"{Manual}#Rebuild it");
        var file = File.ReadAllText(Lab.PathOf(FilePath));
        File.Delete(Lab.PathOf(FilePath));
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("DELETE", $"/{First}");
        await Lab.SendAsync("PUT", $"/{Alias}", file);
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/1", """{"year":"1815"}""");
        Lab.Copy.Write(FilePath, file.Replace("keyword", "integer"));
        await MustFailAsync("Deploy", "it is a plain index");

        foreach (var command in page.Commands.SkipWhile(command => !command.EndsWith(" Snapshot", StringComparison.Ordinal)))
        {
            await RunFromPageAsync(command);
            await Lab.Clock.Delay(TimeSpan.FromSeconds(2), Lab.Cancellation);
        }

        AssertSays(await Lab.MustAsync("Deploy"), $"adopt index {Alias}: {First} exists");
        await RequireUsableAsync(["1 v1"]);
    }

    [Fact]
    public async Task Index_ThatTheApplicationRefilled_IsAdopted()
    {
        var moveAlias = new Page(Manual).Commands.Single(command => command.Contains("must_exist", StringComparison.Ordinal));
        await ChangeTypeAsync(Lab);
        await Lab.SendAsync("PUT", $"/{Second}", File.ReadAllText(Lab.PathOf(FilePath)));
        await RunFromPageAsync(moveAlias);

        AssertSays(await Lab.MustAsync("Deploy"), $"adopt index {Alias}: {Second} exists");

        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("DELETE", $"/{First},{Second}");
        await Lab.RunPrintedAsync(await Lab.RunAsync("Status"), "RestoreData");
        Assert.Equal([Second], await VersionsAsync());
    }

    /// <summary>The test's working folder is not the checkout, so a file's path is made absolute.</summary>
    private Task<LabRun> RunFromPageAsync(string command)
    {
        var arguments = PrintedAdvice.SplitArguments(command).Skip(1).Select(word => word.Replace(FilePath, Lab.PathOf(FilePath)));
        return Lab.MustAsync([.. arguments, "--confirm", Lab.ClusterName]);
    }

    /// <returns>The command, which is still running.</returns>
    private async Task<Task<LabRun>> UntilCopyingAsync(Func<Task<LabRun>> command)
    {
        using var client = await PlainClient.OpenAsync(Lab, slotIndex: 0);
        var running = command();
        while ((await client.GetAsync("/_tasks?actions=*reindex&group_by=none"))["tasks"]!.AsArray().Count == 0)
        {
            if (running.IsCompleted) Assert.Fail((await running).Output);
            await Lab.Clock.Delay(TimeSpan.FromMilliseconds(20), Lab.Cancellation);
        }

        return running;
    }
}
