using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Moving;
using Quorum.Rollout;
using Quorum.Snapshots;
using Quorum.Snapshots.Choice;
using Quorum.Snapshots.Repair;

namespace Quorum.Tests.Guards;

public sealed class SnapshotSelectionGuardTests
{
    private const string Backing = ".ds-logs-2027.01.01-000001";

    private static readonly ElasticsearchVersion Version = ElasticsearchVersion.Parse("8.17.2");
    private static readonly RestoreRequest Everything = new(Snapshot: null, ["*"], [], Prefix: "", From: null);
    private static readonly MoveRequest Move = new("old", ["*"], [], Snapshot: null, OldCluster: null, IsLast: false);

    [Fact]
    public void Index_ThatIlmWasStillBuilding_IsNotRestoredBesideItsSource() =>
        Assert.Equal("logs-1", Assert.Single(RestoreSelection.Indices(Saved("logs-1", "shrink-ab12-logs-1"), Everything)).Name);

    [Fact]
    public void Snapshot_OfADrill_IsChosenOnlyOnRequest()
    {
        var drill = Saved("logs") with { Snapshot = "quorum-drill-1" };

        Assert.Throws<StageException>(() => RestoreSelection.Choose([drill], Everything, Version));
        Assert.Same(drill, RestoreSelection.Choose([drill], Everything with { Snapshot = "quorum-drill" }, Version));
    }

    [Fact]
    public void Search_ForAWildcard_EndsWithAnyFullSnapshot()
    {
        var full = Saved("logs", "books") with { Snapshot = "quorum-manual-1", IncludeGlobalState = true };
        List<SnapshotContent> all = [Saved("logs"), full];

        Assert.True(SnapshotChoice.IsSettled(all, all, Everything));
    }

    [Fact]
    public void Index_ThatIlmHasRenamed_CountsAsRestoredOnlyWhenARestoreResumes()
    {
        var target = SiteWith(Index("shrink-ab12-logs-1"));

        Assert.Empty(new RestorePlan(Everything, Saved("logs-1"), target, resumes: true).Indices);
        Assert.Throws<StageException>(() => new RestorePlan(Everything, Saved("logs-1"), target));
        Assert.Single(new RestorePlan(Everything, Saved("logs-1"), SiteWith(Index("logs-1")), resumes: true).Indices);
    }

    [Fact]
    public void Index_WhoseNameOnlyLooksShrunk_IsStillRestoredWhenARestoreResumes()
    {
        var plan = new RestorePlan(Everything, Saved("films", "shrink-wrap-films"), SiteWith(Index("films")), resumes: true);

        Assert.Equal("shrink-wrap-films", Assert.Single(plan.Pending).Name);
    }

    [Fact]
    public void BackingIndex_IsLeftOutOnlyIfItsStreamWasRestoredWithoutIt()
    {
        const string second = ".ds-logs-2027.01.01-000002";
        var plan = new RestorePlan(Everything, Saved(Backing, second) with { DataStreams = ["logs"] }, SiteWith());

        Assert.Empty(plan.LeaveOutNonMembers(_ => false));
        Assert.Equal(second, Assert.Single(plan.LeaveOutNonMembers(name => name == Backing)).Name);
    }

    [Theory]
    [InlineData("books")]
    [InlineData("logs-1")]
    public void Repair_ByAWildcard_RestoresNothingElseIfNothingIsMissing(string saved)
    {
        var lost = new Dictionary<string, int[]> { ["logs-2"] = [0] };
        var target = SiteWith(Index("shrink-ab12-logs-1"), Index("logs-2")) with { Lost = lost };

        Assert.Null(
            RequestedIndices.Split(Everything with { Indices = ["logs-*"] }, target, new("uuid", []), [Saved(saved)]).RemainingRequest);
    }

    [Fact]
    public void Move_FromASnapshotThatLacksAnIndex_NeedsItsNameOrTheOldCluster()
    {
        var newest = Saved("logs") with { Snapshot = "newest", StartTimeInMillis = 1 };
        SnapshotContent[] all = [Saved("logs", "books"), newest];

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
        var target = SiteWith(Index("logs-1", MoveMark.Setting, $"{new MoveMark(source, 0, false)}"));
        var plan = new MovePlan(Move, "old", Saved(shrunk), target, Array.Empty<ShardStatistics>().ToLookup(shard => shard.Index));

        Assert.Equal(isBlocked, new RoundObstacles(plan).Find().Exists(obstacle => obstacle.Index == shrunk));
    }

    private static SnapshotContent Saved(params string[] indices) => new("team", "SUCCESS", indices, $"{Version}");

    private static IndexSettings Index(string name, string setting = "index.creation_date", string value = "0") =>
        new(name, new Dictionary<string, string> { [setting] = value });

    private static RestoreSite SiteWith(params IndexSettings[] indices) => new(
        [new() { Id = "n0", Name = "es-a1", Version = $"{Version}", Roles = ["data"], Settings = new Dictionary<string, string>() }],
        indices.ToDictionary(index => index.Name),
        indices.Select(index => index.Name).ToHashSet(),
        new Dictionary<string, long> { ["es-a1"] = 1 << 30 });
}
