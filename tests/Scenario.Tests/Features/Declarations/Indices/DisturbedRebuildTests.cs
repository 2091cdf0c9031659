using System.Text.Json.Nodes;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Indices;
using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>Tests a rebuild when something unusual happens between two of its steps.</summary>
public sealed class DisturbedRebuildTests : IndexScenario
{
    private const string Hidden = """{"settings":{"index.hidden":true}}""";
    private const string FinalPipeline = "index.final_pipeline";

    [Theory]
    [InlineData("PUT", $"/{Second}/_settings", """{"index.hidden":false}""")]
    [InlineData("PUT", $"/{Second}/_settings", """{"index.lifecycle.name":"short"}""")]
    [InlineData("POST", "/_aliases", $$$"""{"actions":[{"add":{"index":"{{{Second}}}","alias":"classics"}}]}""")]
    public async Task Target_ThatSomethingElseHasChanged_IsNotFilled(string method, string path, string body)
    {
        var run = await RebuildAsync($"GET /{Second}", () => Lab.SendAsync(method, path, body));

        AssertSays(run, $"another client has changed {Second}");
        Assert.Equal(First, await HolderAsync());
    }

    [Fact]
    public async Task Block_ThatIsLiftedAndStaysOff_FailsTheRebuildEvenWithoutAWrite()
    {
        const string unblocked = """{"index.blocks.write":null}""";

        var run = await RebuildAsync("POST /_reindex", () => Lab.SendAsync("PUT", $"/{First}/_settings", unblocked));

        AssertSays(run, "may have taken writes during the copy");
        Assert.Null(await SettingAsync(First, "index.hidden"));
    }

    [Fact]
    public async Task Write_JustBeforeTheBlock_IsCopied()
    {
        await Lab.SendAsync("PUT", $"/{First}/_settings", """{"refresh_interval":"-1"}""");

        var run = await RebuildAsync($"PUT /{First}/_block/write", () => Lab.SendAsync("PUT", $"/{Alias}/_doc/late", "{}"));

        Assert.True(run.Succeeded, run.Output);
        Assert.Contains("late v1", await SearchAsync());
    }

    [Fact]
    public async Task Block_ThatWasThereBefore_AlsoHoldsForTheNewIndex()
    {
        await Lab.SendAsync("PUT", $"/{First}/_block/write");

        await Lab.RunAsync(await ChangeTypeAsync(Lab));

        Assert.Equal((Second, "true"), (await HolderAsync(), await SettingAsync(Second, "index.blocks.write")));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("stamp")]
    public async Task FinalPipeline_DoesNotRunOnTheCopiedDocuments_AndIsAsBeforeAfterwards(string? pipeline)
    {
        await Lab.SendAsync("PUT", "/_ingest/pipeline/stamp", """{"processors":[]}""");
        await Lab.SendAsync("PUT", $"/{First}/_settings", new JsonObject { [FinalPipeline] = pipeline }.ToJsonString());
        string? duringCopy = null;

        var run = await RebuildAsync("POST /_reindex", async () => duringCopy = await SettingAsync(Second, FinalPipeline));

        Assert.True(run.Succeeded, run.Output);
        Assert.Equal(pipeline is null ? null : "_none", duringCopy);
        Assert.Equal(pipeline, await SettingAsync(Second, FinalPipeline));
    }

    [Theory]
    [InlineData($"GET /_cluster/health/{Second}", false)]
    [InlineData("POST /_reindex", true)]
    public async Task Target_ThatLacksAReplica_DoesNotGetTheAlias(string pausedCall, bool isCopied)
    {
        const string tooMany = """{"number_of_replicas":5}""";

        var run = await RebuildAsync(pausedCall, () => Lab.SendAsync("PUT", $"/{Second}/_settings", tooMany));

        AssertSays(run, $"{Second} lacks a shard copy");
        Assert.Equal(isCopied, run.Output.Contains("rejects writes while it is copied", StringComparison.Ordinal));
        Assert.Equal([First], await VersionsAsync());
    }

    [Fact]
    public async Task Alias_ThatIsRemovedJustBeforeTheMove_DoesNotComeBack()
    {
        await Lab.SendAsync("POST", "/_aliases", AliasAction("add", "classics"));

        var run = await RebuildAsync("POST /_aliases", () => Lab.SendAsync("POST", "/_aliases", AliasAction("remove", "classics")));

        AssertSays(run, "its rebuild was undone");
        Assert.Equal([First], await VersionsAsync());
    }

    [Fact]
    public async Task Snapshot_ThatBeganBeforeTheTargetExisted_IsNotCancelled()
    {
        Lab.SetInfraOption("backupBucket", $"{BackedUpCluster.Bucket}@eu-west-3");
        await Lab.MustAsync("Deploy");
        await Lab.SetSnapshotDurationAsync(600);
        await Lab.SendAsync("PUT", $"/_snapshot/{BackedUpCluster.BackupRepository}/earlier");
        await Lab.SetSnapshotDurationAsync(1);

        await Lab.MustAsync(await ChangeTypeAsync(Lab));

        var snapshot = await Lab.GetAsync($"/_snapshot/{BackedUpCluster.BackupRepository}/earlier");
        Assert.Equal("IN_PROGRESS", $"{snapshot["snapshots"]![0]!["state"]}");
    }

