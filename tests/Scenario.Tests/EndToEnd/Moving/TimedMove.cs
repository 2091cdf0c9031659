using System.Diagnostics;
using Quorum.Scenarios.EndToEnd.Seeds;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Moving;

/// <summary>The last round of a move.</summary>
/// <param name="Prefix">The start of the indices' names, which is also the name of their snapshot repository.</param>
/// <param name="PauseSeconds">The seconds from the start of the last snapshot until the command says that writes may begin.</param>
internal sealed record MoveTimes(
    string Prefix, string PreviousSnapshot, string LastSnapshot, string ChangedIndex, double SnapshotSeconds, double PauseSeconds);

/// <summary>
/// Measures how long writes must pause during a move. A move can be repeated after its indices were deleted from the new cluster.
/// <c>Bench</c> also compiles this file.
/// </summary>
internal sealed class TimedMove(Lab lab, OldNode oldNode, PlainClient newCluster)
{
    private const int ProductCount = 1_000_000, RoundsBeforeTheLast = 3, Days = 300, LinesPerDay = 100;

    private static readonly string DailyLines =
        string.Concat(Enumerable.Range(0, LinesPerDay).Select(line => $"{{\"index\":{{}}}}\n{{\"line\":{line}}}\n"));

    private readonly Shop _shop = new(oldNode.Client);
    private int _snapshotCount;

    /// <summary>Is called just before the last snapshot of a move begins.</summary>
    public Action? OnPause { get; init; }

    public Task FillLargeIndexAsync() => _shop.FillAsync(ProductCount);

    /// <summary>Moves one large index while a client writes to it.</summary>
    public async Task<MoveTimes> MoveLargeIndexAsync()
    {
        var move = await PrepareMoveCommandAsync("shop");
        var previousSnapshot = "";
        using var stop = new CancellationTokenSource();
        var writing = _shop.WriteUntilAsync(stop.Token);
        try
        {
            for (var round = 1; round <= RoundsBeforeTheLast; round++) previousSnapshot = await RoundAsync("shop", move);
        }
        finally
        {
            await stop.CancelAsync();
            await writing;
        }

        return await LastRoundAsync("shop", move, previousSnapshot, Shop.Index);
    }

    /// <summary>Compares each moved document with what was written, and writes one more.</summary>
    public async Task<string> CheckLargeIndexAsync()
    {
        var documentCount = await _shop.CompareAsync(newCluster);
        await newCluster.SendAsync("PUT", $"/{Shop.Alias}/_doc/new?wait_for_active_shards=all", """{"price":1}""");
        return $"{documentCount} documents, each as written, {_shop.WritesSinceFill} writes meanwhile";
    }

    public async Task FillDailyIndicesAsync()
    {
        const string definition = """{"aliases":{"days":{}},"mappings":{"properties":{"line":{"type":"long"}}}}""";
        for (var day = 1; day <= Days; day++)
        {
            await oldNode.Client.SendAsync("PUT", $"/daily-{day:000}", definition);
            await oldNode.Client.SendAsync("POST", $"/daily-{day:000}/_bulk", DailyLines);
        }
    }

    /// <summary>Moves many small indices that share an alias. Only the newest index changes after the first round.</summary>
    public async Task<MoveTimes> MoveDailyIndicesAsync()
    {
        var move = await PrepareMoveCommandAsync("daily");
        var previousSnapshot = await RoundAsync("daily", move);
        await oldNode.Client.SendAsync("POST", $"/daily-{Days}/_bulk?refresh", DailyLines);
        var times = await LastRoundAsync("daily", move, previousSnapshot, $"daily-{Days}");

        await oldNode.Client.SendAsync("POST", "/days/_refresh");
        var expected = (int)(await oldNode.Client.GetAsync("/days/_count"))["count"]!;
        var count = (int)(await newCluster.GetAsync("/days/_count"))["count"]!;
        Require(count == expected, $"the alias finds {count} of {expected} lines");
        return times;
    }

    private async Task<string> PrepareMoveCommandAsync(string prefix) =>
        $"MoveIn --move-from {await oldNode.AddRepositoryAsync(prefix)} --move-indices {prefix}-* --move-old-cluster {oldNode.Address}";

    /// <returns>The name of the round's snapshot.</returns>
    private async Task<string> RoundAsync(string repository, string command)
    {
        var snapshot = await SnapshotAsync(repository);
        await lab.MustAsync(command);
        return snapshot;
    }

    private async Task<MoveTimes> LastRoundAsync(string repository, string command, string previousSnapshot, string changedIndex)
    {
        OnPause?.Invoke();
        var watch = Stopwatch.StartNew();
        var snapshot = await SnapshotAsync(repository);
        var snapshotSeconds = watch.Elapsed.TotalSeconds;

        var run = await lab.RunAsync(PrintedAdvice.SplitArguments($"{command} --move-last"), new() { OnOutput = StopWhenWritable });
        Require(run.Succeeded && !watch.IsRunning, $"the last round did not say that writes may begin: {run.Output}");
        return new(repository, previousSnapshot, snapshot, changedIndex, snapshotSeconds, watch.Elapsed.TotalSeconds);

        void StopWhenWritable(string text)
        {
            if (text.Contains("Writes may begin", StringComparison.Ordinal)) watch.Stop();
        }
    }

    private async Task<string> SnapshotAsync(string repository)
    {
        var name = $"round-{++_snapshotCount}";
        await oldNode.SnapshotAsync(repository, name);
        return name;
    }
}
