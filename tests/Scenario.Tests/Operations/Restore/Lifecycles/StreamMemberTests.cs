using System.Text.Json.Nodes;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Operations.Restore.Steps;
using Quorum.Scenarios.Features.Snapshots;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>Every member of a restored data stream arrives and is released, or is named.</summary>
public sealed class StreamMemberTests : LifecycleScenario
{
    private const string FailureStoreTemplate = """
        {"index_patterns":["intake"],"data_stream":{},"template":{"settings":{"number_of_replicas":0},
         "data_stream_options":{"failure_store":{"enabled":true,"lifecycle":{"data_retention":"30m"}}}}}
        """;

    internal override Shape Shape => WithIlmSkipSupport;

    [Fact]
    public async Task FailureIndices_InEachRefresh_AreReplacedVerifiedKeptAndReleased()
    {
        var failureIndices = await SnapshotStreamWithFailureStoreAsync();
        Lab.CopySnapshots("production");
        await Ilm.DeleteAllDataAsync();
        const string refresh =
            $"RestoreData --restore-from production/ --restore-indices intake --restore-replace --confirm {Lab.ClusterName}";

        var first = await Lab.MustAsync(refresh);
        var second = await Lab.MustAsync(refresh);

        Assert.DoesNotContain("was not restored", first.Output + second.Output);
        Assert.All(failureIndices, index => Assert.Contains($"{index}: 0 documents", second.Output));
        Assert.DoesNotMatch("quorum_restore|skip", await Lab.SendAsync("GET", $"/{string.Join(',', failureIndices)}/_settings"));
        Assert.Contains("origination_date", await Lab.SendAsync("GET", $"/{failureIndices[0]}/_settings"));
        Assert.DoesNotContain("origination_date", await Lab.SendAsync("GET", $"/{failureIndices[1]}/_settings"));
    }

