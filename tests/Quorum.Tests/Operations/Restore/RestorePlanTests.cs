using CsCheck;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Tests.Operations.Restore;

public sealed class RestorePlanTests
{
    private const long GiB = 1L << 30, SnapshotEnd = 1000;
    private const string Logs = ".ds-logs-2027.01.31-000002", Shrunk = "shrink-x1y2-.ds-logs-2027.01.01-000001";

    internal static readonly SnapshotContent NightlySnapshot = new(
        "nightly",
        "SUCCESS",
        ["books", Logs, Shrunk, ".security-7", ".kibana_1", ".alerts", ".ds-ilm-history-7-2027.01.01-000001", "quorum-proof-1"],
        "8.16.0-8.16.6")
    {
        EndTimeInMillis = SnapshotEnd,
        IncludeGlobalState = true,
        DataStreams = ["logs", "ilm-history-7"],
        FeatureStates = [new("security", [".security-7"]), new("kibana", [".kibana_1"])],
        IndexDetails = new() { ["books"] = new(1, 4 * GiB) },
    };

    [Theory]
    [InlineData(null, null, $".alerts {Logs} books {Shrunk}", ".alerts logs books")]
    [InlineData("*", null, $"{Logs} books {Shrunk}", "logs books")]
    [InlineData("lo*", "x-", $".ds-x-logs-2027.01.31-000002 x-{Shrunk}", "logs")]
    [InlineData(Logs, "x-", $"x-{Logs}", Logs)]
    [InlineData(null, "x-", $".ds-x-logs-2027.01.31-000002 x-books x-{Shrunk}", "logs books")]
    [InlineData("quorum-proof-1", null, "quorum-proof-1", "quorum-proof-1")]
    public void Plan_OfARequest_NamesWhatElasticsearchWillCreate(
        string? indices, string? prefix, string restoredNames, string requestedNames)
    {
        var plan = new RestorePlan(RestoreRequest.Read(indices: indices, prefix: prefix), NightlySnapshot, CreateTarget());
        Assert.Equal(
            (restoredNames, requestedNames),
            (string.Join(' ', plan.Indices.Select(index => index.As)), string.Join(' ', plan.Order.Names)));
    }

    [Fact]
    public void FullRestore_IntoANewOne_SkipsSecurityAndItsOwnHiddenIndicesAndReportsIt()
    {
        var plan = new RestorePlan(RestoreRequest.Read(), NightlySnapshot, CreateTarget(existingIndices: ".alerts ilm-history-7"));
        Assert.Equal(["kibana", "global-state"], plan.Features);
        Assert.Contains("  skip    security (restored only by --restore-features security), ilm-history-7, .alerts", plan.Lines());
    }

    [Fact]
    public void FullRestore_WithAHiddenDataStream_LeavesThatOut()
    {
        var snapshot = NightlySnapshot with { Indices = ["books", ".ds-.events-2027.01.31-000001"], DataStreams = [".events"] };
        Assert.Equal(["books"], new RestorePlan(RestoreRequest.Read(), snapshot, CreateTarget()).Order.Names);
    }

    [Fact]
    public void FullRestore_Resumed_ContinuesBesideWhatItHasRestoredAndStillProvesThat()
    {
        var plan = new RestorePlan(RestoreRequest.Read(), NightlySnapshot, CreateTarget(".alerts books"), resumes: true);
        Assert.Equal(["logs"], plan.Order.Names);
        Assert.Contains(plan.Indices, index => index.Name == ".alerts");
    }

