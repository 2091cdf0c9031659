using System.Globalization;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Tests.Operations.Restore;

namespace Quorum.Tests.Features.Snapshots;

/// <summary>Generates random snapshot histories, and checks that a restore selects the right snapshot for each history.</summary>
public sealed class SnapshotChoiceTests
{
    private const int Seeds = 400;
    private const string Stream = "logs", Backing = ".ds-logs-2027.01.31-000001";

    private static readonly ElasticsearchVersion Version = new(8, 19, 0);
    private static readonly string[] Names = ["books", "orders", "films", Stream];

    private enum Kind
    {
        Nightly, Manual, RedNightly, CustomFull, CustomPartial, CustomPartialWithState, Empty, Drill, Undo, Failed,
    }

    [Fact]
    public void FullRestore_AfterAnyHistory_ComesFromASnapshotThatLacksNothingOfTheLastOwnOne() => Check(history =>
    {
        var lastOwnSnapshot = history.Snapshots.FindLast(each => each.IsOwnFullSnapshot && each.CompleteIndices.Count > 0);
        if (lastOwnSnapshot is null) throw new NotApplicableException();

        var chosen = history.Find(SnapshotChoice.For(history.All, RestoreRequest.Read(), Version).Parts.Single());
        Assert.True(chosen.Kind is Kind.Nightly or Kind.Manual or Kind.CustomFull or Kind.CustomPartialWithState);
        Assert.True(chosen.Content.Started >= lastOwnSnapshot.Content.Started);
        Assert.Superset(lastOwnSnapshot.CompleteIndices, chosen.CompleteIndices);
    });

    [Fact]
    public void NamedIndices_AfterAnyHistory_EachComeFromTheNewestSnapshotThatHoldsThem() => Check(history =>
    {
        var expected = Names.ToDictionary(name => name, history.NewestWith);
        if (expected.Values.All(each => each is null)) throw new NotApplicableException();

        var choice = SnapshotChoice.For(history.All, RestoreRequest.Read(indices: string.Join('+', Names)), Version);
        foreach (var name in Names)
        {
            var part = choice.Parts.SingleOrDefault(each => each.Request.Indices.Contains(name));
            Assert.Equal(expected[name], part?.Snapshot.Snapshot);
            Assert.Equal(part is null, choice.NotInAnySnapshot.Contains(name));
        }

        Assert.All(choice.Parts, part => Assert.Empty(RestoreSelection.Absent(part.Snapshot, part.Request)));
    });

    [Fact]
    public void Pattern_AfterAnyHistory_MeansAtLeastTheLastCompleteSnapshot() => Check(history =>
    {
        var lastOwnSnapshot = history.Snapshots.FindLast(each => each.IsOwnFullSnapshot && each.CompleteIndices.Count > 0);
        if (lastOwnSnapshot is null) throw new NotApplicableException();

        var choice = SnapshotChoice.For(history.All, RestoreRequest.Read(indices: "*"), Version);
        Assert.Superset(lastOwnSnapshot.CompleteIndices, choice.Parts.SelectMany(part => part.Request.Indices).ToHashSet());
    });

    [Fact]
    public void Age_AfterAnyHistory_IsThatOfASnapshotWithEverything() => Check(history =>
    {
        var newest = FullSnapshots.Newest(history.Snapshots.Select(each => each.Info), history.LiveIndices.Select(IndexOf));

        var expected = history.Snapshots.FindLast(each => each.IsOwnFullSnapshot || HasAllLiveIndices(each));
        Assert.Equal(expected?.Content.Snapshot, newest?.Snapshot);

        bool HasAllLiveIndices(TakenSnapshot each) =>
            each.Kind is Kind.CustomFull or Kind.CustomPartialWithState
            && each.CompleteIndices.Count > 0
            && each.CompleteIndices.IsSupersetOf(history.LiveIndices);
    });

    [Fact]
    public void FullRestore_WithOnlyPartsAndAnEmptyFirstSnapshot_IsRefusedWithTheNextStep()
    {
        SnapshotContent[] all = [TakeSnapshot(Kind.Manual, 1, []).Content, TakeSnapshot(Kind.CustomPartial, 2, ["orders"]).Content];

        var refused = Assert.Throws<StageException>(() => SnapshotChoice.For(all, RestoreRequest.Read(), Version));

        Assert.Contains("Snapshots of parts of the cluster hold orders", refused.Message);
        Assert.Contains("--restore-indices", refused.Remedy.ToString());
    }

    [Fact]
    public void FullRestore_FromAPartThatIsNamed_ReportsIt()
    {
        var part = TakeSnapshot(Kind.CustomPartial, 2, ["orders"]).Content;
        var choice = SnapshotChoice.For([part], RestoreRequest.Read(part.Snapshot), Version);
        Assert.Contains("may lack some of the cluster's indices", Assert.Single(choice.Lines));
    }

