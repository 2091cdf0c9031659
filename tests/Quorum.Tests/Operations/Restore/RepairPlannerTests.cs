using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Repair;

namespace Quorum.Tests.Operations.Restore;

/// <summary>Tests the repair plan for the two-shard index <c>books</c>. This class also acts as the Elasticsearch node.</summary>
public sealed class RepairPlannerTests
{
    private const string NoValidCopy = """{"can_allocate":"no_valid_shard_copy"}""";
    private const string StaleCopyExplanation = """
        {"can_allocate":"no_valid_shard_copy",
         "node_allocation_decisions":[{"node_name":"b","store":{"allocation_id":"x"}}]}
        """;

    private static readonly SnapshotContent OldSnapshot = CreateSnapshot("nightly-1", time: 10);
    private static readonly SnapshotContent NewSnapshot = CreateSnapshot("nightly-2", time: 20);

    private SnapshotContent[] _snapshots = [OldSnapshot, NewSnapshot];
    private RepairRecord _record = new("uuid", []);
    private RestoreSite _target = RestorePlanTests.CreateTarget("books", created: 5);
    private int[] _missingShards = [1];
    private string _explanation = NoValidCopy;
    private string _mappings = "{}";
    private string _settings = "{}";
    private string _slot = "a";
    private bool _usesRunCommand;

    [Fact]
    public async Task Snapshot_AmongPartialAndScratchOnes_IsTheNewestWithAllShards()
    {
        var partial = CreateSnapshot("nightly-3", time: 30) with { State = "PARTIAL", Failures = [new("books")] };
        var other = CreateSnapshot("hourly", time: 40) with { Indices = ["films"] };
        _snapshots = [OldSnapshot, NewSnapshot, partial, other, CreateSnapshot("quorum-refill-1-proved", time: 50)];

        Assert.Equal("nightly-2", (await PlanAsync()).Snapshots);
        Assert.Equal("nightly-1", (await PlanAsync("nightly-1")).Snapshots);
    }

    [Theory]
    [InlineData("FAILED")]
    [InlineData("IN_PROGRESS")]
    public async Task Snapshot_ByItsBeginning_IsTheNewestThatSucceeded(string state)
    {
        _snapshots =
        [
            OldSnapshot,
            NewSnapshot,
            CreateSnapshot("nightly-3", time: 30) with { State = state },
            CreateSnapshot("hourly-1", time: 40)
        ];

        Assert.Equal("nightly-2", (await PlanAsync("nightly")).Snapshots);
    }

    [Fact]
    public async Task Index_YoungerThanEverySnapshot_IsLeftWithTheCommandThatGivesItUp()
    {
        _target = RestorePlanTests.CreateTarget("books", created: 21);

        var skipped = await SkippedIndexAsync("no snapshot has all shards of the current index books");

        Assert.Contains("allocate_empty_primary", skipped.Problem.Remedy[0]);
    }

    [Fact]
    public async Task Shard_ThatMayComeBack_IsNotGivenUp()
    {
        _slot = "away";
        await SkippedIndexAsync("its data may be on a slot that is not in the cluster: away");

        _slot = "a";
        _explanation = """{"can_allocate":"no","allocate_explanation":"a filter forbids it"}""";
        await SkippedIndexAsync("a filter forbids it");
    }

    [Fact]
    public async Task OutdatedCopy_UnlessASnapshotIsNamed_IsOfferedFirst()
    {
        _explanation = StaleCopyExplanation;

        var skipped = await SkippedIndexAsync("books[1] has only an outdated copy, on b");
        var chosen = await PlanAsync("nightly-2");

        Assert.Contains("allocate_stale_primary", skipped.Problem.Remedy[0]);
        Assert.EndsWith("--restore-snapshot nightly-2", skipped.Problem.Remedy[1]);
        Assert.Contains("  deletes the outdated copy on b", chosen.Lines());
        await SkippedIndexAsync("only an outdated copy", snapshotName: "mistyped");
    }

    [Theory]
    [InlineData("""{"_source":{"enabled":false}}""", "{}", "its _source is disabled")]
    [InlineData("""{"_source":{"excludes":["v"]}}""", "{}", "leaves fields out")]
    [InlineData("""{"_source":{"includes":["a"]}}""", "{}", "leaves fields out")]
    [InlineData("""{"_source":{"mode":"synthetic"}}""", "{}", "as it was written")]
    [InlineData("{}", """{"index.mapping.source.mode":"SYNTHETIC"}""", "as it was written")]
    [InlineData("{}", """{"index.mode":"time_series"}""", "its index.mode is time_series")]
    [InlineData("{}", """{"index.mode":"logsdb"}""", "its index.mode is logsdb")]
    [InlineData("""{"properties":{"type":{"properties":{"b":{"type":"semantic_text"}}}}}""", "{}", "semantic_text")]
    public async Task Index_ThatCannotBeCopiedFaithfully_IsRepairedOnlyWhenNoShardSurvives(
        string mappings, string settings, string why)
    {
        _mappings = mappings;
        _settings = settings;
        var skipped = await SkippedIndexAsync(why);
        Assert.Matches("--restore-prefix restored-, then .*allocate_empty_primary", skipped.Problem.Remedy[0]);

        _missingShards = [0, 1];
        Assert.Equal("books[0,1]", $"{await PlanAsync()}");
    }

