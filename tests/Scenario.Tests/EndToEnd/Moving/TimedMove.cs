using System.Diagnostics;
using Quorum.Roll;
using Quorum.Scenarios.EndToEnd.Seeds;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Moving;

/// <summary>
/// The durations of a move's last round and of a plain snapshot and restore. Both are in seconds, from the start of the snapshot until all
/// replicas have started.
/// </summary>
internal sealed record MoveTimes(double Pause, double BaselineSeconds, string Observed);

/// <summary>
/// Measures how long writes must pause during a move, compared with a plain snapshot and restore of the same data. <c>Bench</c> also
/// compiles this file.
/// </summary>
internal sealed class TimedMove(Lab lab, OldNode old, PlainClient newCluster)
{
    private const int Products = 1_000_000, RoundsBeforeTheLast = 3, Days = 300, LinesPerDay = 100;

    /// <summary>Moves one large index while a client writes to it.</summary>
    public async Task<MoveTimes> MoveLargeIndexAsync()
    {
        var shop = new Shop(old.Client);
        await shop.FillAsync(Products);
        var move = await MoveAsync("shop");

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

        var pause = await RoundAsync("shop", "last", $"{move} --move-last");
        var compared = await shop.CompareAsync(newCluster);
        await newCluster.SendAsync("PUT", $"/{Shop.Alias}/_doc/new?wait_for_active_shards=all", """{"price":1}""");
        return new(
            pause, await MeasureBaselineAsync("shop"), $"{compared} documents, each as written, {shop.LaterWrites} writes meanwhile");
    }

    /// <summary>Moves many small indices that share an alias. Only the newest index changes after the first round.</summary>
    public async Task<MoveTimes> MoveDailyIndicesAsync()
    {
        var lines = string.Concat(Enumerable.Range(0, LinesPerDay).Select(line => $"{{\"index\":{{}}}}\n{{\"line\":{line}}}\n"));
        const string definition = """{"aliases":{"days":{}},"mappings":{"properties":{"line":{"type":"long"}}}}""";
        for (var day = 1; day <= Days; day++)
        {
            await old.Client.SendAsync("PUT", $"/daily-{day:000}", definition);
            await old.Client.SendAsync("POST", $"/daily-{day:000}/_bulk", lines);
        }

        var move = await MoveAsync("daily");
        await RoundAsync("daily", "first", move);
        await old.Client.SendAsync("POST", $"/daily-{Days}/_bulk", lines);
        var pause = await RoundAsync("daily", "last", $"{move} --move-last");

        var count = (int)(await newCluster.GetAsync("/days/_count"))["count"]!;
        Require(count == (Days + 1) * LinesPerDay, $"the alias finds {count} lines");
        return new(pause, await MeasureBaselineAsync("daily"), $"{count} lines");
    }

    private async Task<string> MoveAsync(string prefix) =>
        $"MoveIn --move-from {await old.AddRepositoryAsync(prefix)} --move-indices {prefix}-* --move-old-cluster {old.Address}";

    private async Task<double> RoundAsync(string repository, string snapshot, string command)
    {
        var watch = Stopwatch.StartNew();
        await old.SnapshotAsync(repository, snapshot);
        await lab.MustAsync(command);
        return watch.Elapsed.TotalSeconds;
    }

    /// <summary>Times a plain snapshot and restore through an empty repository, then deletes the indices from both clusters.</summary>
    private async Task<double> MeasureBaselineAsync(string prefix)
    {
        const string green = "/_cluster/health?wait_for_status=green";
        var location = $"{TaskDefinitionSpec.ContainerSnapshotPath}/{await old.AddRepositoryAsync($"plain-{prefix}")}";
        await newCluster.SendAsync(
            "PUT", "/_snapshot/plain", $$$"""{"type":"fs","settings":{"readonly":true,"location":"{{{location}}}"}}""");
        await DeleteAsync(newCluster, prefix);

        var watch = Stopwatch.StartNew();
        await old.SnapshotAsync($"plain-{prefix}", "all");
        await newCluster.SendAsync("POST", "/_snapshot/plain/all/_restore", $$"""{"indices":"{{prefix}}-*"}""");
        await lab.UntilAsync(async () => (await newCluster.TrySendAsync("GET", green, null)).IsSuccess);
        var seconds = watch.Elapsed.TotalSeconds;

        await DeleteAsync(newCluster, prefix);
        await DeleteAsync(old.Client, prefix);
        await newCluster.SendAsync("DELETE", "/_snapshot/plain");
        return seconds;
    }

    private static async Task DeleteAsync(PlainClient cluster, string prefix)
    {
        var indices = await cluster.IndicesAsync($"{prefix}-");
        await cluster.SendAsync("DELETE", $"/{string.Join(',', indices.Keys)}");
    }
}