    [Fact]
    public void Features_BesideAnIndexOfANewerPart_ComeFirstAndFromTheirOwnSnapshot()
    {
        SnapshotContent[] all =
            [TakeSnapshot(Kind.Nightly, 1, ["orders"]).Content, TakeSnapshot(Kind.CustomPartial, 2, ["orders"]).Content];
        var request = RestoreRequest.Read(indices: "orders", features: "global-state");

        var parts = SnapshotChoice.For(all, request, Version).Parts;

        Assert.Equal(all, parts.Select(part => part.Snapshot));
        Assert.Equal(
            ["global-state", "orders"],
            parts.SelectMany(part => part.Request.Features.Concat(part.Request.Indices)));
    }

    [Theory]
    [InlineData("Manual 1 films+orders, Nightly 2 orders", "*", null, "2 orders")]
    [InlineData("Manual 1 films+orders, Nightly 2 orders", "f*", null, "1 films")]
    [InlineData("CustomPartial 1 orders, Undo 2 films+orders", "*", null, "1 orders")]
    [InlineData("Nightly 1 orders", "films", null, "1 films")]
    [InlineData("Nightly 1 orders", "orders", "global-state", "1 orders")]
    [InlineData("Nightly 1 orders, RedNightly 2 orders", null, "global-state", "1")]
    [InlineData("Manual 1", null, null, "1")]
    [InlineData("CustomFull 1 films, CustomPartial 2 orders", null, null, "1")]
    [InlineData("CustomPartial 1 orders, CustomFull 40 films", null, null, "40")]
    [InlineData("Drill 1 orders, CustomFull 2 films", null, null, "2")]
    [InlineData("CustomFull 1 films+orders, CustomFull 2 orders", null, null, "2")]
    [InlineData("CustomFull 1 films+orders, CustomPartialWithState 2 orders", null, null, "1")]
    [InlineData("Manual 1 films+orders, CustomPartialWithState 40 orders, CustomPartialWithState 80 orders", null, null, "1")]
    [InlineData("Manual 1 films+orders, Manual 40, CustomPartialWithState 80 orders", null, null, "1")]
    [InlineData("Manual 1 films+orders, Undo 40 orders, CustomPartialWithState 80 orders", null, null, "1")]
    public void Request_AfterThisHistory_ComesFromTheSnapshotOfThatHour(string history, string? indices, string? features, string expected)
    {
        var request = RestoreRequest.Read(indices: indices, features: features);

        var part = Assert.Single(SnapshotChoice.For(Snapshots(history), request, Version).Parts);

        var hour = part.Snapshot.StartTimeInMillis / 3_600_000;
        Assert.Equal(expected, string.Join(' ', part.Request.Indices.Prepend($"{hour}")));
    }

    [Theory]
    [InlineData("Nightly 1 orders, CustomPartial 2 orders",
        "more recent data for orders is in later snapshots, which were not chosen because they are incomplete")]
    [InlineData("CustomFull 1 orders", "check that this plan lists every index you need")]
    [InlineData("CustomPartial 1 orders, Nightly 2 orders, Failed 3 orders, Drill 4 orders", null)]
    public void FullRestore_FromASnapshotThatMayLackSomething_ReportsIt(string history, string? note)
    {
        var lines = SnapshotChoice.For(Snapshots(history), RestoreRequest.Read(), Version).Lines;
        Assert.EndsWith(note ?? "no note", lines.FirstOrDefault() ?? "no note");
    }

    [Fact]
    public void Snapshot_ByHandThatLacksWhatTheOneBeforeHeld_IsNotComplete()
    {
        var all = Snapshots("CustomFull 1 films+orders, CustomFull 2 orders").ConvertAll(each => each with { Metadata = null });
        Assert.False(FullSnapshots.IsFull(all[1], all));
    }

    [Fact]
    public void Age_OfAClusterWithoutData_IsNotThatOfASnapshotOfNothing() =>
        Assert.Null(FullSnapshots.Newest([TakeSnapshot(Kind.Empty, 1, []).Info], []));

    [Fact]
    public void Snapshot_NamedInFull_IsTakenThoughANewerOneBeginsWithThatName()
    {
        var named = RestorePlanTests.NightlySnapshot;
        var newer = named with { Snapshot = $"{named.Snapshot}-2", StartTimeInMillis = 1 };

        var choice = SnapshotChoice.For([named, newer], RestoreRequest.Read(named.Snapshot, "books"), Version);

        Assert.Same(named, Assert.Single(choice.Parts).Snapshot);
        Assert.Empty(choice.Lines);
    }

    [Fact]
    public void SystemIndex_NamedBesideAnother_IsLeftToItsFeature()
    {
        var choice = SnapshotChoice.For([RestorePlanTests.NightlySnapshot], RestoreRequest.Read(indices: "books+.security-7"), Version);
        Assert.Equal([".security-7"], choice.NotInAnySnapshot);
    }

