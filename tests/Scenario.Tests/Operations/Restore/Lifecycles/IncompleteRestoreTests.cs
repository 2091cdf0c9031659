using System.Net;
using Quorum.Scenarios.Features.Snapshots;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>A restore that cannot do all its work does the rest, and then fails.</summary>
public sealed class IncompleteRestoreTests : LifecycleScenario
{
    private const string StreamTemplate =
        """{"index_patterns":["brief"],"data_stream":{},"template":{"lifecycle":{"data_retention":"7d"}}}""";

    [Theory]
    [InlineData("cluster/ilm/broken.json", "{")]
    [InlineData("cluster/index-templates/broken.json", """{"index_patterns":["x"],"composed_of":["absent"]}""")]
    public async Task Folder_ThatIsRefused_IsSkippedAndTheRestoreFailsAtItsEnd(string file, string content)
    {
        await SnapshotAndDeleteAsync("bills");
        Lab.Copy.Write(file, content);

        var run = await Lab.RunAsync("RestoreData");

        Assert.False(run.Succeeded);
        Assert.Matches("(?s)cluster/ (was|is) not applied.*broken", run.Output);
        await RequireFinishedAsync("bills");
    }

    [Fact]
    public async Task DryRun_WithARefusedFile_SaysThatTheFolderWouldBeSkipped()
    {
        Lab.Copy.Write("cluster/ilm/broken.json", "{");

        var run = await Lab.MustAsync("RestoreData --restore-features global-state --dry-run");

        Assert.Matches("(?s)skip +cluster/.*broken", run.Output);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Index_ThatOnlyThePreviousSnapshotHas_FailsTheRestoreUnlessTheSnapshotWasNamed(bool isNamed)
    {
        await Ilm.WriteAsync("bills", Ilm.Documents);
        await SnapshotAndDeleteAsync("birds");
        await SnapshotAndDeleteAsync("bills");

        var run = await Lab.RunAsync($"RestoreData --restore-indices bi* {(isNamed ? "--restore-snapshot quorum-manual" : "")}");

        Assert.Equal(isNamed, run.Succeeded);
        await RequireFinishedAsync("bills");
        await Lab.RunPrintedAsync(run, "--restore-indices birds");
        Assert.Equal(Ilm.Documents, await Lab.CountAsync("birds"));
    }

    [Fact]
    public async Task FinalCheck_ThatCannotRun_FailsTheFinishedRestore()
    {
        await SnapshotAndDeleteAsync("bills-000001");
        var refusing = new AddedHandler(() => new AliasMembersRefusal());

        var run = await Lab.RunAsync("RestoreData --restore-indices bills-000001");

        refusing.Dispose();
        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("could not check that all indices are there", run.Output);
        await RequireFinishedAsync("bills-000001");
    }

    [Fact]
    public async Task Index_NamedLikeABackingIndexButOutsideItsStream_FailsTheRestoreOfThatStream()
    {
        var lone = await SnapshotStreamAsync();
        await Lab.SendAsync("DELETE", $"/{lone}");
        await Lab.MustAsync($"RestoreData --restore-indices {lone}");
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("DELETE", $"/{lone}");
        await Ilm.DeleteAllDataAsync();

        var run = await Lab.RunAsync("RestoreData --restore-indices brief");

        Assert.False(run.Succeeded, run.Output);
        await Lab.RunPrintedAsync(run, $"--restore-indices {lone}");
        Assert.Equal(Ilm.Documents, await Lab.CountAsync(lone));
    }

    [Fact]
    public async Task Stream_WhoseWriteIndexIsBlocked_FailsTheRestoreAndTakesWritesAfterThePrintedRequest()
    {
        await Lab.SendAsync("PUT", "/_index_template/brief", StreamTemplate);
        await Lab.SendAsync("PUT", $"/{await Ilm.WriteAsync("brief", 1)}/_settings", """{"index.blocks.write":true}""");
        await Ilm.UntilGreenAsync();
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();

        var run = await Lab.RunAsync("RestoreData --restore-indices brief");

        Assert.False(run.Succeeded, run.Output);
        await Lab.RunPrintedAsync(run, "/brief/_rollover");
        await Ilm.WriteAsync("brief", 1);
    }

    [Theory]
    [InlineData(8, false, true)]
    [InlineData(6, false, false)]
    [InlineData(8, true, true)]
    public async Task BackingIndex_RestoredAlone_GetsANewAgeIfItCouldExpire(int ageDays, bool isStreamDeleted, bool isReset)
    {
        var lone = await SnapshotStreamAsync(ageDays);
        await Lab.SendAsync("DELETE", isStreamDeleted ? "/_data_stream/brief" : $"/{lone}");
        var start = Lab.Clock.Now.ToUnixTimeMilliseconds();

        await Lab.MustAsync($"RestoreData --restore-indices {lone}");

        Assert.Equal(isReset, await OriginOfAsync(lone) >= start);
    }

    [Fact]
    public async Task BackingIndex_ThatLosesItsPolicyOutsideItsStream_GetsANewAge()
    {
        var lone = await SnapshotStreamAsync(ageDays: 8, policy: "rolling");
        await Ilm.PutPolicyAsync("rolling", Ilm.DeletePhase("1d"));
        await Lab.SendAsync("DELETE", $"/{lone}?ignore_unavailable=true");
        var start = Lab.Clock.Now.ToUnixTimeMilliseconds();

        await Lab.MustAsync($"RestoreData --restore-indices {lone}");

        Assert.Null(await Ilm.PolicyOfAsync(lone));
        Assert.True(await OriginOfAsync(lone) >= start);
    }

    [Fact]
    public async Task MovedIndex_WhosePipelineIsMissing_StaysReadOnlyUntilThePipelineIsThere()
    {
        await Lab.SendAsync("PUT", "/bills", """{"settings":{"default_pipeline":"absent"}}""");
        await Lab.MustAsync("Snapshot");
        var snapshot = (await Lab.SnapshotNamesAsync("quorum"))[^1];
        await Ilm.DeleteAllDataAsync();
        Lab.CopySnapshots("old");
        var round = $"MoveIn --move-from old/ --move-snapshot {snapshot} --move-indices bills";
        await Lab.MustAsync(round);

        var run = await Lab.RunAsync($"{round} --move-last");

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("lacks the ingest pipeline absent", run.Output);
        Assert.DoesNotContain("Writes may begin", run.Output);
        await Lab.SendAsync("PUT", "/_ingest/pipeline/absent", """{"processors":[]}""");
        await Lab.MustAsync($"{round} --move-last");
        await Ilm.WriteAsync("bills", 1);
    }

    private async Task<long> OriginOfAsync(string index)
    {
        var settings = (await Lab.GetAsync($"/{index}/_settings?flat_settings=true"))[index]!["settings"]!;
        return long.Parse($"{settings["index.lifecycle.origination_date"]}");
    }

    /// <returns>The older of the stream's two backing indices.</returns>
    private async Task<string> SnapshotStreamAsync(int ageDays = 0, string policy = "")
    {
        await Lab.SendAsync("PUT", "/_index_template/brief", StreamTemplate);
        var first = await Ilm.WriteAsync("brief", Ilm.Documents);
        var origin = Lab.Clock.Now.AddDays(-ageDays).ToUnixTimeMilliseconds();
        var settings = $$"""{"index.lifecycle.origination_date":{{origin}},"index.lifecycle.name":"{{policy}}"}""";
        await Lab.SendAsync("PUT", $"/{first}/_settings", settings);
        await Lab.SendAsync("POST", "/brief/_rollover");
        await Ilm.UntilGreenAsync();
        await Lab.MustAsync("Snapshot");
        return first;
    }

    private async Task SnapshotAndDeleteAsync(string index)
    {
        await Ilm.WriteAsync(index, Ilm.Documents);
        await Ilm.UntilGreenAsync();
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();
    }

    private async Task RequireFinishedAsync(string index)
    {
        Assert.Equal((Ilm.Documents, "RUNNING"), (await Lab.CountAsync(index), await Ilm.ModeAsync()));
        Assert.DoesNotMatch("RestoreData|ILM", (await Lab.RunAsync("Status")).Output);
    }

    /// <summary>Refuses a request that only the final check sends.</summary>
    private sealed class AliasMembersRefusal : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath.EndsWith("-.*/_alias")
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.BadRequest))
                : base.SendAsync(request, cancellationToken);
    }
}