    [Fact]
    public async Task Run_ThatLosesTheLock_LeavesTheRebuildToTheNewHolder()
    {
        var run = await RebuildAsync("POST /_reindex", async () =>
        {
            using var colleague = new StageContext(Lab.Settings, Lab.Clock);
            await colleague.Store.AcquireAsync(new("a colleague", "colleague"), Lab.Clock.Now, TimeSpan.MinValue, Lab.Cancellation);
            await Lab.Clock.Delay(RollPolicies.For(Lab.Settings).Lock.Expiry / 2, Lab.Cancellation);
        });

        AssertSays(run, "a colleague");
        Assert.Equal([First, Second], await VersionsAsync());
        Assert.Equal("true", await SettingAsync(First, "index.blocks.write"));
    }

    [Fact]
    public async Task Snapshot_ThatFailsAfterTheMove_IsAdvisedBeforeTheOldIndexIsDeleted()
    {
        var run = await RebuildAsync("PUT /_snapshot/quorum/quorum-after-reindex", () => Lab.SendAsync("DELETE", "/_snapshot/quorum"));

        AssertSays(run, "was rebuilt, but no snapshot has it yet");
        Assert.Matches("(?s)first take a snapshot of the new index.*when you no longer need it", run.Output);
        Assert.Equal(Second, await HolderAsync());
    }

    [Fact]
    public async Task Rebuild_KilledAndThenLeftWithoutTheAlias_IsUndone()
    {
        await Lab.SendAsync("PUT", $"/{Second}", Hidden);
        await Lab.SendAsync("POST", "/_aliases", AliasAction("remove", Alias));

        var (said, record) = await EndInterruptedAsync();

        Assert.Contains("was undone", said);
        Assert.Equal(First, record.Index);
    }

    /// <summary>The run was killed before it could record the target's UUID.</summary>
    [Theory]
    [InlineData(Hidden, false, true)]
    [InlineData(Hidden, true, false)]
    [InlineData("{}", false, false)]
    public async Task Target_WithoutARecordedUuid_IsDeletedOnlyIfItIsHiddenAndUnwritten(string body, bool isWritten, bool isDeleted)
    {
        await Lab.SendAsync("PUT", $"/{Second}", body);
        if (isWritten) await Lab.SendAsync("PUT", $"/{Second}/_doc/1", "{}");

        await EndInterruptedAsync();

        Assert.Equal(isDeleted ? [First] : [First, Second], await VersionsAsync());
    }

    [Fact]
    public async Task Rebuild_KilledAfterTheAliasHasMoved_IsFinishedAndSaved()
    {
        await Lab.SendAsync("PUT", $"/{Second}", Hidden);
        await Lab.SendAsync("POST", "/_aliases", $$$"""
            {"actions":[{"remove":{"index":"{{{First}}}","alias":"{{{Alias}}}"}},{"add":{"index":"{{{Second}}}","alias":"{{{Alias}}}"}}]}
            """);

        var (said, record) = await EndInterruptedAsync();

        Assert.Contains("was finished", said);
        Assert.Equal(Second, record.Index);
        Assert.Null(await SettingAsync(Second, "index.hidden"));
        Assert.Contains(await Lab.SnapshotNamesAsync(BackedUpCluster.OwnRepository), name => name.Contains("after-reindex"));
    }

    private static string AliasAction(string action, string alias) =>
        $$$"""{"actions":[{"{{{action}}}":{"index":"{{{First}}}","alias":"{{{alias}}}"}}]}""";

    private async Task<LabRun> RebuildAsync(string pausedCall, Func<Task> meanwhile)
    {
        var command = await ChangeTypeAsync(Lab);
        using var pause = new PausedRequest(pausedCall);
        var running = Lab.RunAsync(command);
        await pause.RunAsync(running, meanwhile);
        return await running;
    }

    private async Task<(string Said, IndexRecord Record)> EndInterruptedAsync()
    {
        var client = await Lab.ClientAsync();
        var said = await Lab.OnClusterAsync(async (context, cluster) =>
        {
            var store = await IndexStore.OpenAsync(context, Lab.Cancellation);
            store.Indices[Alias] = store.Indices[Alias] with { Rebuild = new(First, Second, SetsBlock: true) };
            await store.SaveAsync();
            return await IndexRebuild.EndAllAsync(cluster, client, store, Lab.SilentProgress, Lab.Cancellation);
        });

        var saved = await Lab.OnClusterAsync((context, _) => IndexStore.OpenAsync(context, Lab.Cancellation));
        Assert.Null(saved.Indices[Alias].Rebuild);
        return (string.Join('\n', said), saved.Indices[Alias]);
    }
}