    /// <param name="history">A comma-separated list. Each item has a snapshot's kind, its hour, and the indices that existed then.</param>
    private static List<SnapshotContent> Snapshots(string history) =>
    [
        .. history.Split(", ")
            .Select(each => each.Split(' ', '+'))
            .Select(words =>
                TakeSnapshot(Enum.Parse<Kind>(words[0]), int.Parse(words[1], CultureInfo.InvariantCulture), words[2..]).Content),
    ];

    private static void Check(Action<History> property)
    {
        var cases = 0;
        for (var seed = 0; seed < Seeds; seed++)
        {
            var history = RandomHistory(new Random(seed));
            var failure = Record.Exception(() => property(history));
            if (failure is NotApplicableException) continue;

            cases++;
            var description = history.Snapshots.Select(each => $"{each.Kind} [{string.Join(' ', each.CompleteIndices)}]");
            Assert.True(failure is null, $"seed {seed}: {string.Join(", ", description)}\n{failure}");
        }
        Assert.True(cases > Seeds / 2, $"the property applied to only {cases} of {Seeds} histories");
    }

    private static History RandomHistory(Random random)
    {
        var history = new History([], ["orders"]);
        for (var hour = 1; hour <= 8; hour++)
        {
            var name = Names[random.Next(Names.Length)];
            if (!history.LiveIndices.Add(name) && random.Next(3) == 0) history.LiveIndices.Remove(name);

            var kind = random.GetItems(Enum.GetValues<Kind>(), 1)[0];
            history.Snapshots.Add(TakeSnapshot(kind, hour * 5, [.. history.LiveIndices.Order(StringComparer.Ordinal)]));
        }

        return history;
    }

    private static TakenSnapshot TakeSnapshot(Kind kind, int hour, string[] live)
    {
        var stamp = string.Create(CultureInfo.InvariantCulture, $"20270131-{hour:000000}-000");
        string[] completeIndices = kind switch
        {
            Kind.CustomPartial or Kind.CustomPartialWithState or Kind.Drill => [.. live.Intersect(["orders"])],
            Kind.RedNightly => [.. live.Skip(1)],
            Kind.Empty => [],
            _ => live,
        };
        var policy = kind switch
        {
            Kind.Nightly or Kind.RedNightly or Kind.Failed => "quorum-nightly",
            Kind.CustomFull => "weekly",
            Kind.CustomPartial => "orders-hourly",
            Kind.CustomPartialWithState => "orders-daily",
            _ => null,
        };
        var name = kind switch
        {
            Kind.Manual => "quorum-manual",
            Kind.Drill => "quorum-drill",
            Kind.Undo => "quorum-before-restore",
            _ => policy ?? "by-hand",
        };
        var state = kind switch { Kind.RedNightly => "PARTIAL", Kind.Failed => "FAILED", _ => "SUCCESS" };
        var listed = kind == Kind.RedNightly ? live : completeIndices;
        var content = new SnapshotContent($"{name}-{stamp}", state, [.. listed.Select(IndexOf)], "8.19.0")
        {
            StartTimeInMillis = hour * 3_600_000L,
            IncludeGlobalState = kind is not (Kind.CustomPartial or Kind.Drill),
            DataStreams = [.. listed.Intersect([Stream])],
            Failures = [.. listed.Except(completeIndices).Select(lost => new SnapshotFailure(IndexOf(lost)))],
            Metadata = policy is null ? null : new() { ["policy"] = policy },
        };
        return new(kind, content, kind == Kind.Failed ? [] : [.. completeIndices]);
    }

    private static string IndexOf(string name) => name == Stream ? Backing : name;

    /// <param name="CompleteIndices">The indices and data streams for which the snapshot has every shard.</param>
    private sealed record TakenSnapshot(Kind Kind, SnapshotContent Content, HashSet<string> CompleteIndices)
    {
        public bool IsOwnFullSnapshot => Kind is Kind.Nightly or Kind.Manual;

        public SnapshotInfo Info => new("quorum", Content.Snapshot, Content.State, Content.Started)
        {
            Indices = Content.Indices,
            LacksGlobalState = !Content.IncludeGlobalState,
            Policy = Content.Metadata?["policy"]?.ToString(),
        };
    }

    private sealed record History(List<TakenSnapshot> Snapshots, HashSet<string> LiveIndices)
    {
        public List<SnapshotContent> All => [.. Snapshots.Select(each => each.Content)];

        public TakenSnapshot Find(RestorePart part) => Snapshots.Single(each => each.Content.Snapshot == part.Snapshot.Snapshot);

        /// <summary>
        /// Returns the newest snapshot that contains the index. Drill and undo snapshots count only if no other snapshot contains it.
        /// </summary>
        public string? NewestWith(string name)
        {
            var holders = Snapshots.FindAll(each => each.CompleteIndices.Contains(name));
            var regular = holders.FindLast(each => each.Kind is not (Kind.Drill or Kind.Undo));
            return (regular ?? holders.LastOrDefault())?.Content.Snapshot;
        }
    }

    /// <summary>Signals that the property does not apply to the generated history.</summary>
    private sealed class NotApplicableException : Exception;
}
