using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Features.Moving;
using Quorum.Foundation;

namespace Quorum.Tests.Snapshots;

public sealed class MovePlanTests
{
    private const string Source = "abc";
    private const long GiB = 1L << 30;

    private static readonly MoveRequest All = MoveRequest.Read("backups/prod/", null, null, null, null, isLast: false);
    private static readonly ShardFacts Shard = new("shop", 0, "p", Documents: 5, Bytes: GiB, LastWrite: 9);

    [Theory]
    [InlineData("index.version.created", "6082399", "Elasticsearch 6 created it.*reindex")]
    [InlineData("index.routing.allocation.require.box", "large", "no node matches .*box: large.*add such nodes")]
    [InlineData("index.routing.allocation.include._tier_preference", "data_warm", "no node has the role data_warm.*add such nodes")]
    [InlineData("index.store.type", "snapshot", "searchable snapshot.*reindex")]
    [InlineData("index.version.created", "7172999", "^$")]
    public void Index_WithThisSettingOnTheOldCluster_GetsItsReasonAndRemedy(string setting, string value, string expected)
    {
        var plan = Plan("shop", "books") with { Old = new Dictionary<string, OldIndex> { ["shop"] = Old(new() { [setting] = value }) } };

        Assert.Matches(expected, Told(plan));
        Assert.DoesNotContain(plan.Obstacles(), obstacle => obstacle.Index == "books");
    }

    /// <summary>The law: only an index that this move made, and that is as the move left it, may be overwritten.</summary>
    [Fact]
    public void Index_InEachStateHere_IsOverwrittenOnlyWhenTheMoveLeftItSo()
    {
        string?[] sources = [null, "other", Source];
        string[] blocks = ["true", "false"];
        long?[] lastWrites = [null, 8, 9, 10];
        var states = from source in sources from block in blocks from last in lastWrites select (source, block, last);

        var overwritten = states.Where(state => Told(Moved(Plan("shop"), state.source, state.block, state.last)) == "");

        Assert.Equal((Source, "true", 9L), Assert.Single(overwritten));
    }

    [Fact]
    public void Room_OnAFullCluster_IsNeededOnlyForWhatIsNotHereYet()
    {
        var plan = Plan("shop") with { Site = RestorePlanTests.Site(room: 0) };

        Assert.Matches("it needs 2 GiB.*larger volumes", Told(plan));
        Assert.Empty(Told(Moved(plan)));
    }

    [Fact]
    public void Snapshot_OfAPart_NeverStandsForTheWhole()
    {
        var part = Plan("books");
        var older = Plan("books", "shop").Snapshot with { Snapshot = "older", StartTimeInMillis = 1 };
        var old = new Dictionary<string, OldIndex> { ["shop"] = Old([]) };

        Assert.Matches("lacks shop", Assert.Throws<MoveRefusedException>(() => MoveSnapshot.Choose([older, part.Snapshot], All)).Message);
        Assert.Matches("^shop: an earlier round", Told(Moved(part)));
        Assert.Matches("^shop: the old cluster has it", Told(part with { Old = old, Request = All with { IsLast = true } }));
        Assert.Matches("^shop: .*lacks some", Told(part with { Snapshot = part.Snapshot with { Failures = [new("shop")] } }));
    }

    [Fact]
    public void Patterns_WithExclusions_ChooseOnlyUsersIndices() => Assert.Equal(
        ["shop"], (All with { Except = ["*-test"] }).NamesIn(Plan("shop", "shop-test", ".kibana_1", "quorum-smoke-1").Snapshot));

    [Fact]
    public void DataStream_IsRefused_WithTheCommandThatBringsIt() =>
        Assert.Matches("^logs: .*RestoreData .*--restore-indices logs", Told(Plan(".ds-logs-2026.01.01-000001")));

    [Theory]
    [InlineData("2.11.0", 136_327_827, "from-opensearch")]
    [InlineData("8.19.0", 8_536_000, "8.19.0 or later")]
    [InlineData("6.8.23", 6_082_399, "up to 7.x")]
    public void Snapshot_ThatTheNodesCannotRead_IsRefused(string version, long id, string wayOut)
    {
        var snapshot = Plan("shop").Snapshot with { Version = version };

        Assert.Matches(wayOut, Assert.Throws<MoveRefusedException>(() => MoveSnapshot.RequireReadable(snapshot, id, new(8, 17, 2))).WayOut);
    }

    [Fact]
    public void Proof_OfAnIndex_FindsEachDifference()
    {
        var proof = new MoveProof(Old([]).Settings, [Shard], [new("shop", 0, "snapshot", "last", GiB, 0)]);
        ShardFacts[] others = [Shard with { LastWrite = 10 }, Shard with { LastWrite = null }, Shard with { Documents = 4 }];

        Assert.Null(proof.AgainstSnapshot("last", new(1, GiB)) ?? proof.AgainstOld(Old([]), [Shard]));
        Assert.NotNull(proof.AgainstSnapshot("last", new(1, GiB + 1)));
        Assert.NotNull(proof.AgainstSnapshot("another", new(1, GiB)));
        Assert.NotNull(proof.AgainstOld(Old(new() { ["index.creation_date"] = "7" }), [Shard]));
        Assert.All(others, other => Assert.NotNull(proof.AgainstOld(Old([]), [other])));
    }

    [Fact]
    public void Options_ThatAreWrong_AreToldAtOnceWithoutThePassword()
    {
        var refused = Assert.Throws<InputException>(
            () => MoveRequest.Read("backups/../x", "Shop", "a b", "A", "https://ann:hunter22@old.example.com", isLast: true));

        Assert.Equal(5, refused.Problems.Count);
        Assert.DoesNotMatch("hunter22", refused.ToString());
        Assert.Throws<InputException>(() => MoveRequest.Read("backups/prod/", null, null, null, null, isLast: true));
    }

    private static string Told(MovePlan plan) =>
        string.Join('\n', plan.Obstacles().Select(obstacle => $"{obstacle.Index}: {obstacle.What}; {obstacle.Remedy}"));

    private static OldIndex Old(JsonObject settings) => new("shop", new([], settings), []);

    private static MovePlan Plan(params string[] indices)
    {
        var snapshot = new SnapshotContent("newest", "SUCCESS", indices, "7.17.29")
        {
            StartTimeInMillis = 2,
            IndexDetails = indices.ToDictionary(index => index, _ => new IndexDetail(1, GiB)),
        };
        var none = Array.Empty<ShardFacts>().ToLookup(shard => shard.Index);
        return new(All, Source, snapshot, RestorePlanTests.Site(role: "data_content"), none);
    }

    private static MovePlan Moved(MovePlan plan, string? source = Source, string block = "true", long? lastWrite = 9)
    {
        var settings = new Dictionary<string, string> { [MoveMark.Block] = block };
        if (source is not null) settings[MoveMark.Setting] = $"{new MoveMark(source, Taken: 1, HasAliases: false, Writes: 10)}";

        var indices = new Dictionary<string, IndexSettings> { ["shop"] = new("shop", settings) };
        return plan with
        {
            Site = plan.Site with { Indices = indices, Names = indices.Keys.ToHashSet() },
            Primaries = new[] { Shard with { LastWrite = lastWrite } }.ToLookup(shard => shard.Index),
        };
    }
}
