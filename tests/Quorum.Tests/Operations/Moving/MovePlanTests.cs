using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Moving;
using Quorum.Tests.Operations.Restore;

namespace Quorum.Tests.Operations.Moving;

public sealed class MovePlanTests
{
    private const string Source = "abc";
    private const string ClosedSetting = "index.verified_before_close";
    private const long GiB = 1L << 30;

    private static readonly MoveRequest MoveAll = MoveRequest.Read("backups/prod/", null, null, null, null, isFinalRound: false);
    private static readonly ShardStatistics Shard = new("shop", 0, "p", Documents: 5, Bytes: GiB, LastWrite: 9);
    private static readonly MoveRequest LastRound = MoveAll with { IsFinalRound = true };
    private static readonly MoveMark EarlierMark = new(Source, SnapshotStartMillis: 1, HasAliases: false, WriteCount: 10, GiB);
    private static readonly MoveMark CurrentMark = EarlierMark with { SnapshotStartMillis = 2 };
    private static readonly OldState EmptyOldCluster = new(new Dictionary<string, IndexDescription>(), Primaries());

    [Theory]
    [InlineData("index.version.created", "6082399", "created by Elasticsearch 6,.*reindex")]
    [InlineData("index.routing.allocation.require.box", "large", "no node matches .*box: large.*add matching nodes")]
    [InlineData("index.routing.allocation.include._tier_preference", "data_warm", "no node has the role data_warm.*add matching nodes")]
    [InlineData("index.store.type", "snapshot", "searchable snapshot.*reindex")]
    [InlineData("index.version.created", "7172999", "^$")]
    public void Index_WithThisSettingOnTheOldCluster_GetsItsReasonAndRemedy(string setting, string value, string expected)
    {
        var plan = Plan("shop", "books") with { OldCluster = OldCluster(new() { [setting] = value }, Shard, "books") };

        Assert.Matches(expected, ObstacleText(plan));
        Assert.DoesNotContain(ObstaclesOf(plan), obstacle => obstacle.Index == "books");
    }

    /// <summary>Property: a move may overwrite an index only if the same move created the index and nobody has changed it since.</summary>
    [Fact]
    public void Index_InEachStateHere_IsOverwrittenOnlyWhenTheMoveLeftItSo()
    {
        string?[] sources = [null, "other", Source];
        string[] blocks = ["true", "false"];
        long?[] lastWrites = [null, 8, 9, 10];
        var states = from source in sources from block in blocks from last in lastWrites select (source, block, last);

        var overwritten = states.Where(state => ObstacleText(AfterEarlierRound(Plan("shop"), state.source, state.block, state.last)) == "");

        Assert.Equal((Source, "true", 9L), Assert.Single(overwritten));
    }

    [Fact]
    public void DiskSpace_OnAFullCluster_IsNeededOnlyForWhatIsNotHereYet()
    {
        var plan = Plan("shop") with { Target = RestorePlanTests.CreateTarget(freeGiB: 0) };

        Assert.Matches("the restore needs 2 GiB.*larger volumes", ObstacleText(plan));
        Assert.Empty(ObstacleText(AfterEarlierRound(plan)));
    }

    [Fact]
    public void Snapshot_OfAPart_NeverCountsAsAFullSnapshot()
    {
        var part = Plan("books");
        var older = Plan("books", "shop").Snapshot with { Snapshot = "older", StartTimeInMillis = 1 };
        var old = OldCluster([], Shard, "books");

        Assert.Matches(
            "lacks shop",
            Assert.Throws<MoveRefusedException>(() => MoveSnapshot.Choose([older, part.Snapshot], MoveAll)).Message);
        Assert.Matches("^shop: an earlier round", ObstacleText(AfterEarlierRound(part)));
        Assert.Matches(
            "^shop: it exists on the old cluster",
            ObstacleText(part with { OldCluster = old, Request = MoveAll with { IsFinalRound = true } }));
        Assert.Matches("^shop: .*lacks some", ObstacleText(part with { Snapshot = part.Snapshot with { Failures = [new("shop")] } }));
    }

