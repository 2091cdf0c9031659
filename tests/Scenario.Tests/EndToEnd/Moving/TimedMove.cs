using System.Diagnostics;
using Quorum.Scenarios.EndToEnd.Seeds;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Moving;

/// <summary>The last round of a move.</summary>
/// <param name="Prefix">The start of the indices' names, which is also the name of their snapshot repository.</param>
/// <param name="PauseSeconds">The seconds from the start of the last snapshot until all replicas have started.</param>
internal sealed record MoveTimes(
    string Prefix, string PreviousSnapshot, string ChangedIndex, double SnapshotSeconds, double PauseSeconds, string Observed);

/// <summary>Measures how long writes must pause during a move. <c>Bench</c> also compiles this file.</summary>
internal sealed class TimedMove(Lab lab, OldNode oldNode, PlainClient newCluster)
{
    public const string LastSnapshot = "last";

    private const int ProductCount = 1_000_000, RoundsBeforeTheLast = 3, Days = 300, LinesPerDay = 100;

    /// <summary>Moves one large index while a client writes to it.</summary>
    public async Task<MoveTimes> MoveLargeIndexAsync()
    {
        var shop = new Shop(oldNode.Client);
        await shop.FillAsync(ProductCount);
        var move = await PrepareMoveCommandAsync("shop");

        using var stop = new CancellationTokenSource();
        var writing = shop.WriteUntilAsync(stop.Token);
        try
        {
            for (var round = 1; round <= RoundsBeforeTheLast; round++) await RoundAsync("shop", $"round-{round}", move);
        }
        finally
        {
            await stop.CancelAsync();
            await writing;
        }

        var (snapshotSeconds, pauseSeconds) = await RoundAsync("shop", LastSnapshot, $"{move} --move-last");
        var documentCount = await shop.CompareAsync(newCluster);
        await newCluster.SendAsync("PUT", $"/{Shop.Alias}/_doc/new?wait_for_active_shards=all", """{"price":1}""");
        var observed = $"{documentCount} documents, each as written, {shop.WritesSinceFill} writes meanwhile";
        return new("shop", $"round-{RoundsBeforeTheLast}", Shop.Index, snapshotSeconds, pauseSeconds, observed);
    }

    /// <summary>Moves many small indices that share an alias. Only the newest index changes after the first round.</summary>
    public async Task<MoveTimes> MoveDailyIndicesAsync()
    {
        var lines = string.Concat(Enumerable.Range(0, LinesPerDay).Select(line => $"{{\"index\":{{}}}}\n{{\"line\":{line}}}\n"));
        const string definition = """{"aliases":{"days":{}},"mappings":{"properties":{"line":{"type":"long"}}}}""";
        for (var day = 1; day <= Days; day++)
        {
            await oldNode.Client.SendAsync("PUT", $"/daily-{day:000}", definition);
            await oldNode.Client.SendAsync("POST", $"/daily-{day:000}/_bulk", lines);
        }

        var move = await PrepareMoveCommandAsync("daily");
        await RoundAsync("daily", "first", move);
        await oldNode.Client.SendAsync("POST", $"/daily-{Days}/_bulk", lines);
        var (snapshotSeconds, pauseSeconds) = await RoundAsync("daily", LastSnapshot, $"{move} --move-last");

        var count = (int)(await newCluster.GetAsync("/days/_count"))["count"]!;
        Require(count == (Days + 1) * LinesPerDay, $"the alias finds {count} lines");
        return new("daily", "first", $"daily-{Days}", snapshotSeconds, pauseSeconds, $"{count} lines");
    }

    private async Task<string> PrepareMoveCommandAsync(string prefix) =>
        $"MoveIn --move-from {await oldNode.AddRepositoryAsync(prefix)} --move-indices {prefix}-* --move-old-cluster {oldNode.Address}";

    private async Task<(double SnapshotSeconds, double TotalSeconds)> RoundAsync(string repository, string snapshot, string command)
    {
        var watch = Stopwatch.StartNew();
        await oldNode.SnapshotAsync(repository, snapshot);
        var snapshotSeconds = watch.Elapsed.TotalSeconds;
        await lab.MustAsync(command);
        return (snapshotSeconds, watch.Elapsed.TotalSeconds);
    }
}