    [Fact]
    public async Task LookupIndex_WithOrdinaryFields_IsRepaired()
    {
        _mappings = """{"properties":{"title":{"type":"keyword"}}}""";
        _settings = """{"index.mode":"lookup"}""";

        Assert.Single((await PlanAsync()).Damaged);
    }

    [Fact]
    public async Task Index_ThatIsReadOnly_IsLeftUntilItsBlockIsLifted()
    {
        var settings = new Dictionary<string, string>(_target.Indices["books"].All) { ["index.blocks.read_only"] = "true" };
        _target = _target with { Indices = new Dictionary<string, IndexSettings> { ["books"] = new("books", settings) } };

        await SkippedIndexAsync("has the setting index.blocks.read_only");
    }

    [Fact]
    public async Task Refill_WithoutATunnel_IsRefusedUnlessNoShardSurvives()
    {
        _usesRunCommand = true;
        await SkippedIndexAsync("RunCommand would keep them");

        _missingShards = [0, 1];
        Assert.Single((await PlanAsync()).Damaged);
    }

    [Fact]
    public async Task Copies_WithoutRoom_AreRefused()
    {
        _target = RestorePlanTests.CreateTarget("books", freeGiB: 0, created: 5);
        await SkippedIndexAsync("not enough disk space for the temporary copies");

        // The disk space of a temporary copy that an interrupted run left behind counts as available.
        _target = RestorePlanTests.CreateTarget("books quorum-refill-books", freeGiB: 0, created: 5);
        Assert.Single((await PlanAsync()).Damaged);
    }

    [Fact]
    public async Task RefillOfARelease_ThoughANewerSnapshotHasTheHalfFilledShard_KeepsItsSnapshot()
    {
        _missingShards = [];
        _record = _record.With(new("books", OldSnapshot.Snapshot, [1]) { Emptied = [1] });

        var plan = await PlanAsync();

        Assert.Equal("books[1] nightly-1", $"{plan} {plan.Snapshots}");
    }

    [Fact]
    public async Task RefillOfARelease_WhoseSnapshotIsGone_KeepsItsCopyAndIsGivenUpOnlyForThat()
    {
        _missingShards = [];
        _record = _record.With(new("books", "deleted", [1]) { Emptied = [1] });

        Assert.True((await SkippedIndexAsync("its snapshot deleted is gone")).KeepsCopy);
        Assert.False((await SkippedIndexAsync("no snapshot named mistyped", snapshotName: "mistyped")).IsPermanent);
    }

    [Theory]
    [InlineData(true, "films")]
    [InlineData(false, "books films")]
    public async Task Record_OfAnIndexThatIsCompleteAgainOrDeleted_IsClosedAndNothingIsReplaced(bool lacksAShard, string abandoned)
    {
        _missingShards = lacksAShard ? [1] : [];
        _record = _record.With(new("books", OldSnapshot.Snapshot, [1])).With(new("films", OldSnapshot.Snapshot, [1]) { Emptied = [1] });

        var plan = await PlanAsync();

        Assert.Equal(abandoned, string.Join(' ', plan.Abandoned.Select(repair => repair.Index)));
        Assert.Equal(lacksAShard, plan.HasRepairs);
    }

    [Theory]
    [InlineData("""{"index.blocks.write":"true"}""", false, "again")]
    [InlineData("""{"index.blocks.write":"true","index.history.uuid":"new"}""", false, "finished")]
    [InlineData("""{"index.history.uuid":"new"}""", false, "again")]
    [InlineData("""{"index.blocks.write":"true","index.history.uuid":"new"}""", true, "again")]
    public async Task Record_OfAnIndexThatLacksAShard_IsContinuedOnlyWhileTheCopyIsTheTruth(
        string settings, bool isProved, string expected)
    {
        _settings = settings;
        _target = _target with { LostShardsByIndex = new Dictionary<string, int[]> { ["books"] = [1] } };
        _record = _record.With(new("books", OldSnapshot.Snapshot, [1])
        {
            Before = new(null, null, false, false),
            Replacement = new("proved", "copy", "copy"),
            IsProved = isProved,
        });

        var plan = await PlanAsync();

        Assert.Equal(expected == "again" ? NewSnapshot.Snapshot : OldSnapshot.Snapshot, plan.Snapshots);
        Assert.Equal(expected == "again", plan.RepairsToFinish.Count == 0);
    }

    [Fact]
    public async Task Record_OfAnIndexThatIsStillBeingRestored_IsContinuedThoughItsBlockWasLifted()
    {
        _settings = """{"index.history.uuid":"new"}""";
        _record = _record.With(new("books", OldSnapshot.Snapshot, [1]) { Replacement = new("proved", "copy", "copy") });

        Assert.Single((await PlanAsync()).RepairsToFinish);
    }

