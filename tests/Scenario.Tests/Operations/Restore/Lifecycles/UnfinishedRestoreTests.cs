using Quorum.Scenarios.Features.Snapshots;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>ILM waits for a restore that is killed or fails, and runs as before once the restore is finished.</summary>
public sealed class UnfinishedRestoreTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restore_KilledAfterEachChange_IsNamedByStatusAndFinished(bool supportsIlmSkip)
    {
        await using var lab = await Lab.OpenAsync(supportsIlmSkip ? LifecycleScenario.WithIlmSkipSupport : Shape.Deployed);
        var ilm = new Ilm(lab);
        var series = new ManagedSeries(lab, "audit");
        await series.BeginAsync();
        var date = await ilm.LifecycleDateAsync(series.FirstIndex);
        await ilm.PausePollsAsync();
        await series.SetLaterPhasesAsync(Ilm.DeletePhase("0ms"));
        await ilm.CreateSnapshotAndExpireAsync("brief", "bills");
        await series.SetLaterPhasesAsync(Ilm.DeletePhase("365d"));
        await ilm.PollOftenAsync();
        const string restore = "RestoreData --restore-indices audit-*+bills";
        await ilm.DeleteAllDataAsync();
        var baselineRunner = new Runner();
        await baselineRunner.RunAsync(() => lab.MustAsync(restore));

        // The first change records that the command has begun, and the last that it has finished.
        for (var change = 1; change < baselineRunner.Writes.Count(write => write.IsAChange) - 1; change++)
        {
            await KillAfterAsync(change);
            await lab.Clock.Delay(TimeSpan.FromMinutes(2), lab.Cancellation);
            Assert.Matches("finish it with .*RestoreData", (await lab.RunAsync("Status")).Output);
            await lab.MustAsync(restore);
            await ilm.WaitForThreePollsAsync();

            Assert.Equal(ManagedSeries.Documents + Ilm.Documents, await lab.CountAsync("audit,bills"));
            Assert.Null(await ilm.PolicyOfAsync("bills"));
            await ilm.UntilStepAsync(series.FirstIndex, "hot/complete");
            Assert.Equal(date, await ilm.LifecycleDateAsync(series.FirstIndex));
            Assert.DoesNotMatch("quorum_restore|skip", await lab.SendAsync("GET", "/audit,bills/_settings"));
            await series.RequireRolloverAsync();
        }

        async Task KillAfterAsync(int change)
        {
            lab.BeginScenario(TimeSpan.FromMinutes(30));
            await ilm.DeleteAllDataAsync();
            Runner runner = null!;
            runner = new() { BeforeEachWrite = KillIfDue };
            await runner.RunAsync(() => lab.MustAsync(restore));
            Assert.True(runner.IsDead);

            void KillIfDue()
            {
                if (runner.Writes.Count(write => write.IsAChange) == change) runner.Kill();
            }
        }
    }

    [Theory]
    [InlineData("start", "RUNNING")]
    [InlineData("stop", "STOPPED")]
    public async Task Restore_ThatFails_LeavesIlmInItsFormerMode(string ilmAction, string mode)
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed);
        await SnapshotUnassignableStreamAsync(lab);
        await lab.SendAsync("POST", $"/_ilm/{ilmAction}");

        var run = await lab.RunAsync("RestoreData --restore-indices events");

        Assert.False(run.Succeeded);
        Assert.Contains("ILM is stopped until", run.Output);
        Assert.Equal(mode, $"{(await lab.GetAsync("/_ilm/status"))["operation_mode"]}");
    }

    [Fact]
    public async Task FullRestore_ThatFailed_IsNoLongerAdvisedAfterAnOlderSnapshotHasWorked()
    {
        await using var lab = await Lab.OpenAsync(Shape.WithBooks);
        var olderSnapshot = (await lab.GetAsync("/_snapshot/quorum/_all"))["snapshots"]!.AsArray()[^1]!["snapshot"];
        await SnapshotUnassignableStreamAsync(lab);
        Assert.False((await lab.RunAsync("RestoreData")).Succeeded);
        await new Ilm(lab).DeleteAllDataAsync();
        var unfinished = await lab.RunAsync("Status");

        await lab.MustAsync($"RestoreData --restore-snapshot {olderSnapshot}");

        Assert.DoesNotMatch("RestoreData|ILM", (await lab.MustAsync("Status")).Output);
        Assert.Contains("has stopped ILM", unfinished.Output);
        await new Ilm(lab).WaitForThreePollsAsync();
    }

    [Fact]
    public async Task FullRestore_RepeatedAfterAFailedBackingIndexWasDeleted_DoesNotSucceedWithoutIt()
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed);
        var unassignableIndex = await SnapshotUnassignableStreamAsync(lab);
        Assert.False((await lab.RunAsync("RestoreData")).Succeeded);
        await lab.SendAsync("DELETE", $"/{unassignableIndex}");

        var run = await lab.RunAsync("RestoreData");

        Assert.False(run.Succeeded);
        Assert.Contains($"{unassignableIndex} is missing", run.Output);
        Assert.Equal("RUNNING", await new Ilm(lab).ModeAsync());
    }

    [Theory]
    [InlineData("365d", "1s", null)]
    [InlineData("0ms", "365d", "kept")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task FullRestore_WithAnotherRetentionInTheFolder_JudgesByTheFolder(
        string snapshotRetention, string declaredRetention, string? policy)
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed);
        var ilm = new Ilm(lab);
        await ilm.PausePollsAsync();
        await ilm.PutPolicyAsync("kept", Ilm.DeletePhase(snapshotRetention));
        await lab.SendAsync("PUT", "/bills", """{"settings":{"lifecycle.name":"kept"}}""");
        await lab.MustAsync("Snapshot");
        await ilm.DeleteAllDataAsync();
        await ilm.PutPolicyAsync("kept", Ilm.DeletePhase(declaredRetention));
        lab.Copy.Write("cluster/ilm/kept.json", Ilm.Policy(Ilm.DeletePhase(declaredRetention)));

        await lab.MustAsync("RestoreData");
        await ilm.WaitForThreePollsAsync();

        Assert.Equal(policy, await ilm.PolicyOfAsync("bills"));
    }

    /// <returns>The backing index whose allocation filter matches no node.</returns>
    private static async Task<string> SnapshotUnassignableStreamAsync(Lab lab)
    {
        await lab.SendAsync("PUT", "/_index_template/events", """{"index_patterns":["events"],"data_stream":{}}""");
        var first = await new Ilm(lab).WriteAsync("events", 1);
        await lab.SendAsync("POST", "/events/_rollover");
        await new Ilm(lab).UntilGreenAsync();
        await lab.SendAsync("PUT", $"/{first}/_settings", """{"index.routing.allocation.require.box":"gone"}""");
        await lab.MustAsync("Snapshot");
        await new Ilm(lab).DeleteAllDataAsync();
        return first;
    }
}