    [Theory]
    [InlineData("logs", "logs", "8.17.2", "data", 9, "these names already exist: logs")]
    [InlineData(".alerts", ".alerts", "8.17.2", "data", 9, "these names already exist: .alerts")]
    [InlineData(null, "books", "8.17.2", "data", 9, "these names already exist: books")]
    [InlineData(null, "films", "8.17.2", "data", 9, "needs an empty cluster, but this cluster has films")]
    [InlineData(".security-7", "", "8.17.2", "data", 9, "no regular index or data stream .security-7; it has: logs, books")]
    [InlineData("books", "", "8.15.0", "data", 9, "this cluster has nodes of version 8.15.0")]
    [InlineData("books", "", "10.0.0", "data", 9, "this cluster has nodes of version 10.0.0")]
    [InlineData("logs", "", "8.17.2", "data_content", 9, "no node has the role data_hot")]
    [InlineData("books", "", "8.17.2", "data", 2, "needs 8 GiB with replicas, but the data nodes have only 6 GiB")]
    [InlineData("books", "", "8.17.2", "data", 3, "a shard needs 4 GiB")]
    public void Plan_ThatCannotWork_IsRefused(
        string? indices, string existingIndices, string version, string role, int freeGiB, string why) =>
        Assert.Contains(
            why, Refusal(RestoreRequest.Read(indices: indices), NightlySnapshot, CreateTarget(existingIndices, version, role, freeGiB)));

    [Fact]
    public void Plan_WithSeveralObstacles_ReportsAll()
    {
        var partial = NightlySnapshot with { State = "PARTIAL", Failures = [new("books")] };
        var message = Refusal(RestoreRequest.Read(indices: "books", features: "fleet"), partial, CreateTarget("books"));
        Assert.All(["lacks shards of books", "no feature state fleet", "these names already exist"], phrase =>
            Assert.Contains(phrase, message));
    }

    [Fact]
    public void Resumed_IndexThatAClientCreatedMeanwhile_IsNotTakenForTheRestoredOne()
    {
        var request = RestoreRequest.Read(indices: "books");
        Assert.Empty(new RestorePlan(request, NightlySnapshot, CreateTarget("books", created: SnapshotEnd - 1), resumes: true).Pending);
        Assert.Throws<StageException>(() =>
            new RestorePlan(request, NightlySnapshot, CreateTarget("books", created: SnapshotEnd + 1), resumes: true));
    }

    [Fact]
    public void Resumed_IndexThatHasLostAShardOrAnAliasOfItsName_IsNotTakenForTheRestoredOne()
    {
        var request = RestoreRequest.Read(indices: "books");
        var damaged = CreateTarget("books") with { LostShardsByIndex = new Dictionary<string, int[]> { ["books"] = [1] } };
        var alias = CreateTarget("books") with { Indices = CreateTarget().Indices };
        Assert.Throws<StageException>(() => new RestorePlan(request, NightlySnapshot, damaged, resumes: true));
        Assert.Throws<StageException>(() => new RestorePlan(request, NightlySnapshot, alias, resumes: true));
    }

    [Fact]
    public void Snapshot_ThatIsNamedAndHasFailed_IsRefusedAndNoOtherIsUsed()
    {
        var request = RestoreRequest.Read("nightly", "books");
        var chosen = RestoreSelection.Choose(
            [NightlySnapshot with { State = "FAILED" }, NightlySnapshot with { Snapshot = "nightly-2" }], request, default);
        Assert.Contains("the snapshot's state is FAILED", Refusal(request, chosen, CreateTarget()));
    }

    [Fact]
    public void Snapshot_WhoseVersionIsUnknown_IsNotCalledTooOld() =>
        Assert.NotEmpty(new RestorePlan(RestoreRequest.Read(), NightlySnapshot with { Version = "" }, CreateTarget()).Pending);

    [Fact]
    public void Snapshot_TooNewForTheCluster_IsNotPassedOverUnasked()
    {
        var newest = NightlySnapshot with { Snapshot = "newest", StartTimeInMillis = 1, Version = "9.0.0" };
        Assert.Same(newest, RestoreSelection.Choose([NightlySnapshot, newest], RestoreRequest.Read(), new(8, 17, 2)));
    }

    [Theory]
    [InlineData(null, "before-8.17.20-1")]
    [InlineData("before-*-2", "before-8.17.2-2")]
    [InlineData("before-8.17.2", "before-8.17.2-1")]
    [InlineData("before-8.17.2-2", "before-8.17.2-2")]
    public void Snapshot_ByItsBeginning_IsTheNewestThatTheClusterCanRead(string? requested, string chosen)
    {
        SnapshotContent[] all =
        [
            NightlySnapshot with { Snapshot = "before-8.17.2-1", StartTimeInMillis = 1 },
            NightlySnapshot with { Snapshot = "before-8.17.2-2", StartTimeInMillis = 2, Version = "8.17.2" },
            NightlySnapshot with { Snapshot = "before-8.17.20-1", StartTimeInMillis = 3 },
            NightlySnapshot with { Snapshot = "quorum-drill-1", StartTimeInMillis = 4 },
            NightlySnapshot with { Snapshot = "failed", StartTimeInMillis = 5, State = "PARTIAL" },
        ];
        Assert.Equal(chosen, RestoreSelection.Choose(all, RestoreRequest.Read(requested), new(8, 16, 6)).Snapshot);
    }

