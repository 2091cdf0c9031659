using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Repair;
using Quorum.Tests.Features.Certificates;

namespace Quorum.Tests.Operations.Restore;

/// <summary>Tests the repair of the two-shard index <c>books</c>. This class also acts as the Elasticsearch node.</summary>
public sealed class IndexRepairTests
{
    private const string RestoredCopy = "quorum-refill-books", Vector = """{"v":[0.25,-0.9411]}""";
    private const string RemovedSetting = "index.max_result_window";

    private readonly RepairStore _store = new(InMemorySsm.Make().Client, "/prod", "uuid");
    private readonly List<string> _changes = [], _warnings = [];
    private readonly List<object> _snapshots = [new { snapshot = "nightly", state = "SUCCESS" }];

    /// <summary>The documents that shard 1 has in the snapshot. Shard 0 is empty.</summary>
    private readonly Dictionary<string, string> _snapshotDocuments = new() { ["1"] = Vector, ["2"] = "{}" };

    /// <summary>The documents of shard 1 in every index other than the copy that was restored from the snapshot.</summary>
    private readonly Dictionary<string, string> _liveDocuments = [];

    /// <summary>Keywords that describe the fake cluster's state, such as <c>closed</c> or <c>blocked</c>.</summary>
    private HashSet<string> _stateFlags = [];

    /// <summary>The body of the last restore request.</summary>
    private JsonNode? _lastRestoreRequest;

    [Theory]
    [InlineData("", "closed blocked", "open, allow")]
    [InlineData("closed", "blocked", "close, allow")]
    [InlineData("closed blocked", "closed blocked", "")]
    [InlineData("", "", "")]
    [InlineData("", "made-anew closed blocked", "")]
    [InlineData("", "deleted", "")]
    public async Task Revert_OfAnIndexThatIsStillTheSame_MakesItAsOpenAndWritableAsItWas(
        string flagsBefore, string flagsNow, string changes)
    {
        await _store.SaveAsync(BegunRepair(flagsBefore), default);

        await CreateRepair(flagsNow).CleanUpAsync(keepsPartialRepair: false, default);

        Assert.Equal(changes, string.Join(", ", _changes));
        Assert.Empty(_store.Record.Open);
    }

    [Theory]
    [InlineData(false, true, "")]
    [InlineData(true, true, "delete copy, delete snapshot")]
    [InlineData(true, false, "delete copy, delete snapshot")]
    public async Task Revert_OfAReleasesRefill_KeepsWhatALaterRunNeeds(bool hasBegun, bool keepsRefill, string changes)
    {
        var refill = hasBegun ? BegunRepair("") : new("books", "nightly", [1]);
        await _store.SaveAsync(refill with { Emptied = [1] }, default);
        _snapshots.Add(new { snapshot = new RepairWorkspace(CreateContext(), "books").VerifiedSnapshot, state = "SUCCESS" });

        await CreateRepair("copy").CleanUpAsync(keepsRefill, default);

        Assert.Equal(changes, string.Join(", ", _changes));
        Assert.Equal(keepsRefill, _store.Record.Of("books") is { Emptied: [1], Before: null });
    }

    [Theory]
    [InlineData("", "lost blocked", "block, allow")]
    [InlineData("blocked", "lost blocked", "block")]
    [InlineData("blocked", "lost made-anew", "block, allow")]
    [InlineData("closed", "lost closed", "block, open, close, allow")]
    [InlineData("closed", "all-lost closed", "block, allow")]
    public async Task SecondRun_ThatIsGivenUp_LeavesTheIndexAsItWasBeforeTheFirst(string flagsBefore, string flagsNow, string changes)
    {
        await _store.SaveAsync(BegunRepair(flagsBefore), default);
        var repair = CreateRepair(flagsNow);

        await repair.PrepareAsync(Damaged(), default);
        await repair.CleanUpAsync(keepsPartialRepair: true, default);

        Assert.Equal(changes, string.Join(", ", _changes.Where(change => change != "delete snapshot")));
        Assert.Empty(_store.Record.Open);
    }

