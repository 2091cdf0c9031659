using Quorum.Scenarios.Features.Snapshots;
using Quorum.Scenarios.Operations.Moving;
using Quorum.Scenarios.Operations.Restore.Lifecycles;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Busy;

/// <summary>
/// Moves, restores and checksums do not send their requests for each index one after the other. Through RunCommand, a round trip takes
/// seconds.
/// </summary>
public sealed class RoundTripTests : LifecycleScenario
{
    private const int MaxConcurrentRequests = 8;
    private const string WritesMayBegin = "Writes may begin";
    private const string Small = """ "number_of_shards": 1, "number_of_replicas": 0 """;

    private int _snapshotCount;

    internal override Shape Shape => WithIlmSkipSupport;

    /// <summary>The cases with 300 indices take several seconds each.</summary>
    private static IEnumerable<TheoryDataRow<int, int>> Sizes(params (int Indices, int MaxRoundTrips)[] cases) => cases.Select(each =>
        new TheoryDataRow<int, int>(each.Indices, each.MaxRoundTrips).WithTrait(Tier.Name, each.Indices > 30 ? Tier.Ci : Tier.EveryCommit));

    public static IEnumerable<TheoryDataRow<int, int>> RolledOverSizes => Sizes((30, 60), (300, 80));

    public static IEnumerable<TheoryDataRow<int, int>> ChangedSizes => Sizes((30, 60), (100, 80), (300, 130));

    public static IEnumerable<TheoryDataRow<int, int>> BackingSizes => Sizes((30, 60), (100, 120), (300, 220));

    public static IEnumerable<TheoryDataRow<int, int>> ChecksumSizes => Sizes((30, 45), (100, 80), (300, 80));