    [Fact]
    public void Patterns_WithExclusions_ChooseOnlyUsersIndices() => Assert.Equal(
        ["shop"], (MoveAll with { Except = ["*-test"] }).NamesIn(Plan("shop", "shop-test", ".kibana_1", "quorum-smoke-1").Snapshot));

    [Fact]
    public void DataStream_IsRefused_WithTheCommandThatBringsIt() =>
        Assert.Matches("^logs: .*RestoreData .*--restore-indices logs", ObstacleText(Plan(".ds-logs-2026.01.01-000001")));

    [Fact]
    public async Task Snapshot_ThatOpenSearchTook_IsRecognizedInTheListing()
    {
        const string listing = """{"snapshots":[{"snapshot":"a","state":"SUCCESS","indices":[],"version_id":136327827}]}""";
        var node = new StubHandler((_, _) => Task.FromResult(new HttpResponseMessage { Content = new StringContent(listing) }));
        var client = new ElasticsearchClient(new(node), [new("http://127.0.0.1:1")], LongTimeouts.Client);

        var snapshot = await client.ContentsOfAsync("old", ElasticsearchClient.AllSnapshots, default).SingleAsync();

        Assert.Contains("OpenSearch", Assert.Throws<MoveRefusedException>(() => MoveSnapshot.RequireReadable(snapshot, default)).Message);
    }

    [Theory]
    [InlineData("2.11.0", 136_327_827, "from-opensearch")]
    [InlineData("8.19.0", 8_536_000, "a version from 8.19.0 up to")]
    [InlineData("6.8.23", 6_082_399, "up to 7.x")]
    public void Snapshot_ThatTheNodesCannotRead_IsRefused(string version, long id, string remedy)
    {
        var snapshot = Plan("shop").Snapshot with { Version = version, VersionId = id };

        var refusal = Assert.Throws<MoveRefusedException>(() => MoveSnapshot.RequireReadable(snapshot, new(8, 17, 2)));
        Assert.Matches(remedy, refusal.Remedy.ToString());
    }

    [Fact]
    public void Proof_OfAnIndex_FindsEachDifference()
    {
        var plan = AfterEarlierRound(Plan("shop"));
        ShardOrigin[] origins = [new("shop", 0, "snapshot", "last", GiB, 0)];
        ShardStatistics[] others = [Shard with { LastWrite = 10 }, Shard with { LastWrite = null }, Shard with { Documents = 4 }];

        Assert.Null(MoveVerification.CompareWithSnapshot("shop", origins, "last", new(1, GiB)) ?? Check(OldCluster([], Shard)));
        Assert.NotNull(MoveVerification.CompareWithSnapshot("shop", origins, "last", new(1, GiB + 1)));
        Assert.NotNull(MoveVerification.CompareWithSnapshot("shop", origins, "another", new(1, GiB)));
        Assert.NotNull(Check(OldCluster(new() { ["index.creation_date"] = "7" }, Shard)));
        Assert.All(others, other => Assert.NotNull(Check(OldCluster([], other))));

        Obstacle? Check(OldState old) => MoveVerification.CompareWithOld(plan.Target.Indices["shop"], plan.Primaries, old);
    }

    /// <summary>A snapshot that is taken while clients are writing can contain the latest write but miss an earlier write.</summary>
    [Fact]
    public void Copy_WithTheOldClustersLastWrite_IsKeptOnlyWhileTheSnapshotHasItsSize()
    {
        var old = OldCluster([], Shard);
        var plan = AfterEarlierRound(Plan("shop")) with
        {
            OldCluster = old,
            LocalIndices = old.Indices,
            Request = MoveAll with { IsFinalRound = true }
        };
        var larger = plan.Snapshot with { IndexDetails = new() { ["shop"] = new(1, GiB + 1) } };

        Assert.Empty(plan.IndicesToRestore);
        Assert.Equal(["shop"], (plan with { Snapshot = larger }).IndicesToRestore);
    }

