using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>Restores a snapshot that has caught aliases and data streams at the steps where ILM waits.</summary>
public sealed class WaitingStepTests : LifecycleScenario
{
    private const string ShrinkAllocationStep = "warm/check-shrink-allocation", ShrunkShardsStep = "warm/shrunk-shards-allocated";
    private const string MigrationStep = "warm/check-migration";

    /// <summary>Each step, with the phase that leads to it. Every write index also waits at <c>check-rollover-ready</c>.</summary>
    private static readonly WaitingStep[] WaitingSteps =
    [
        new("hot/complete", Ilm.DeletePhase("365d"), Cause.Age),
        new("warm/complete", Ilm.ShrinkPhase, Cause.Age),
        new("warm/check-allocation", """ "warm":{"actions":{"allocate":{"number_of_replicas":2}}} """, Cause.Allocation, Replicas: 1),
        new(MigrationStep, """ "warm":{"actions":{}} """, Cause.Allocation, Replicas: 1),
        new(ShrinkAllocationStep, Ilm.ShrinkPhase, Cause.Allocation),
        new(ShrunkShardsStep, Ilm.ShrinkPhase, Cause.Allocation, Replicas: 2),
        new($"warm/{Ilm.LeasesStep}", Ilm.ShrinkPhase, Cause.Poll),
        new("warm/check-ts-end-time-passed", """ "warm":{"actions":{"forcemerge":{"max_num_segments":1}}} """, Cause.Poll),
        new($"delete/{Ilm.LeasesStep}", Ilm.DeletePhase("0ms"), Cause.Poll),
    ];

    private enum Cause { Age, Allocation, Poll }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Series_SavedAtEachWaitingStep_ContinueInTheSameAndInANewCluster()
    {
        var allSeries = await SnapshotAtStepsAsync(WaitingSteps);

        await Ilm.PollOftenAsync();
        await Lab.MustAsync("RestoreData --restore-indices series*+stream*");
        await RequireWorkingAsync(allSeries);

        await RestoreIntoANewClusterAsync();
        await RequireWorkingAsync(allSeries);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Series_SavedInAShrink_ContinueInANewCluster()
    {
        var allSeries = await SnapshotAtStepsAsync(
            [.. WaitingSteps.Where(waitStep => waitStep.Step is ShrinkAllocationStep or ShrunkShardsStep)]);

        await RestoreIntoANewClusterAsync();

        await RequireWorkingAsync(allSeries);
    }

    [Theory]
    [InlineData("")]
    [InlineData(" --restore-prefix copy-")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Stream_SavedBesideAnUnfinishedShrink_IsRestoredAfterAnInterruption(string prefix)
    {
        var allSeries = await SnapshotAtStepsAsync([.. WaitingSteps.Where(waitStep => waitStep.Step == ShrunkShardsStep)]);
        var stream = allSeries[^1].Series.Name;
        var restore = $"RestoreData --restore-indices {stream}{prefix}";
        Assert.False((await Lab.RunAsync(restore, interruptAt: "verification")).Succeeded);

        await Lab.MustAsync(restore);

        await Ilm.UntilGreenAsync();
        Assert.Equal(ManagedSeries.Documents, await Lab.CountAsync($"*{stream}"));
    }

    private async Task<List<WaitingSeries>> SnapshotAtStepsAsync(WaitingStep[] waitingSteps)
    {
        List<WaitingSeries> allSeries =
        [
            .. from waitStep in waitingSteps
               from kind in (string[])["series", "stream"]
               let name = $"{kind}{Array.IndexOf(WaitingSteps, waitStep)}"
               select new WaitingSeries(waitStep, new(Lab, name, isStream: kind == "stream") { Replicas = waitStep.Replicas }),
        ];
        foreach (var each in allSeries) await each.Series.CreateAsync();
        foreach (var each in allSeries) await each.Series.RollOverAsync();

        await AdvanceToStepsAsync(Cause.Age);
        await Ilm.UntilGreenAsync();
        await Ilm.SetAllocationAsync("new_primaries");
        foreach (var each in allSeries.Where(each => each.WaitsAt.Step == MigrationStep))
            await Lab.SendAsync("PUT", $"/{each.Series.FirstIndex}/_settings", """{"number_of_replicas":2}""");
        await AdvanceToStepsAsync(Cause.Allocation);
        await Ilm.PausePollsAsync();
        await AdvanceToStepsAsync(Cause.Poll);

        await Lab.MustAsync("Snapshot");
        foreach (var each in allSeries) await Ilm.UntilStepAsync(each.Series.FirstIndex, each.WaitsAt.Step);
        foreach (var each in allSeries) each.LifecycleDate = await Ilm.LifecycleDateAsync(each.Series.FirstIndex);
        await Ilm.DeleteAllDataAsync();
        await Ilm.SetAllocationAsync(null);
        return allSeries;

        async Task AdvanceToStepsAsync(Cause cause)
        {
            var matchingSeries = allSeries.FindAll(each => each.WaitsAt.WaitsFor == cause);
            foreach (var (waitStep, series) in matchingSeries) await series.SetLaterPhasesAsync(waitStep.Phase);
            foreach (var (waitStep, series) in matchingSeries) await Ilm.UntilStepAsync(series.FirstIndex, waitStep.Step);
        }
    }

    private async Task RestoreIntoANewClusterAsync()
    {
        var snapshotCopy = Lab.PathOf($"artifacts/snapshots-{Lab.Clock.Now.UtcTicks}");
        Lab.CopyFolder(Lab.Settings.LocalSnapshotFolder, snapshotCopy);
        await Lab.MustAsync("LocalDown --forget");
        Lab.Copy.Write("cluster/ilm/declared.json", Ilm.Policy(Ilm.DeletePhase("365d")));
        await Lab.MustAsync("Deploy");
        Lab.CopyFolder(snapshotCopy, Path.Combine(Lab.Settings.LocalSnapshotFolder, "former"));

        await Lab.MustAsync("RestoreData --restore-from former/");

        Assert.NotNull((await Lab.GetAsync("/_ilm/policy"))["declared"]);
    }

    private async Task RequireWorkingAsync(List<WaitingSeries> allSeries)
    {
        // Let the indices come to rest first. While they all begin their policies again, a slow master lets other changes time out.
        await Ilm.PollOftenAsync();
        foreach (var each in allSeries)
        {
            var (phase, first) = (each.WaitsAt.Step.Split('/')[0], each.Series.FirstIndex);
            if (phase == "delete")
            {
                Assert.Null(await Ilm.PolicyOfAsync(first));
                continue;
            }

            await Ilm.UntilStepAsync(first, $"{phase}/complete");
            Assert.Equal(each.LifecycleDate, await Ilm.LifecycleDateAsync(first));
        }

        await Ilm.WaitForThreePollsAsync();
        await Ilm.UntilGreenAsync();
        foreach (var (_, series) in allSeries)
        {
            Assert.Equal(ManagedSeries.Documents, await Lab.CountAsync(series.Name));
            Assert.Equal(2, (await Lab.GetAsync($"/*{series.Name}*/_settings?expand_wildcards=all")).AsObject().Count);
            await series.RequireRolloverAsync();
        }
    }

    private sealed record WaitingStep(string Step, string Phase, Cause WaitsFor, int Replicas = 0);

    private sealed record WaitingSeries(WaitingStep WaitsAt, ManagedSeries Series)
    {
        public long LifecycleDate { get; set; }
    }
}
