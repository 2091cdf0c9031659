using Quorum.Features.Declarations.Indices;
using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>Tests a rebuild when something unusual happens between two of its steps.</summary>
public sealed class DisturbedRebuildTests : IndexScenario
{
    private const string Hidden = """{"settings":{"index.hidden":true}}""";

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

        await EndInterruptedAsync();

        Assert.Null(await SettingAsync(Second, "index.hidden"));
        Assert.Contains(await Lab.SnapshotNamesAsync(BackedUpCluster.OwnRepository), name => name.Contains("after-reindex"));
    }

    private async Task<LabRun> RebuildAsync(string pausedCall, Func<Task> meanwhile)
    {
        var command = await ChangeTypeAsync(Lab);
        using var pause = new PausedRequest(pausedCall);
        var running = Lab.RunAsync(command);
        await pause.RunAsync(running, meanwhile);
        return await running;
    }

    private async Task EndInterruptedAsync()
    {
        var client = await Lab.ClientAsync();
        await Lab.OnClusterAsync(async (context, cluster) =>
        {
            var store = await IndexStore.OpenAsync(context, Lab.Cancellation);
            store.Indices[Alias] = store.Indices[Alias] with { Rebuild = new(First, Second, SetsBlock: true) };
            await store.SaveAsync();
            return await IndexRebuild.EndAllAsync(cluster, client, store, Lab.SilentProgress, Lab.Cancellation);
        });

        var saved = await Lab.OnClusterAsync((context, _) => IndexStore.OpenAsync(context, Lab.Cancellation));
        Assert.Null(saved.Indices[Alias].Rebuild);
    }
}
