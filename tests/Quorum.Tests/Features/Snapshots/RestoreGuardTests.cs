using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Operations.Restore.Repair;

namespace Quorum.Tests.Features.Snapshots;

public sealed class RestoreGuardTests
{
    private const string DeletePhase = """{"delete":{"min_age":"2h","actions":{"delete":{}}}}""";
    private const string RolloverPhase = """{"hot":{"actions":{"rollover":{}}}}""";

    private static readonly LifecycleMark ManagedMark = new() { Policy = "logs" };
    private static readonly RestoreRequest Request = new(Snapshot: null, ["logs"], [], Prefix: "", From: null);

    [Theory]
    [InlineData(3599, false)]
    [InlineData(3600, true)]
    public void Index_ThatIlmWouldDeleteWithinAnHour_LosesItsPolicy(int seconds, bool losesPolicy) =>
        Assert.Equal(
            losesPolicy,
            (CreateHeldIndex(ManagedMark, DeletePhase) with { Now = DateTimeOffset.UnixEpoch.AddSeconds(seconds) }).LosesPolicy);

    [Fact]
    public void Progress_IsResumedOnlyIfItIsUntouchedAndThePolicyStays()
    {
        var held = CreateHeldIndex(ManagedMark, DeletePhase);

        Assert.False(held.LosesProgress);
        Assert.False((held with { Progress = IlmProgress.None }).LosesProgress);
        Assert.True((held with { Now = held.Now.AddDays(1) }).LosesProgress);
        Assert.True(CreateHeldIndex(ManagedMark with { IsRecorded = true, Date = 0 }, DeletePhase).LosesProgress);
        Assert.True(CreateHeldIndex(ManagedMark with { Date = 1 }, DeletePhase).LosesProgress);
    }

    [Fact]
    public void Policy_ThatRestarts_KeepsTheDateOfARolloverOnly()
    {
        var restarting = ManagedMark with { IsRecorded = true, Date = 0 };
        var downsampled = CreateHeldIndex(restarting, DeletePhase, "downsample-1h-logs");
        var rolledOver = CreateHeldIndex(restarting, RolloverPhase) with { IsInStream = true, Position = SeriesPosition.RolledOver };

        Assert.False(downsampled.LosesPolicy);
        Assert.Null(downsampled.ResumeSettings()[IlmSettings.OriginSetting]);
        Assert.Equal("0", $"{rolledOver.ResumeSettings()[IlmSettings.OriginSetting]}");
        Assert.Equal(NextLifecycleAction.Stalls, CreateHeldIndex(restarting, RolloverPhase).NextAction);
    }

    [Theory]
    [InlineData("shrink-wrap-films", "index.blocks.write", false)]
    [InlineData("shrink-wrap-films-1", "index.blocks.write", true)]
    [InlineData("shrink-wrap-films", "index.lifecycle.name", true)]
    [InlineData("shrink-wrap-films", "index.resize.source.name", true)]
    [InlineData("shrink-wrap-films", "index.downsample.status", true)]
    public void LiveIndex_CountsAsRenamedOnlyWithASignOfIlm(string name, string setting, bool countsAsRenamed) =>
        Assert.Equal(
            countsAsRenamed,
            IndexNameVariants.MayBeManagedByIlm(new(name, new Dictionary<string, string> { ["index.uuid"] = "1", [setting] = "1" })));

    [Theory]
    [InlineData("shrink-wrap-films", 2, null)]
    [InlineData("shrink-wrap-films", 1, "films")]
    [InlineData("shrink-wrap-films-1", 2, "films-1")]
    [InlineData("downsample-1h-films", 2, "films")]
    public void SavedIndex_CountsAsADuplicateOnlyWithASignOfIlm(string name, int shards, string? source) =>
        Assert.Equal(source, new IndexNameVariants(["films", "films-1", name], index => index == name ? shards : 2).SourceOf(name));

    [Fact]
    public void Restore_RepairsOnlyNamedIndicesOfItsOwnCluster()
    {
        Assert.True(RequestedIndices.MayRepair(Request));
        Assert.False(RequestedIndices.MayRepair(Request with { Prefix = "copy-" }));
        Assert.False(RequestedIndices.MayRepair(Request with { Indices = [] }));
        Assert.False(RequestedIndices.MayRepair(Request with { From = "other" }));
    }

    [Theory]
    [InlineData("shrink-ab12-logs", "logs", true)]
    [InlineData("downsample-1h-logs", "logs", false)]
    [InlineData("downsample-1h-logs", "downsample-1h-logs", true)]
    [InlineData("logs", "log*", false)]
    public void Search_ForASnapshot_EndsOnlyWithAllDocuments(string savedIndex, string requested, bool endsSearch)
    {
        var snapshot = new SnapshotContent("team", "SUCCESS", [savedIndex]);

        Assert.Equal(endsSearch, SnapshotChoice.HasLoadedEnough([snapshot], [snapshot], Request with { Indices = [requested] }));
    }

    [Theory]
    [InlineData("team", "SUCCESS", true)]
    [InlineData("team", "PARTIAL", false)]
    [InlineData("quorum-drill-1", "SUCCESS", false)]
    public void Search_ForAFeature_EndsOnlyWithACompleteAndPermanentSnapshot(string name, string state, bool endsSearch)
    {
        var snapshot = new SnapshotContent(name, state, ["logs"]) { FeatureStates = [new("security", [".security-7"])] };

        Assert.Equal(endsSearch, SnapshotChoice.HasLoadedEnough([snapshot], [snapshot], Request with { Features = ["security"] }));
    }

    private static HeldIndex CreateHeldIndex(LifecycleMark mark, string phases, string name = "logs")
    {
        var settings = new Dictionary<string, string> { [LifecycleMark.Setting] = $"{mark}", ["index.creation_date"] = "0" };
        return new(new(name, settings), new("warm", "complete", Date: 0), DateTimeOffset.UnixEpoch) { Phases = JsonNode.Parse(phases) };
    }
}