    [Theory]
    [InlineData("lost slot-away", "its data may be on a slot that is not in the cluster: b")]
    [InlineData("lost outdated", "shard copies of books have changed since the repair was planned")]
    [InlineData("volume-back", "shard copies of books have changed since the repair was planned")]
    [InlineData("lost snapshot-failed", "did not save the expected shards")]
    [InlineData("lost snapshot-short", "did not save the expected shards")]
    [InlineData("lost snapshot-unlisted", "-survivors was requested, but is not listed")]
    [InlineData("lost bulk-refused", "the current index refuses documents")]
    [InlineData("lost rounds vectors", "differed after copying")]
    [InlineData("lost rounds 9.2", "differed after copying")]
    public async Task Copy_AfterAFailure_IsNotTakenAsTheReplacement(string flags, string why)
    {
        var refused = await Assert.ThrowsAnyAsync<StageException>(() => CreateRepair(flags).PrepareAsync(Damaged(), default));

        Assert.Contains(why, refused.Message);
        Assert.Null(_store.Record.Of("books")!.Replacement);
    }

    [Theory]
    [InlineData("lost outdated")]
    [InlineData("lost rounds vectors 9.2")]
    public async Task Copy_BesideWhatWasExpected_IsTakenAsTheReplacement(string flags)
    {
        await CreateRepair(flags).PrepareAsync(Damaged() with { StaleCopyNodes = ["a"] }, default);

        Assert.NotNull(_store.Record.Of("books")!.Replacement);
    }

    [Fact]
    public async Task Refill_OnABusyNode_IsNotCalledImpossible() =>
        await Assert.ThrowsAsync<ElasticsearchException>(() => CreateRepair("lost bulk-busy").PrepareAsync(Damaged(), default));

    [Fact]
    public async Task Refill_OfAShardThatClientsHaveWrittenTo_KeepsTheirDocuments()
    {
        const string newer = """{"by":"a client"}""";
        _liveDocuments["1"] = newer;

        await CreateRepair("").PrepareAsync(Damaged() with { MissingShards = [], EmptiedShards = [1] }, default);

        Assert.Equal([newer, "{}"], _liveDocuments.Values);
    }

    [Fact]
    public async Task Snapshot_WithAChecksum_ServesOnlyWhileItsDocumentsHaveIt()
    {
        var repair = CreateRepair("all-lost");
        var recorded = SnapshotChecksums.Text(await CreateContext().Client.DigestAsync(RestoredCopy));
        var notes = new JsonObject { [ElasticsearchClient.NotesKey] = new JsonObject { ["books"] = recorded } };
        var index = Damaged() with { Snapshot = RestorePlanTests.NightlySnapshot with { Metadata = notes } };
        await repair.PrepareAsync(index, default);

        _snapshotDocuments["2"] = Vector;
        var refused = await Assert.ThrowsAsync<StageException>(() => repair.PrepareAsync(index, default));

        Assert.Contains("does not match the checksum", refused.Message);
    }

    [Theory]
    [InlineData("blocked copy", "allow, delete copy", null)]
    [InlineData("blocked copy closed", "close, replace, allow, delete copy", null)]
    [InlineData("blocked copy lost", "close, replace, allow, delete copy", null)]
    [InlineData("blocked closed", "close, replace, allow", "may get old settings from snapshot proved")]
    [InlineData("blocked", "allow", "is gone or has lost shards")]
    [InlineData("blocked copy copy-lost", "allow, delete copy", "is gone or has lost shards")]
    [InlineData("copy closed", "open, delete copy", "its write block was lifted")]
    [InlineData("copy proved", "delete copy", null)]
    [InlineData("blocked copy closed proved", "open, allow, delete copy", null)]
    public async Task Index_ThatAnEarlierRunReplaced_IsRestoredAgainOnlyIfNobodyCouldWrite(string flags, string changes, string? warning)
    {
        foreach (var (id, source) in _snapshotDocuments) _liveDocuments[id] = source;

        await ContinueAsync(flags);

        Assert.Equal(changes, string.Join(", ", _changes));
        Assert.Contains(warning ?? "no warning", _warnings.FirstOrDefault() ?? "no warning");
        Assert.Empty(_store.Record.Open);
    }