    [Theory]
    [InlineData("require.box=warm include._tier_preference=data_hot", "")]
    [InlineData("require.box=cold exclude._name=a", "require.box")]
    [InlineData("include.box=cold include._name=a", "")]
    [InlineData("exclude._name=*", "exclude._name")]
    [InlineData("require._name=a exclude._id=a", "require._name exclude._id")]
    public void Filters_ThatLeaveNoNode_AreNamedInThePlan(string filters, string unsatisfiable)
    {
        const string prefix = "index.routing.allocation.";
        var settings = filters.Split(' ').Select(filter => filter.Split('='))
            .ToDictionary(filter => prefix + filter[0], filter => filter[1]);
        var target = CreateTarget() with { Indices = new Dictionary<string, IndexSettings> { ["books"] = new("books", settings) } };
        var plan = new RestorePlan(RestoreRequest.Read(indices: "books", prefix: "x-"), NightlySnapshot, target);
        Assert.Equal(unsatisfiable, string.Join(' ', plan.UnsatisfiableFilters(plan.Indices)).Replace(prefix, ""));
        Assert.Equal(unsatisfiable != "", plan.Lines().Any(line => line.Contains("without the allocation filters that no node matches: ")));
    }

    [Theory]
    [InlineData("books", "nightly")]
    [InlineData("logs", "partial")]
    public void Snapshot_Partial_IsChosenForWhatItHoldsCompletely(string index, string chosen)
    {
        var partial = NightlySnapshot with { Snapshot = "partial", State = "PARTIAL", StartTimeInMillis = 1, Failures = [new("books")] };
        Assert.Equal(
            chosen, RestoreSelection.Choose([NightlySnapshot, partial], RestoreRequest.Read(indices: index), new(8, 17, 2)).Snapshot);
    }

    [Fact]
    public void Request_WithBadValues_ReportsAll() =>
        Assert.Equal(6, Assert.Throws<InputException>(() => RestoreRequest.Read("_all", "", "a b", "$1", "../")).Problems.Count);

    [Fact]
    public void Request_OfAnyText_IsRefusedOrTouchesNothingThatExists()
    {
        var text = Gen.String[Gen.Char["*+.-$\\blogs"], 0, 4];
        Gen.Select(text, text.Null()).Seeded().Sample(
            (indices, prefix) => Record.Exception(() => Assert.DoesNotContain(
                new RestorePlan(RestoreRequest.Read(indices: indices, prefix: prefix), NightlySnapshot, CreateTarget("books")).Indices,
                index => index.As is "books" or ".security-7")) is null or StageException,
            iter: 500, threads: 1);
    }

    private static string Refusal(RestoreRequest request, SnapshotContent snapshot, RestoreSite target) =>
        Assert.Throws<StageException>(() => new RestorePlan(request, snapshot, target)).Message;

    internal static RestoreSite CreateTarget(
        string existingIndices = "", string version = "8.17.2", string role = "data", int freeGiB = 9, long created = 0)
    {
        string[] nodes = ["a", "b", "c"], names = existingIndices.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var settings = new Dictionary<string, string>
        {
            ["index.creation_date"] = $"{created}",
            ["index.number_of_shards"] = "2",
            ["node.attr.box"] = "warm",
        };
        return new(
            [.. nodes.Select(name => new NodeInfo { Id = name, Name = name, Version = version, Roles = [role], Settings = settings })],
            names.ToDictionary(name => name, name => new IndexSettings(name, settings)),
            names.ToHashSet(),
            nodes.ToDictionary(name => name, _ => freeGiB * GiB));
    }
}