    [Fact]
    public void Mark_OfAnyText_IsNoneOrCanBeWrittenAndShown()
    {
        var random = new Random(70);
        string[] parts = ["", Source, "plain", "aliases", "7", "-1", " 1", "1e3", "999999999999999999", "99999999999999999999"];
        var texts = Enumerable.Range(0, 5000).Select(_ => string.Join('_', random.GetItems(parts, random.Next(7))));
        var marks = texts.Select(text => MoveMark.Of(IndexWithMark(text))).OfType<MoveMark>().ToList();

        Assert.NotEmpty(marks);
        Assert.All(marks, mark => Assert.Equal(mark, MoveMark.Of(IndexWithMark($"{mark}"))));
        Assert.All(marks, mark => Assert.NotNull(UnfinishedMove.FindIn([IndexWithMark($"{mark}")])));

        static IndexSettings IndexWithMark(string text) => new("shop", new Dictionary<string, string> { [MoveMark.Setting] = text });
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
    public void Options_ThatAreWrong_AreReportedAtOnceWithoutThePassword()
    {
        var refused = Assert.Throws<InputException>(
            () => MoveRequest.Read("backups/../x", "Shop", "a b", "A", "https://ann:hunter22@old.example.com", isFinalRound: true));

        Assert.Equal(5, refused.Problems.Count);
        Assert.DoesNotMatch("hunter22", refused.ToString());
        Assert.Throws<InputException>(() => MoveRequest.Read("backups/prod/", null, null, null, null, isFinalRound: true));
    }

    [Fact]
    public void Copy_ThatIsNotAsTheMoveLeftIt_GetsTheRemedyThatFits()
    {
        var unblocked = AfterEarlierRound(Plan("shop"), block: "false");
        var unresponsive = AfterEarlierRound(Plan("shop"), lastWrite: null);
        var alias = Plan("shop") with { Target = Plan().Target with { Names = new HashSet<string> { "shop" } } };

        Assert.Matches("^shop: an alias or a data stream has that name", ObstacleText(alias));
        Assert.Matches("block was removed on this cluster, so [^;]*; add the write block again", ObstacleText(unblocked));
        Assert.Matches(
            "block was removed on this cluster, so [^;]*; .*this cluster has under that name, delete it",
            ObstacleText(With(unblocked, EarlierMark with { WriteCount = null })));
        Assert.Matches("one of its shards does not respond", ObstacleText(unresponsive));
        Assert.Matches(
            "from a newer snapshot",
            ObstacleText(With(AfterEarlierRound(Plan("shop")), EarlierMark with { SnapshotStartMillis = 3 })));
    }

    [Fact]
    public void Copy_ThatAnInterruptedRoundLeftClosedOrUncounted_StopsNoRound()
    {
        var unresponsive = AfterEarlierRound(Plan("shop"), lastWrite: null);
        var closed = With(With(unresponsive, CurrentMark), ClosedSetting, "true");

        Assert.Empty(ObstacleText(closed with { OldCluster = OldCluster([], Shard), Request = LastRound }));
        Assert.Empty(ObstacleText(With(unresponsive, EarlierMark with { WriteCount = null })));
        Assert.Empty(ObstacleText(With(AfterEarlierRound(Plan("shop")), EarlierMark with { WriteCount = null })));
    }

    [Fact]
    public void DiskSpace_ForACopyThatGrows_CountsItsReplicas()
    {
        var plan = With(
            AfterEarlierRound(Plan("shop") with { Target = RestorePlanTests.CreateTarget(freeGiB: 0) }), "index.number_of_replicas", "2");

        Assert.Matches("the restore needs 6 GiB", ObstacleText(WithSavedSize(plan, new(1, 3 * GiB))));
    }

    [Fact]
    public void Index_HereWhoseOriginalIsGone_IsDeletedOnlyAsAChosenCopyThatASnapshotCanBringBack()
    {
        var deletedAtSource = AfterEarlierRound(Plan("books")) with
        {
            OldCluster = EmptyOldCluster,
            IndicesInAnySnapshot = new HashSet<string> { "shop" }
        };
        var inNoSnapshot = deletedAtSource with { IndicesInAnySnapshot = new HashSet<string>() };

        Assert.Equal(["shop"], deletedAtSource.DeletedAtSource);
        Assert.Empty(ObstacleText(deletedAtSource));
        Assert.Empty(inNoSnapshot.DeletedAtSource);
        Assert.Matches("^shop: it is no longer on the old cluster .*this cluster has the only copy", ObstacleText(inNoSnapshot));
        Assert.Empty((deletedAtSource with { OldCluster = OldCluster([], Shard) }).DeletedAtSource);
        Assert.Empty((deletedAtSource with { Request = MoveAll with { Except = ["shop"] } }).DeletedAtSource);
        Assert.Empty(AfterEarlierRound(deletedAtSource, source: null).DeletedAtSource);
        Assert.Empty(AfterEarlierRound(deletedAtSource, source: "other").DeletedAtSource);
    }

    /// <summary>The address given for the old cluster could point to a different cluster, which never had the index.</summary>
    [Fact]
    public void Copy_ThatTheSnapshotHoldsAndTheOldClusterLacks_IsDeletedOnlyByTheLastRound()
    {
        var plan = AfterEarlierRound(Plan("shop")) with
        {
            OldCluster = EmptyOldCluster,
            IndicesInAnySnapshot = new HashSet<string> { "shop" }
        };

        Assert.Empty(plan.DeletedAtSource);
        Assert.Equal(["shop"], (plan with { Request = LastRound }).DeletedAtSource);
    }

    [Fact]
    public void Original_ThatIsClosedOrNotChosen_StaysBehind()
    {
        var closed = Plan("shop", "books") with { OldCluster = OldCluster(new() { [ClosedSetting] = "true" }, Shard, "books") };

        Assert.Equal(["books"], closed.Indices);
        Assert.Empty(ObstacleText(closed));
        Assert.Matches("^shop: it has been closed on the old cluster", ObstacleText(AfterEarlierRound(closed)));
        Assert.Empty(ObstacleText(
            Plan("books") with { OldCluster = OldCluster([], Shard, "books"), Request = LastRound with { Except = ["shop"] } }));
    }

    [Theory]
    [InlineData("wages", "^wages: your login for the old cluster has no permission to see it")]
    [InlineData("left-out", "^$")]
    [InlineData("partial-.ds-logs-2026.01.01-000001", "^$")]
    public void Original_ThatTheLoginMayNotSee_StopsTheLastRoundIfItIsToMove(string index, string expected)
    {
        var old = OldCluster([], Shard) with { Primaries = Primaries(Shard, Shard with { Index = index }) };

        Assert.Matches(
            expected,
            ObstacleText(AfterEarlierRound(Plan("shop")) with { OldCluster = old, Request = LastRound with { Except = ["left-out"] } }));
    }

    [Theory]
    [InlineData("3", false, "^$")]
    [InlineData("3", true, "^shop: .*missing from this snapshot")]
    [InlineData("1", false, "^shop: .*missing from this snapshot")]
    public void Original_ThatTheSnapshotLacks_CanWaitOnlyIfItIsYoungerAndARoundFollows(string created, bool isLast, string expected)
    {
        var old = OldCluster(new() { [OldState.CreationDateSetting] = created }, Shard, "books");

        Assert.Matches(expected, ObstacleText(Plan("books") with { OldCluster = old, Request = MoveAll with { IsFinalRound = isLast } }));
    }

    [Theory]
    [InlineData("200", "^$", "a different index of that name")]
    [InlineData("2000", "missing from this snapshot", "missing from this snapshot")]
    public void Original_DatedJustAfterASnapshotWithItsName_IsJudgedByItsCopy(
        string created, string expectedWithoutCopy, string expectedWithCopy)
    {
        var plan = Plan("shop") with
        {
            OldCluster = OldCluster(new() { [OldState.CreationDateSetting] = created }, Shard),
            Request = LastRound
        };

        Assert.Matches(expectedWithoutCopy, ObstacleText(plan));
        Assert.Matches(expectedWithCopy, ObstacleText(With(AfterEarlierRound(plan), CurrentMark)));
    }

    [Fact]
    public void Copy_FromThisSnapshot_MayLagUntilTheLastRoundButNeverBeOfAnotherIndex()
    {
        var lagging = With(AfterEarlierRound(Plan("shop")), CurrentMark) with
        {
            OldCluster = OldCluster([], Shard with { LastWrite = 10 })
        };

        Assert.Empty(ObstacleText(lagging));
        Assert.Matches("has had 10 writes here, but 11 writes on the old cluster", ObstacleText(lagging with { Request = LastRound }));
        Assert.Matches(
            "a different index of that name",
            ObstacleText(lagging with { OldCluster = OldCluster(new() { [OldState.CreationDateSetting] = "1" }, Shard) }));
    }

    [Fact]
    public void Copy_FromThisSnapshot_IsRestoredAgainOnlyByALastRoundThatCannotCompareIt()
    {
        var old = OldCluster([], Shard);
        var alreadyCopied = With(AfterEarlierRound(Plan("shop")), CurrentMark with { Bytes = null });

        Assert.Empty(alreadyCopied.IndicesToRestore);
        Assert.Equal(["shop"], (alreadyCopied with { Request = LastRound }).IndicesToRestore);
        Assert.Empty((alreadyCopied with { Request = LastRound, OldCluster = old, LocalIndices = old.Indices }).IndicesToRestore);
    }

    [Fact]
    public void Copy_OfTheSnapshotsSize_IsRestoredWhenItsOriginalHasALaterWriteOrHasRolledOver()
    {
        var plan = AfterEarlierRound(Plan("shop")) with { LocalIndices = OldCluster([], Shard).Indices };

        Assert.Equal(["shop"], (plan with { OldCluster = OldCluster([], Shard with { LastWrite = 10 }) }).IndicesToRestore);
        Assert.Equal(
            ["shop"],
            (plan with { OldCluster = OldCluster(new() { ["index.lifecycle.indexing_complete"] = "true" }, Shard) }).IndicesToRestore);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Copy_OfOneShard_IsRecreatedOnlyForASnapshotWithADifferentShardCount(int shards, bool expected) =>
        Assert.Equal(expected, WithSavedSize(AfterEarlierRound(Plan("shop")), new(shards, GiB)).ShardCountDiffers("shop"));

    [Theory]
    [InlineData("now", "ours", true, false)]
    [InlineData("now", "shop", false, false)]
    [InlineData("now", "shop", true, true)]
    [InlineData(".kibana", ".kibana_1", false, true)]
    public void Aliases_OfASnapshot_ComeOnlyWhereTheyDisturbNone(string alias, string aliasedIndex, bool copyHasAliases, bool expected)
    {
        var plan = With(AfterEarlierRound(Plan("shop")), EarlierMark with { HasAliases = copyHasAliases });
        plan = plan with { Target = plan.Target with { Aliases = new Dictionary<string, string[]> { [alias] = [aliasedIndex] } } };

        Assert.Equal(expected, plan.RestoresAliases);
        Assert.False((plan with { OldCluster = OldCluster([], Shard) }).RestoresAliases);
    }

    [Theory]
    [InlineData("shop", null, null, "^whole$")]
    [InlineData("*", null, "first", "^first$")]
    [InlineData("*", null, "running", "no finished snapshot named running")]
    [InlineData("*", null, null, "The newest snapshot, part, lacks shop")]
    [InlineData("shop+boks", null, "whole", "has no index boks")]
    [InlineData("shop", "shop", "whole", "has no index left to move after the exclusions")]
    public void Snapshot_OfARound_IsAFinishedOneThatHoldsWhatIsChosen(string indices, string? except, string? snapshotName, string expected)
    {
        var fullSnapshot = Plan("books", "shop").Snapshot with { Snapshot = "whole" };
        SnapshotContent[] all =
        [
            fullSnapshot with { Snapshot = "first", StartTimeInMillis = 1 },
            fullSnapshot,
            fullSnapshot with { Snapshot = "part", StartTimeInMillis = 3, Indices = ["books"] },
            fullSnapshot with { Snapshot = "running", StartTimeInMillis = 4, State = "IN_PROGRESS" },
        ];
        var request = MoveRequest.Read("backups/prod/", indices, except, snapshotName, null, isFinalRound: false);
        var chosen = "";

        var refusal = Record.Exception(() => chosen = MoveSnapshot.Choose(all, request).Snapshot);

        Assert.Matches(expected, refusal?.Message ?? chosen);
    }

    [Theory]
    [InlineData("7.17.29")]
    [InlineData("8.17.0-8.17.2")]
    [InlineData("")]
    public void Snapshot_OfAReadableOrUnknownVersion_IsNotRefused(string version) =>
        Assert.Null(Record.Exception(() => MoveSnapshot.RequireReadable(Plan().Snapshot with { Version = version }, new(8, 17, 2))));

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Proof_WithoutTheSizeOfEachShard_ComparesNoSizes(int savedShards) =>
        Assert.Null(
            MoveVerification.CompareWithSnapshot("shop", [new("shop", 0, "snapshot", "last", GiB, 0)], "last", new(savedShards, 0)));

    [Fact]
    public void Proof_OfAnIndex_NeedsAResponseFromEachShardOnBothSides()
    {
        var copy = AfterEarlierRound(Plan("shop")).Target.Indices["shop"];
        var second = Shard with { Shard = 1 };
        var withTwoShards = OldCluster([], Shard) with { Primaries = Primaries(Shard, second) };

        Assert.Null(Check(null, Shard));
        Assert.Matches("does not respond on this cluster", Check(null));
        Assert.Matches("does not respond on this cluster", Check(null, Shard, second with { LastWrite = null }));
        Assert.Matches("does not respond on the old cluster", Check(OldCluster([], Shard with { LastWrite = null }), Shard));
        Assert.Matches("a different index of that name", Check(withTwoShards, Shard));

        string? Check(OldState? old, params ShardStatistics[] localShards) =>
            MoveVerification.CompareWithOld(copy, Primaries(localShards), old)?.What;
    }

    private static string ObstacleText(MovePlan plan) =>
        string.Join('\n', ObstaclesOf(plan).Select(obstacle => $"{obstacle.Index}: {obstacle.What}; {obstacle.Remedy}"));

    private static List<Obstacle> ObstaclesOf(MovePlan plan) =>
        [.. new RoundObstacles(plan).Find(), .. plan.OldCluster is null ? [] : new LastRoundObstacles(plan, plan.OldCluster).Find()];

    /// <summary>Creates the old cluster's state. The settings apply only to the index "shop".</summary>
    private static OldState OldCluster(JsonObject settings, ShardStatistics shard, params string[] others)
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
        return new(MoveAll, Source, snapshot, RestorePlanTests.CreateTarget(role: "data_content"), Primaries());
    }

    private static MovePlan AfterEarlierRound(MovePlan plan, string? source = Source, string block = "true", long? lastWrite = 9)
    {
        var settings = new Dictionary<string, string> { [MoveMark.BlockSetting] = block };
        if (source is not null) settings[MoveMark.Setting] = $"{EarlierMark with { Source = source }}";

        var indices = new Dictionary<string, IndexSettings> { ["shop"] = new("shop", settings) };
        return plan with
        {
            Target = plan.Target with { Indices = indices, Names = indices.Keys.ToHashSet() },
            Primaries = Primaries(Shard with { LastWrite = lastWrite }),
        };
    }

    private static MovePlan With(MovePlan moved, MoveMark mark) => With(moved, MoveMark.Setting, $"{mark}");

    /// <summary>Adds a setting to the copy of the index "shop".</summary>
    private static MovePlan With(MovePlan moved, string setting, string value)
    {
        var settings = new Dictionary<string, string>(moved.Target.Indices["shop"].All) { [setting] = value };
        var indices = new Dictionary<string, IndexSettings> { ["shop"] = new("shop", settings) };
        return moved with { Target = moved.Target with { Indices = indices } };
    }

    private static MovePlan WithSavedSize(MovePlan plan, IndexDetail shop) =>
        plan with { Snapshot = plan.Snapshot with { IndexDetails = new() { ["shop"] = shop } } };

    private static ILookup<string, ShardStatistics> Primaries(params ShardStatistics[] shards) => shards.ToLookup(shard => shard.Index);
}