    [Fact]
    public async Task Index_ThatDiffersFromItsProvedCopy_KeepsTheCopyAndRefusesWrites()
    {
        _liveDocuments["1"] = _liveDocuments["2"] = Vector;

        var refused = await Assert.ThrowsAsync<StageException>(() => ContinueAsync("blocked copy"));

        Assert.Contains("differs from the temporary copy", refused.Message);
        Assert.Empty(_changes);
    }

    [Fact]
    public async Task Setting_ThatWasRemovedSinceTheSnapshot_DoesNotComeBack()
    {
        _snapshotDocuments.Clear();

        await ContinueAsync("blocked copy closed");

        Assert.Contains(RemovedSetting, _lastRestoreRequest!["ignore_index_settings"]!.AsArray().GetValues<string>());
    }

    private async Task<HttpResponseMessage> RespondAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var path = request.RequestUri!.AbsolutePath.Split('/')[1..];
        if (path is ["books", ..] && HasFlag("deleted")) return new(HttpStatusCode.NotFound);

        var body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken);
        if (path is [.., "_restore"]) _lastRestoreRequest = JsonNode.Parse(body);

        var isOfShard0 = request.RequestUri.Query.EndsWith("%3A0", StringComparison.Ordinal);
        var documents = isOfShard0 ? [] : path[0] == RestoredCopy ? _snapshotDocuments : _liveDocuments;
        var answer = (request.Method.Method, path) switch
        {
            ("GET", ["_resolve", ..]) => new { indices = Names().Select(name => new { name }) },
            ("GET", ["_cat", "shards", var index]) when !request.RequestUri!.Query.Contains("refresh") =>
                Names().Intersect([index]).SelectMany(name => new[] { Primary(name, 0), Primary(name, 1) }),
            ("GET", ["_cat", ..]) => Array.Empty<object>(),
            ("GET", ["_snapshot", _, var names]) => new { snapshots = _snapshots.Where(each => IsAmong(each, names)) },
            ("GET", [not ['_', ..] and var index]) => new Dictionary<string, object> { [index] = Definition(index) },
            (_, [.., "explain"]) => Explanation(),
            (_, [_, "_count"]) => new { count = documents.Count },
            (_, [_, "_search"]) when body.Contains("\"_source\":false") => new { hits = new { hits = documents.Select(Version) } },
            (_, [_, "_search"]) => new { hits = new { hits = documents.Select(Hit) } },
            (_, [_, "_bulk"]) => StoreBulk(body.Split('\n', StringSplitOptions.RemoveEmptyEntries)),
            ("PUT", ["_snapshot", _, var name]) => TakeSnapshot(name),
            ("POST", ["_snapshot", _, "proved", _]) => RecordChange("replace", flagsToClear: ["closed", "lost"]),
            ("POST", ["books", "_close"]) => RecordChange("close", flagToSet: "closed"),
            ("POST", ["books", "_open"]) => RecordChange("open", flagsToClear: "closed"),
            ("PUT", ["books", _]) => body.Contains("true")
                ? RecordChange("block", flagToSet: "blocked")
                : RecordChange("allow", flagsToClear: "blocked"),
            ("DELETE", _) => RecordChange(path[0] == "_snapshot" ? "delete snapshot" : "delete copy"),
            _ => new { nodes = new { a = new { name = "a" } } },
        };
        return new() { Content = new StringContent(JsonSerializer.Serialize(answer)) };
    }

    private static UnfinishedRepair BegunRepair(string flagsBefore) =>
        new("books", "nightly", [1]) { Before = new("first", null, flagsBefore.Contains("closed"), flagsBefore.Contains("blocked")) };

    private static bool IsAmong(object snapshot, string names) =>
        Uri.UnescapeDataString(names).Split(',').Contains($"{JsonSerializer.SerializeToNode(snapshot)!["snapshot"]}");

    /// <summary>Derives a document's version from its content, so that a changed document has a different version.</summary>
    private static object Version(KeyValuePair<string, string> document) =>
        new { _id = document.Key, _version = document.Value.Sum(letter => letter) };

    private static object Hit(KeyValuePair<string, string> document) =>
        new { _id = document.Key, _source = JsonNode.Parse(document.Value) };

    private bool HasFlag(string flag) => _stateFlags.Contains(flag);

    private IEnumerable<string> Names()
    {
        if (!HasFlag("deleted")) yield return "books";
        if (HasFlag("copy")) yield return RestoredCopy;
    }

    private object Primary(string index, int shard)
    {
        var isLost = HasFlag("all-lost") || (shard == 1 && HasFlag(index == RestoredCopy ? "copy-lost" : "lost"));
        return new { index, shard, prirep = "p", state = isLost ? "UNASSIGNED" : "STARTED" };
    }

    private object Definition(string index) => new
    {
        mappings = new { properties = new { v = new { type = HasFlag("vectors") ? "dense_vector" : "float" } } },
        settings = new Dictionary<string, object>
        {
            [index == RestoredCopy ? RemovedSetting : "index.priority"] = "9",
            ["index.uuid"] = HasFlag("made-anew") ? "second" : "first",
            ["index.verified_before_close"] = HasFlag("closed"),
            ["index.blocks.write"] = HasFlag("blocked"),
        },
    };

    private object Explanation() => new
    {
        can_allocate = "no_valid_shard_copy",
        node_allocation_decisions = new[] { new { node_name = "a", store = new { allocation_id = HasFlag("outdated") ? "x" : null } } },
    };

    private object StoreBulk(string[] lines)
    {
        foreach (var pair in lines.Chunk(2))
            _liveDocuments[$"{JsonNode.Parse(pair[0])!["index"]!["_id"]}"] =
                HasFlag("rounds") ? pair[1].Replace("9411", "94110006") : pair[1];

        var status = HasFlag("bulk-refused") ? 400 : HasFlag("bulk-busy") ? 429 : 201;
        return new { items = new[] { new { index = new { status } } } };
    }

    private object TakeSnapshot(string snapshot)
    {
        var lacksAShard = HasFlag("snapshot-short") || (HasFlag("lost") && snapshot.EndsWith("survivors", StringComparison.Ordinal));
        var state = HasFlag("snapshot-failed") ? "FAILED" : lacksAShard ? "PARTIAL" : "SUCCESS";
        if (!HasFlag("snapshot-unlisted"))
            _snapshots.Add(new { snapshot, state, shards = new { total = 2, failed = lacksAShard ? 1 : 0 } });
        return new();
    }

    private object RecordChange(string description, string flagToSet = "", params string[] flagsToClear)
    {
        _changes.Add(description);
        _stateFlags.Add(flagToSet);
        _stateFlags.ExceptWith(flagsToClear);
        return new();
    }

    private DamagedIndex Damaged() => new("books", 2, HasFlag("all-lost") ? [0, 1] : [1], RestorePlanTests.NightlySnapshot);

    private RepairContext CreateContext()
    {
        var client = new ElasticsearchClient(new(new StubHandler(RespondAsync)), [new("http://127.0.0.1:1")], LongTimeouts.Client);
        var observed = RestorePlanTests.CreateTarget("books", HasFlag("9.2") ? "9.2.0" : "8.17.2");
        return new(client, observed, "prod", HasFlag("slot-away") ? ["a", "b"] : ["a"], new ManualClock { DelayFactor = 100 });
    }

    private IndexRepair CreateRepair(string flags)
    {
        _stateFlags = [.. flags.Split(' ')];
        return new(CreateContext(), _store, "books", _warnings.Add);
    }

    private async Task ContinueAsync(string flags)
    {
        var repair = CreateRepair(flags);
        await _store.SaveAsync(
            BegunRepair("") with { Replacement = new("proved", RestoredCopy, RestoredCopy), IsProved = HasFlag("proved") },
            default);
        await repair.ResumeAsync(default);
        await repair.FinishAsync(default);
    }
}
