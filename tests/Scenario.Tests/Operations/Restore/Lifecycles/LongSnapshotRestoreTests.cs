using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>A snapshot lists its indices at its start, and saves their metadata at its end. ILM can change them in between.</summary>
public sealed class LongSnapshotRestoreTests : LifecycleScenario
{
    private const int NewDocuments = 5;

    internal override Shape Shape => WithIlmSkipSupport;

    [Fact]
    public async Task Stream_ThatRolledOverDuringTheSnapshot_KeepsItsNewWritesAndRollsOverAgain()
    {
        var series = await SnapshotDuringRolloverAsync("flows", isStream: true);
        var formerDate = await Ilm.LifecycleDateAsync(series.FirstIndex);
        await Ilm.DeleteAllDataAsync();

        var run = await Lab.MustAsync("RestoreData --restore-indices flows");
        var writeIndex = await Ilm.WriteAsync("flows", NewDocuments);
        var date = await Ilm.LifecycleDateAsync(series.FirstIndex);
        await series.SetLaterPhasesAsync(Ilm.DeletePhase("0ms"));
        await Ilm.UntilDeletedAsync(series.FirstIndex);

        Assert.Equal(NewDocuments, await Lab.CountAsync("flows*"));
        Assert.Contains("rolled over the data stream flows", run.Output);
        Assert.True(date > formerDate, "clients could write to the index during the restore, so its age must begin again");
        await series.SetLaterPhasesAsync();
        await Ilm.WriteAsync("flows", Ilm.Documents);
        await Ilm.UntilStepAsync(writeIndex, "hot/complete");
    }

    [Fact]
    public async Task Stream_ThatCannotRollOverAfterTheRestore_IsDetachedAndNamed()
    {
        var series = await SnapshotDuringRolloverAsync("beats", isStream: true);
        await Ilm.DeleteAllDataAsync();
        await Lab.SendAsync("DELETE", "/_index_template/beats");

        var run = await Lab.MustAsync("RestoreData --restore-indices beats");

        Assert.Null(await Ilm.PolicyOfAsync(series.FirstIndex));
        Assert.Contains($"detached ILM policy \"beats\" from {series.FirstIndex}", run.Output);
        await Lab.SendAsync("PUT", "/_index_template/beats", """{"index_patterns":["beats"],"data_stream":{}}""");
        await Lab.RunPrintedAsync(run, "/beats/_rollover");
        Assert.NotEqual(series.FirstIndex, await Ilm.WriteAsync("beats", 1));
    }

    [Fact]
    public async Task Alias_ThatRolledOverDuringTheSnapshot_TakesWritesAfterThePrintedRequest()
    {
        await SnapshotDuringRolloverAsync("hits", isStream: false);
        await Ilm.DeleteAllDataAsync();

        var copy = await Lab.MustAsync("RestoreData --restore-indices hits-* --restore-prefix copy-");
        var run = await Lab.RunAsync("RestoreData --restore-indices hits-*");

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("the alias hits has no write index", run.Output);
        Assert.DoesNotContain("write index", copy.Output);
        await Lab.RunPrintedAsync(run, "is_write_index");
        Assert.Equal("hits-000002", await Ilm.WriteAsync("hits", Ilm.Documents));
        await Ilm.UntilStepAsync("hits-000002", "hot/complete");
    }

    [Theory]
    [InlineData("hits-*", true)]
    [InlineData("hits-000001", false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task MovedAlias_WithoutAWriteIndex_IsNamedUnlessALaterPartBringsOne(string indices, bool isWhole)
    {
        var series = new ManagedSeries(Lab, "hits");
        await series.BeginAsync();
        await Ilm.WriteAsync("hits", Ilm.Documents);
        await Ilm.PausePollsAsync();
        await LongSnapshot.TakeAsync(Lab, () => Lab.SendAsync("POST", "/hits/_rollover"));

        var run = await MoveAsync(indices);

        Assert.Equal(isWhole, run.Output.Contains("the alias hits has no write index"));
        Assert.Equal(isWhole, !run.Succeeded);
        Assert.DoesNotContain("MoveIn", (await Lab.MustAsync("Status")).Output);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Index_ThatWasShrunkDuringTheSnapshot_IsNamedWithTheCommandThatRestoresIt(bool isStream)
    {
        var series = await SnapshotDuringShrinkAsync(isStream);
        await Ilm.DeleteAllDataAsync();

        var run = await Lab.RunAsync("RestoreData --restore-indices web*");

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains($"lacks {series.WriteIndex}, which the previous snapshot", run.Output);
        await Lab.RunPrintedAsync(run, "RestoreData --restore-indices");
        Assert.Equal((2 * Ilm.Documents) + 1, await Lab.CountAsync($"web,{series.WriteIndex}"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Move_FromASnapshotThatMissedAShrunkenIndex_NamesItWithTheCommandThatMovesIt()
    {
        var series = await SnapshotDuringShrinkAsync(isStream: false);

        var run = await MoveAsync("web-*");

        Assert.True(run.Succeeded, run.Output);
        Assert.Contains($"lacks {series.WriteIndex}, which the previous snapshot", run.Output);
        await Lab.RunPrintedAsync(run, $"--move-indices {series.WriteIndex}");
        Assert.Equal(Ilm.Documents, await Lab.CountAsync(series.WriteIndex));
    }

    [Fact]
    public async Task OldestIndex_ThatExpiredBetweenTwoSnapshots_IsNotNamed()
    {
        var series = new ManagedSeries(Lab, "web");
        await series.BeginAsync();
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("DELETE", $"/{series.FirstIndex}");
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();

        var run = await Lab.MustAsync("RestoreData --restore-indices web-*");

        Assert.DoesNotContain(series.FirstIndex, run.Output);
        Assert.DoesNotContain("write index", run.Output);
    }

    private async Task<LabRun> MoveAsync(string indices)
    {
        var snapshot = (await Lab.SnapshotNamesAsync("quorum"))[^1];
        await Ilm.DeleteAllDataAsync();
        Lab.CopySnapshots("old");
        return await Lab.RunAsync($"MoveIn --move-from old/ --move-snapshot {snapshot} --move-indices {indices} --move-last");
    }

    private async Task<ManagedSeries> SnapshotDuringRolloverAsync(string name, bool isStream)
    {
        var series = new ManagedSeries(Lab, name, isStream);
        await Ilm.PausePollsAsync();
        await series.CreateAsync();
        await LongSnapshot.TakeAsync(Lab, series.RollOverAsync);
        return series;
    }

    /// <summary>The series gets three indices, and the second is shrunk during the last snapshot.</summary>
    private async Task<ManagedSeries> SnapshotDuringShrinkAsync(bool isStream)
    {
        var series = new ManagedSeries(Lab, "web", isStream) { Replicas = 2 };
        await series.BeginAsync();
        await series.ShrinkAsync();
        await series.RequireRolloverAsync();
        await Lab.MustAsync("Snapshot");
        await LongSnapshot.TakeAsync(Lab, async () =>
        {
            await series.SetLaterPhasesAsync(Ilm.ShrinkPhase);
            await Ilm.UntilStepAsync(series.WriteIndex, "warm/complete");
        });
        await series.SetLaterPhasesAsync();
        return series;
    }
}
