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
        var plan = Plan("shop", "books") with { Old = Old(new() { [setting] = value }, Shard, "books") };

        Assert.Matches(expected, Told(plan));
        Assert.DoesNotContain(ObstaclesOf(plan), obstacle => obstacle.Index == "books");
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
        var old = Old([], Shard, "books");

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
        var plan = Moved(Plan("shop"));
        ShardOrigin[] origins = [new("shop", 0, "snapshot", "last", GiB, 0)];
        ShardFacts[] others = [Shard with { LastWrite = 10 }, Shard with { LastWrite = null }, Shard with { Documents = 4 }];

        Assert.Null(MoveProof.AgainstSnapshot("shop", origins, "last", new(1, GiB)) ?? Against(Old([], Shard)));
        Assert.NotNull(MoveProof.AgainstSnapshot("shop", origins, "last", new(1, GiB + 1)));
        Assert.NotNull(MoveProof.AgainstSnapshot("shop", origins, "another", new(1, GiB)));
        Assert.NotNull(Against(Old(new() { ["index.creation_date"] = "7" }, Shard)));
        Assert.All(others, other => Assert.NotNull(Against(Old([], other))));

        Obstacle? Against(OldState old) => MoveProof.AgainstOld(plan.Site.Indices["shop"], plan.Primaries, old);
    }

    /// <summary>A snapshot beside writers can hold the last write and lack an earlier one.</summary>
    [Fact]
    public void Copy_WithTheOldClustersLastWrite_IsKeptOnlyWhileTheSnapshotHasItsSize()
    {
        var old = Old([], Shard);
        var plan = Moved(Plan("shop")) with { Old = old, Here = old.Indices, Request = All with { IsLast = true } };
        var larger = plan.Snapshot with { IndexDetails = new() { ["shop"] = new(1, GiB + 1) } };

        Assert.Empty(plan.Pending);
        Assert.Equal(["shop"], (plan with { Snapshot = larger }).Pending);
    }

    [Fact]
    public void Mark_OfAnyText_IsNoneOrCanBeWrittenAndShown()
    {
        var random = new Random(70);
        string[] parts = ["", Source, "plain", "aliases", "7", "-1", " 1", "1e3", "999999999999999999", "99999999999999999999"];
        var texts = Enumerable.Range(0, 5000).Select(_ => string.Join('_', random.GetItems(parts, random.Next(7))));
        var marks = texts.Select(text => MoveMark.Of(Marked(text))).OfType<MoveMark>().ToList();

        Assert.NotEmpty(marks);
        Assert.All(marks, mark => Assert.Equal(mark, MoveMark.Of(Marked($"{mark}"))));
        Assert.All(marks, mark => Assert.NotNull(OpenMove.Among([Marked($"{mark}")])));

        static IndexSettings Marked(string text) => new("shop", new Dictionary<string, string> { [MoveMark.Setting] = text });
    }

    [Theory]
    [InlineData("a")]
    [InlineData("ä")]
    public void Names_OfAnyLength_AreBatchedWithinARequestLine(string letter)
    {
        var names = Enumerable.Range(1, 127).Select(length => string.Concat(Enumerable.Repeat(letter, length))).ToList();
        var batches = ElasticsearchClient.InBatches(names).ToList();

        Assert.Equal(names, batches.SelectMany(batch => batch.Split(',')));
        Assert.All(batches, batch => Assert.InRange(Uri.EscapeDataString(batch).Length, 1, 3900));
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
        string.Join('\n', ObstaclesOf(plan).Select(obstacle => $"{obstacle.Index}: {obstacle.What}; {obstacle.Remedy}"));

    private static List<Obstacle> ObstaclesOf(MovePlan plan) =>
        [.. new RoundObstacles(plan).Find(), .. plan.Old is null ? [] : new LastRoundObstacles(plan, plan.Old).Find()];

    /// <summary>Only the index shop has these settings.</summary>
    private static OldState Old(JsonObject settings, ShardFacts shard, params string[] others)
    {
        var plain = others.Select(name => new IndexDescription(name, new([], []), []));
        IndexDescription[] all = [new("shop", new([], settings), []), .. plain];
        return new(all.ToDictionary(index => index.Name), all.ToLookup(index => index.Name, index => shard with { Index = index.Name }));
    }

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
        if (source is not null) settings[MoveMark.Setting] = $"{new MoveMark(source, Taken: 1, HasAliases: false, Writes: 10, GiB)}";

        var indices = new Dictionary<string, IndexSettings> { ["shop"] = new("shop", settings) };
        return plan with
        {
            Site = plan.Site with { Indices = indices, Names = indices.Keys.ToHashSet() },
            Primaries = new[] { Shard with { LastWrite = lastWrite } }.ToLookup(shard => shard.Index),
        };
    }
}
