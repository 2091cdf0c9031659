using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Moving;
using Quorum.Operations.Restore.Repair;
using Quorum.Operations.Restore.Steps;
using Quorum.Rollout;

namespace Quorum.Tests.Features.Snapshots;

public sealed class SnapshotSelectionGuardTests
{
    private const string BackingIndex = ".ds-logs-2027.01.01-000001";

    private static readonly ElasticsearchVersion Version = ElasticsearchVersion.Parse("8.17.2");
    private static readonly RestoreRequest RestoreAll = new(Snapshot: null, ["*"], [], Prefix: "", From: null);
    private static readonly MoveRequest Move = new("old", ["*"], [], Snapshot: null, OldCluster: null, IsFinalRound: false);

    [Fact]
    public void Index_ThatIlmWasStillBuilding_IsNotRestoredBesideItsSource() =>
        Assert.Equal("logs-1", Assert.Single(RestoreSelection.Indices(SnapshotOf("logs-1", "shrink-ab12-logs-1"), RestoreAll)).Name);

    [Fact]
    public void Snapshot_OfADrill_IsChosenOnlyOnRequest()
    {
        var drill = SnapshotOf("logs") with { Snapshot = "quorum-drill-1" };

        Assert.Throws<StageException>(() => RestoreSelection.Choose([drill], RestoreAll, Version));
        Assert.Same(drill, RestoreSelection.Choose([drill], RestoreAll with { Snapshot = "quorum-drill" }, Version));
    }

    [Fact]
    public void Search_ForAWildcard_EndsWithAnyFullSnapshot()
    {
        var full = SnapshotOf("logs", "books") with { Snapshot = "quorum-manual-1", IncludeGlobalState = true };
        List<SnapshotContent> all = [SnapshotOf("logs"), full];

        Assert.True(SnapshotChoice.HasLoadedEnough(all, all, RestoreAll));
    }

    [Fact]
    public void Index_ThatIlmHasRenamed_CountsAsRestoredOnlyWhenARestoreResumes()
    {
        var target = TargetWith(Index("shrink-ab12-logs-1"));

        Assert.Empty(new RestorePlan(RestoreAll, SnapshotOf("logs-1"), target, resumes: true).Indices);
        Assert.Throws<StageException>(() => new RestorePlan(RestoreAll, SnapshotOf("logs-1"), target));
        Assert.Single(new RestorePlan(RestoreAll, SnapshotOf("logs-1"), TargetWith(Index("logs-1")), resumes: true).Indices);
    }

    [Fact]
    public void Index_WhoseNameOnlyLooksShrunk_IsStillRestoredWhenARestoreResumes()
    {
        var plan = new RestorePlan(RestoreAll, SnapshotOf("films", "shrink-wrap-films"), TargetWith(Index("films")), resumes: true);

        Assert.Equal("shrink-wrap-films", Assert.Single(plan.Pending).Name);
    }

    [Fact]
    public void BackingIndex_IsLeftOutOnlyIfItsStreamWasRestoredWithoutIt()
    {
        const string second = ".ds-logs-2027.01.01-000002";
        var plan = new RestorePlan(RestoreAll, SnapshotOf(BackingIndex, second) with { DataStreams = ["logs"] }, TargetWith());

        plan.DropIndicesNotInStream(_ => false);
        Assert.Empty(plan.DeletedMembers);
        plan.DropIndicesNotInStream(name => name == BackingIndex);
        Assert.Equal(second, Assert.Single(plan.DeletedMembers).Name);
    }

    [Theory]
    [InlineData("books")]
    [InlineData("logs-1")]
    public void Repair_ByAWildcard_RestoresNothingElseIfNothingIsMissing(string saved)
    {
        var lost = new Dictionary<string, int[]> { ["logs-2"] = [0] };
        var target = TargetWith(Index("shrink-ab12-logs-1"), Index("logs-2")) with { LostShardsByIndex = lost };

        Assert.Null(
            RequestedIndices.Split(RestoreAll with { Indices = ["logs-*"] }, target, new("uuid", []), [SnapshotOf(saved)])
                .RemainingRequest);
    }

    [Fact]
    public void Move_FromASnapshotThatLacksAnIndex_NeedsItsNameOrTheOldCluster()
    {
        var newest = SnapshotOf("logs") with { Snapshot = "newest", StartTimeInMillis = 1 };
        SnapshotContent[] all = [SnapshotOf("logs", "books"), newest];

        Assert.Throws<MoveRefusedException>(() => MoveSnapshot.Choose(all, Move));
        Assert.Same(newest, MoveSnapshot.Choose(all, Move with { Snapshot = "newest" }));
        Assert.Same(newest, MoveSnapshot.Choose(all, Move with { OldCluster = new("http://127.0.0.1:1") }));
    }

    [Theory]
    [InlineData("old", false)]
    [InlineData("other", true)]
    public void Move_OfAShrunkIndex_IsBlockedOnlyByASourceThatItDidNotCopy(string source, bool isBlocked)
    {
        const string shrunk = "shrink-ab12-logs-1";
        var target = TargetWith(Index("logs-1", MoveMark.Setting, $"{new MoveMark(source, 0, false)}"));
        var plan = new MovePlan(Move, "old", SnapshotOf(shrunk), target, Array.Empty<ShardStatistics>().ToLookup(shard => shard.Index));

        Assert.Equal(isBlocked, new RoundObstacles(plan).Find().Exists(obstacle => obstacle.Index == shrunk));
    }

    private static SnapshotContent SnapshotOf(params string[] indices) => new("team", "SUCCESS", indices, $"{Version}");

    private static IndexSettings Index(string name, string setting = "index.creation_date", string value = "0") =>
        new(name, new Dictionary<string, string> { [setting] = value });

    private static RestoreSite TargetWith(params IndexSettings[] indices) => new(
        [new() { Id = "n0", Name = "es-a1", Version = $"{Version}", Roles = ["data"], Settings = new Dictionary<string, string>() }],
        indices.ToDictionary(index => index.Name),
        indices.Select(index => index.Name).ToHashSet(),
        new Dictionary<string, long> { ["es-a1"] = 1 << 30 });
}
