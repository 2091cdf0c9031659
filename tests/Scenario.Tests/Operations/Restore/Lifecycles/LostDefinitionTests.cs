namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>A restore of the global state fails if it deletes a definition that a live index uses.</summary>
public sealed class LostDefinitionTests : LifecycleScenario
{
    private const string Restore = "RestoreData --restore-features global-state";
    private const string Pipeline = "/_ingest/pipeline/newer", NoProcessors = """{"processors":[]}""";

    internal override Shape Shape => WithIlmSkipSupport;

    [Fact]
    public async Task NewerDefinitions_OfLiveIndices_FailTheRestoreAndThePrintedCommandBringsThemBack()
    {
        // The stream still matches a template after the restore, but not its own.
        await Lab.SendAsync("PUT", "/_index_template/broad", """{"index_patterns":["trips*"],"data_stream":{}}""");
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("PUT", "/_index_template/trips", """{"index_patterns":["trips"],"data_stream":{},"priority":9}""");
        await Lab.SendAsync("PUT", "/_index_template/idle", """{"index_patterns":["idle"]}""");
        await Ilm.WriteAsync("trips", 1);
        await new ManagedSeries(Lab, "rides") { Shards = 1 }.CreateAsync();
        await Lab.SendAsync("PUT", Pipeline, NoProcessors);
        await Lab.SendAsync("PUT", "/fares", """{"settings":{"default_pipeline":"newer"}}""");
        await Ilm.UntilGreenAsync();

        var run = await Lab.RunAsync(Restore);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("index template rides, index template trips, ingest pipeline newer, lifecycle policy rides", run.Output);
        Assert.DoesNotContain("idle", run.Output);
        Assert.Contains("transforms return to their saved state", run.Output);
        Assert.Equal("RUNNING", await Ilm.ModeAsync());
        await Lab.RunPrintedAsync(run, "--restore-snapshot quorum-before-restore");
        await Ilm.WriteAsync("fares", 1);
        Assert.Contains("priority", await Lab.SendAsync("GET", "/_index_template/trips"));
    }

    [Fact]
    public async Task Pipeline_ThatIsDeclaredOrWasAlreadyMissing_FailsNothing()
    {
        await Lab.MustAsync("Snapshot");
        await CreateIndexWithPipelineAsync();
        await Lab.SendAsync("PUT", "/dangling", """{"settings":{"default_pipeline":"absent"}}""");
        Lab.Copy.Write("cluster/ingest/newer.json", NoProcessors);

        await Lab.MustAsync(Restore);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ResumedRestore_WhoseUndoSnapshotIsGone_FailsWithoutNamingIt(bool isOfAnOlderRelease)
    {
        await Lab.MustAsync("Snapshot");
        await CreateIndexWithPipelineAsync();
        await Lab.KillAfterTheRestoreRequestAsync(Restore);
        if (isOfAnOlderRelease) await Lab.DowngradeRestoreRecordAsync(hasState: false);
        var undo = (await Lab.GetAsync("/_snapshot/quorum/quorum-before-restore-*"))["snapshots"]![0]!["snapshot"];
        await Lab.SendAsync("DELETE", $"/_snapshot/quorum/{undo}");

        var run = await Lab.RunAsync(Restore);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("ingest pipeline newer", run.Output);
        Assert.DoesNotContain("--restore-snapshot", run.Output);
    }

    [Fact]
    public async Task FullRestore_ThatLeavesAnIndexWithoutItsPipeline_OffersNoUndo()
    {
        await Lab.CreateIndexAsync("saved");
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();
        await Lab.KillAfterTheRestoreRequestAsync("RestoreData");
        await Lab.DowngradeRestoreRecordAsync(hasState: false);
        await Lab.MustAsync("RestoreData --restore-indices saved");
        await CreateIndexWithPipelineAsync();

        var run = await Lab.RunAsync("RestoreData");

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("ingest pipeline newer", run.Output);
        Assert.DoesNotContain("--restore-snapshot", run.Output);
    }

    private async Task CreateIndexWithPipelineAsync()
    {
        await Lab.SendAsync("PUT", Pipeline, NoProcessors);
        await Lab.SendAsync("PUT", "/fares", """{"settings":{"default_pipeline":"newer"}}""");
        await Ilm.UntilGreenAsync();
    }
}