    [Theory]
    [MemberData(nameof(RolledOverSizes))]
    public async Task Move_OfRolledOverIndices_AllowsWritesAfterFewRoundTrips(int count, int maxUntilWrites)
    {
        const int maxForFirstRound = 100;
        await using var old = await OldLab.StartNextToAsync(Lab);
        const string policy = """ "hot":{"actions":{"rollover":{"max_docs":1000}}} """;
        foreach (var cluster in new[] { Lab, old.Lab }) await new Ilm(cluster).PutPolicyAsync("logs", policy);
        await old.Client.SendAsync("PUT", "/_index_template/logs", $$"""
            { "index_patterns": "logs-*",
              "template": { "settings": { {{Small}}, "lifecycle.name": "logs", "lifecycle.rollover_alias": "logs" } } }
            """);
        await old.Client.SendAsync("PUT", "/logs-000001", """{"aliases":{"logs":{"is_write_index":true}}}""");
        await RollOverAsync(old.Lab, "logs", count);

        var firstRound = await MoveAsync(old, "");
        await old.Client.SendAsync("PUT", "/logs/_doc/late", "{}");
        var lastRound = await MoveAsync(old, "--move-last");

        RequireAtMost(maxForFirstRound, firstRound.Trips.Count, firstRound.Trips);
        RequireAtMost(maxUntilWrites, lastRound.UntilWrites, lastRound.Trips);
        RequireAtMost(maxUntilWrites + (count / MaxConcurrentRequests), lastRound.Trips.Count, lastRound.Trips);
        Assert.Equal("logs", await Ilm.PolicyOfAsync("logs-000001"));
        Assert.DoesNotContain("quorum_", await Lab.SendAsync("GET", "/logs/_settings"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task LastRound_OfOneChangedIndex_ReadsAllSettingsOnlyBeforeAndAfterTheRestore()
    {
        const int maxUntilWrites = 23;
        await using var old = await OldLab.StartNextToAsync(Lab);
        foreach (var day in (int[])[1, 2, 3]) await old.Client.SendAsync("PUT", $"/daily-{day}", """{"aliases":{"days":{}}}""");
        await MoveAsync(old, "");
        await old.Client.SendAsync("PUT", "/daily-3/_doc/late", "{}");

        var (trips, untilWrites) = await MoveAsync(old, "--move-last");

        RequireAtMost(maxUntilWrites, untilWrites, trips);
        Assert.Equal(2, trips.CallsOfFirst(untilWrites).Count(call => call.Contains("/*,-.*/_settings", StringComparison.Ordinal)));
    }

    [Theory]
    [MemberData(nameof(ChangedSizes))]
    public async Task LastRound_OfChangedIndicesWithFilteredAliases_NeedsFewRoundTrips(int count, int maxRoundTrips)
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        var tenants = Enumerable.Range(1, count).Select(number => $"tenant-{number}").ToList();
        foreach (var tenant in tenants)
        {
            await old.Client.SendAsync("PUT", $"/{tenant}", $$"""
                { "settings": { {{Small}} }, "aliases": { "own-{{tenant}}": { "filter": { "term": { "owner": "{{tenant}}" } } } } }
                """);
        }

        await MoveAsync(old, "");
        foreach (var tenant in tenants) await old.Client.SendAsync("PUT", $"/{tenant}/_doc/1", "{}");
        var lastRound = await MoveAsync(old, "--move-last");

        RequireAtMost(maxRoundTrips, lastRound.Trips.Count, lastRound.Trips);
        Assert.Equal(count, await Lab.CountAsync("tenant-*"));
        Assert.Contains(tenants[^1], await Lab.SendAsync("GET", $"/own-{tenants[^1]}"));
    }

    [Theory]
    [MemberData(nameof(BackingSizes))]
    public async Task Restore_OfManyBackingIndices_NeedsFewRoundTrips(int count, int maxRoundTrips)
    {
        await new ManagedSeries(Lab, "events", isStream: true) { Shards = 1 }.CreateAsync();
        await RollOverAsync(Lab, "events", count);
        await Ilm.UntilGreenAsync();
        await Lab.MustAsync("Snapshot");
        var documents = await Lab.CountAsync("events");
        await Ilm.DeleteAllDataAsync();

        var trips = Lab.Conditions.RoundTrips = new();
        var restore = await Lab.MustAsync("RestoreData --restore-indices events");

        RequireAtMost(maxRoundTrips, trips.Count, trips);
        Assert.Contains($"{documents} documents; {count} indices counted", restore.Output);
    }

    [Theory]
    [MemberData(nameof(ChecksumSizes))]
    public async Task Snapshot_WithChecksumsOfManyIndices_NeedsFewRoundTrips(int count, int maxRoundTrips)
    {
        const string template = $$"""{ "index_patterns": "day-*", "template": { "settings": { {{Small}} } } }""";
        await Lab.SendAsync("PUT", "/_index_template/days", template);
        for (var day = 1; day <= count; day++) await Lab.SendAsync("PUT", $"/day-{day:000}/_doc/1?refresh=true", "{}");

        var trips = Lab.Conditions.RoundTrips = new();
        var snapshot = await Lab.MustAsync("Snapshot --snapshot-checksums");

        RequireAtMost(maxRoundTrips, trips.Count, trips);
        Assert.Contains($"25 of {count} user indices", snapshot.Output);
    }

    private static void RequireAtMost(int limit, int counted, RoundTrips trips)
    {
        TestContext.Current.TestOutputHelper!.WriteLine($"{counted} round trips; the limit is {limit}");
        Assert.True(counted > 0 && counted <= limit, $"{counted} round trips instead of at most {limit}:\n{trips}");
        Assert.True(trips.MostAtOnce <= MaxConcurrentRequests, $"{trips.MostAtOnce} requests at once:\n{trips}");
    }

    /// <summary>Rolls over until the series has this many indices. Each has its own rollover time, and so its own age.</summary>
    private static async Task RollOverAsync(Lab cluster, string series, int count)
    {
        for (var index = 1; index < count; index++)
        {
            await cluster.Clock.Delay(TimeSpan.FromSeconds(1), cluster.Cancellation);
            await new Ilm(cluster).WriteAsync(series, 1);
            await cluster.SendAsync("POST", $"/{series}/_rollover");
        }
    }

    /// <returns>The round's requests to both clusters, and the number of round trips until it said that writes may begin.</returns>
    private async Task<(RoundTrips Trips, int UntilWrites)> MoveAsync(OldLab old, string options)
    {
        var move = $"MoveIn --move-from {await old.AddRepositoryAsync("backups")} --move-old-cluster {old.Address} {options}";
        await old.Client.UntilGreenAsync();
        await old.SnapshotAsync("backups", $"round-{++_snapshotCount}");

        var trips = Lab.Conditions.RoundTrips = new();
        var untilWrites = 0;
        var run = await Lab.RunAsync(PrintedAdvice.SplitArguments(move), old.CredentialHooks with { OnOutput = NoteTheEndOfThePause });
        Lab.Conditions.RoundTrips = null;

        Assert.True(run.Succeeded, run.Output);
        return (trips, untilWrites);

        void NoteTheEndOfThePause(string printed)
        {
            if (printed.Contains(WritesMayBegin, StringComparison.Ordinal)) untilWrites = trips.Count;
        }
    }
}