    [Theory]
    [InlineData("books+films", "books", "films")]
    [InlineData("logs", ".ds-logs-2027.01.31-000001", null)]
    [InlineData("b*", "books", "bikes")]
    [InlineData("films", "", "films")]
    public void Request_ForLostAndMissingIndices_IsSplit(string indices, string repaired, string? remainingIndices)
    {
        string[] lost = ["books", ".ds-logs-2027.01.31-000001", ".ds-logs-app-2027.01.31-000001"];
        var target = _target with { LostShardsByIndex = lost.ToDictionary(name => name, _ => _missingShards) };
        SnapshotContent[] snapshots = [NewSnapshot with { Indices = ["books", "bikes", "films"] }];

        var requested = RequestedIndices.Split(RestoreRequest.Read(indices: indices), target, _record, snapshots);

        Assert.Equal(repaired, string.Join('+', requested.ToRepair));
        Assert.Equal(remainingIndices, requested.RemainingRequest is null ? null : string.Join('+', requested.RemainingRequest.Indices));
    }

    [Fact]
    public void Request_OfWhichOneIndexIsRepairedAlready_ContinuesWithTheOthers()
    {
        var lost = new Dictionary<string, int[]> { ["books"] = [1] };
        var target = RestorePlanTests.CreateTarget("books films", created: 5) with { LostShardsByIndex = lost };

        var requested = RequestedIndices.Split(RestoreRequest.Read(indices: "films+books"), target, _record, _snapshots);

        Assert.Equal(["books"], requested.ToRepair);
        Assert.Equal(["films"], requested.Intact);
        Assert.Null(requested.RemainingRequest);
    }

    [Fact]
    public void Request_WithAnOpenRecord_WaitsForWhatThatRestores()
    {
        var target = RestorePlanTests.CreateTarget("books films", created: 5);
        var openRecord = new RestoreRecord("key", NewSnapshot.Snapshot, [], null) { Indices = ["films"] };

        var requested = RequestedIndices.Split(RestoreRequest.Read(indices: "*"), target, _record, _snapshots, openRecord, true);

        Assert.Equal(["films"], requested.RemainingRequest!.Indices);
    }

    [Fact]
    public void Pattern_BesideALostIndex_MeansWhatTheNamedSnapshotHas()
    {
        var target = _target with { LostShardsByIndex = new Dictionary<string, int[]> { ["books"] = [1] } };
        SnapshotContent[] snapshots = [OldSnapshot with { Indices = ["books", "films"] }, NewSnapshot];

        var requested = RequestedIndices.Split(RestoreRequest.Read(OldSnapshot.Snapshot, "*"), target, _record, snapshots);

        Assert.Equal(["films"], requested.RemainingRequest!.Indices);
    }

    private HttpResponseMessage Respond(HttpRequestMessage request)
    {
        var path = request.RequestUri!.AbsolutePath;
        var answer = path switch
        {
            "/_cat/shards/books" => JsonSerializer.Serialize(Enumerable.Range(0, 2).Select(Primary)),
            "/_cluster/allocation/explain" => _explanation,
            "/books" => $$"""{"books":{"mappings":{{_mappings}},"settings":{{_settings}} } }""",
            _ when path.StartsWith("/_snapshot") => SnapshotResponse(path.Split('/')[^1]),
            _ => """{"nodes":{"a":{"name":"a"}}}""",
        };
        Assert.True(request.Method == HttpMethod.Get || path.EndsWith("/explain"), $"a plan sent a write to {path}");
        return StubHandler.Response(answer);
    }

    private static SnapshotContent CreateSnapshot(string name, long time) => new(name, "SUCCESS", ["books"])
    {
        StartTimeInMillis = time,
        EndTimeInMillis = time,
        IndexDetails = new() { ["books"] = new(2, 1000) },
    };

    private object Primary(int shard) =>
        new { index = "books", shard, prirep = "p", state = _missingShards.Contains(shard) ? "UNASSIGNED" : "STARTED" };

    private string SnapshotResponse(string names) => JsonSerializer.Serialize(
        new { snapshots = _snapshots.Where(each => Uri.UnescapeDataString(names).Split(',').Contains(each.Snapshot)) },
        ElasticsearchClient.Format);

    private async Task<SkippedIndex> SkippedIndexAsync(string why, string? snapshotName = null)
    {
        var plan = await PlanAsync(snapshotName);
        Assert.Empty(plan.Damaged);
        Assert.Equal(_record.Open, plan.Abandoned);

        var skipped = Assert.Single(plan.Skipped);
        Assert.Contains(why, skipped.Problem.What);
        return skipped;
    }

    private Task<RepairPlan> PlanAsync(string? snapshotName = null)
    {
        var client = new ElasticsearchClient(new(new StubHandler(Respond)), [new("http://127.0.0.1:1")], LongTimeouts.Client);
        var context = new RepairContext(client, _target, "prod", [_slot], SystemClock.Instance) { UsesRunCommand = _usesRunCommand };
        var indices = _record.Open.Select(repair => repair.Index).Prepend("books").Distinct();
        return new RepairPlanner(context, _record, new(client, "quorum", [.. _snapshots]), snapshotName).PlanAsync(indices, default);
    }
}