    [Fact]
    public async Task FailureIndex_ThatLostItsShard_IsRepairedByItsStreamsName()
    {
        var lost = (await SnapshotStreamWithFailureStoreAsync())[0];
        await Lab.LoseVolumesAsync(await Lab.PrimarySlotAsync(lost));
        await Lab.UntilShardsSettleAsync();

        await Lab.MustAsync($"RestoreData --restore-indices intake --confirm {Lab.ClusterName}");

        Assert.Equal(1, await Lab.StartedCopiesAsync(lost));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task BackingIndex_DeletedDuringTheRestore_IsNamedAndTheRestIsFinished(bool isInterrupted)
    {
        var series = await SnapshotAndDeleteStreamAsync();
        const string restore = "RestoreData --restore-indices events --restore-from production/";
        Lab.CopySnapshots("production");
        if (isInterrupted)
        {
            Assert.False((await Lab.RunAsync(restore, interruptAt: "verification")).Succeeded);
            DeleteFirstIndex();
        }

        var run = await Lab.RunAsync(PrintedAdvice.SplitArguments(restore), new() { OnOutput = DeleteAtVerification });

        Assert.False(run.Succeeded);
        Assert.Contains($"{series.FirstIndex} is missing", run.Output);
        Assert.DoesNotMatch("quorum_restore|skip", await Lab.SendAsync("GET", "/events/_settings"));
        Assert.DoesNotMatch("RestoreData|ILM", (await Lab.MustAsync("Status")).Output);
        var lone = await Lab.RunPrintedAsync(run, $"--restore-indices {series.FirstIndex}");
        Assert.Equal(Ilm.Documents, await Lab.CountAsync(series.FirstIndex));
        Assert.Contains("add_backing_index", lone.Output);

        void DeleteAtVerification(string text)
        {
            if (text.Contains("verification")) DeleteFirstIndex();
        }

        void DeleteFirstIndex()
        {
            var model = Lab.World.Get<SimulatedNodes>().Model;
            Lab.World.Do(() => model.DeleteIndex(model.Cluster!.Master!, series.FirstIndex));
        }
    }

    [Fact]
    public async Task Ages_OfExpiringMembers_AreResetByTheFirstChangeAfterTheRestoreRequest()
    {
        const string template = """{"index_patterns":["brief"],"data_stream":{},"template":{"lifecycle":{"data_retention":"30m"}}}""";
        await Lab.SendAsync("PUT", "/_index_template/brief", template);
        var expiring = await Ilm.WriteAsync("brief", 1);
        await Lab.SendAsync("POST", "/brief/_rollover");
        await Ilm.UntilGreenAsync();
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();
        var runner = new Runner();

        await runner.RunAsync(() => Lab.MustAsync("RestoreData --restore-indices brief"));

        var changes = runner.Writes.Where(write => write.IsAChange).Select(write => write.Name);
        Assert.Equal($"PUT /{expiring}/_settings", changes.SkipWhile(name => !name.EndsWith("/_restore")).ElementAt(1));
    }

    [Fact]
    public async Task Index_SavedAfterAKilledRestoreHadRemovedItsPolicy_GetsItBackAndIsNamed()
    {
        var series = await SnapshotAndDeleteStreamAsync();
        const string restore = "RestoreData --restore-indices events";
        var runner = new Runner { DiesAfterWrite = $"POST /{series.WriteIndex}/_ilm/remove" };
        await runner.RunAsync(() => Lab.MustAsync(restore));
        await Lab.Clock.Delay(TimeSpan.FromMinutes(2), Lab.Cancellation);
        Assert.Null(await Ilm.PolicyOfAsync(series.WriteIndex));
        await Lab.MustAsync("Snapshot");
        await Lab.MustAsync(restore);
        await Ilm.DeleteAllDataAsync();

        await Lab.MustAsync($"{restore} --restore-prefix copy-");
        var run = await Lab.MustAsync(restore);

        Assert.Contains($"{series.WriteIndex} had no ILM policy in the snapshot", run.Output);
        Assert.DoesNotMatch("exclude|lifecycle.name", await Lab.SendAsync("GET", "/copy-events/_settings?flat_settings=true"));
        await series.RequireRolloverAsync();
        Assert.DoesNotContain("exclude", await Lab.SendAsync("GET", "/events/_settings"));
    }

    [Fact]
    public async Task ShrunkenBackingIndex_ThatMatchesAPattern_IsReplacedOnlyWithItsStream()
    {
        var series = new ManagedSeries(Lab, "events", isStream: true);
        await series.BeginAsync();
        Assert.StartsWith("shrink-", await series.ShrinkAsync());
        var client = await Lab.ClientAsync();
        var target = await RestoreSite.ReadAsync(client, Lab.Cancellation);

        var (data, _) = await ReplacedData.ReadAsync(client, RestoreRequest.Read(indices: "shrink-*+events"), target, Lab.Cancellation);

        Assert.Equal(["events"], data.Names);
    }

    private async Task<ManagedSeries> SnapshotAndDeleteStreamAsync()
    {
        var series = new ManagedSeries(Lab, "events", isStream: true);
        await series.BeginAsync();
        await Ilm.UntilStepAsync(series.WriteIndex, "hot/check-rollover-ready");
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();
        return series;
    }

    /// <returns>The two failure indices, the older first.</returns>
    private async Task<string[]> SnapshotStreamWithFailureStoreAsync()
    {
        await Lab.SendAsync("PUT", "/_index_template/intake", FailureStoreTemplate);
        await Ilm.WriteAsync("intake", Ilm.Documents);
        string[] failureIndices = Lab.IsReal ? await AddByHandAsync() : [await RollOverAsync(), await RollOverAsync()];
        await Ilm.UntilGreenAsync();
        await Lab.MustAsync("Snapshot");
        return failureIndices;

        async Task<string> RollOverAsync() => $"{JsonNode.Parse(await Lab.SendAsync("POST", "/intake::failures/_rollover"))!["new_index"]}";
    }

    /// <summary>The test image cannot roll a failure store over, because it lacks a field type that a failure index needs.</summary>
    private async Task<string[]> AddByHandAsync()
    {
        const string definition = """{"settings":{"number_of_replicas":0},"mappings":{"properties":{"@timestamp":{"type":"date"}}}}""";
        string[] indices = [".fs-intake-2027.01.01-000002", ".fs-intake-2027.01.01-000003"];

        // An added index becomes the oldest of the failure store.
        foreach (var index in indices.Reverse())
        {
            var action = $$$"""{"add_backing_index":{"data_stream":"intake","index":"{{{index}}}","failure_store":true}}""";
            await Lab.SendAsync("PUT", $"/{index}", definition);
            await Lab.SendAsync("POST", "/_data_stream/_modify", $$"""{"actions":[{{action}}]}""");
        }

        return indices;
    }
}
