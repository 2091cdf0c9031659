using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;

namespace Quorum.Tests.Features.Snapshots;

public sealed class FullSnapshotTests
{
    private const long Hour = 3_600_000;

    [Theory]
    [InlineData("team", "SUCCESS", true, true)]
    [InlineData("team", "PARTIAL", true, false)]
    [InlineData("team", "SUCCESS", false, false)]
    [InlineData("quorum-drill-1", "SUCCESS", true, false)]
    public void Snapshot_WithEveryIndex_IsFullOnlyIfCompleteAndPermanent(string name, string state, bool hasGlobalState, bool isFull)
    {
        var content = CreateSnapshot(name, "books") with { State = state, IncludeGlobalState = hasGlobalState };
        var info = new SnapshotInfo("quorum", name, state, content.Started) { LacksGlobalState = !hasGlobalState };

        Assert.Equal(isFull, FullSnapshots.IsFull(content, [content]));
        Assert.Equal(isFull, FullSnapshots.MayBeFull(info));
        Assert.False(FullSnapshots.MayBeFull(info with { Ended = null }));
    }

    [Theory]
    [InlineData("by-hand", 26 * Hour, false)]
    [InlineData("by-hand", (26 * Hour) + 1, true)]
    [InlineData("quorum-manual-20270131-000000-000", 100 * Hour, false)]
    public void Snapshot_ThatLacksAnIndexOfAnEarlierOne_IsFullOnlyIfThatIsOldAndNotOurs(string earlierName, long startMillis, bool isFull)
    {
        var snapshot = CreateSnapshot("team", "books") with { StartTimeInMillis = startMillis };

        Assert.Equal(isFull, FullSnapshots.IsFull(snapshot, [CreateSnapshot(earlierName, "books", "films"), snapshot]));
    }

    private static SnapshotContent CreateSnapshot(string name, params string[] indices) =>
        new(name, "SUCCESS", [.. indices], "8.17.2") { IncludeGlobalState = true };
}
