using System.Diagnostics;
using Quorum.Roll;
using Quorum.Stories.Real.Seeds;

namespace Quorum.Stories.Real.Moving;

/// <summary>Moves a shop that is being written to, and then times one plain snapshot and restore of the same data.</summary>
internal sealed class TimedMove(Lab lab, OldNode old, PlainClient here)
{
    private const int RoundsBeforeTheLast = 3;

    public async Task<Sight> RunAsync(int documents)
    {
        var shop = new Shop(old.Client);
        await shop.FillAsync(documents);
        var move = $"MoveIn --move-from {await old.AddRepositoryAsync("rounds")} --move-indices shop-* --move-old-cluster {old.Address}";

        using var stop = new CancellationTokenSource();
        var writing = shop.WriteUntilAsync(stop.Token);
        var rounds = new List<Times>();
        try
        {
            for (var round = 1; round <= RoundsBeforeTheLast; round++) rounds.Add(await RoundAsync($"round-{round}", move));
        }
        finally
        {
            await stop.CancelAsync();
            await writing;
        }

        var pause = await RoundAsync("last", $"{move} --move-last");
        var plain = await PlainAsync();
        var compared = await shop.CompareAsync(here);
        await here.SendAsync("PUT", $"/{Shop.Alias}/_doc/new?wait_for_active_shards=all", """{"price":1}""");

        return new(
            $"{compared} documents, each as written, {shop.LaterWrites} writes meanwhile; snapshot + restore: "
                + $"rounds {string.Join(", ", rounds)}; pause {pause}; plain {plain}; the pause is {pause.Total / plain.Total:0.00} of it",
            Seconds: pause.Total);
    }

    private Task<Times> RoundAsync(string snapshot, string command) => TimeAsync("rounds", snapshot, () => lab.MustAsync(command));

    /// <summary>It uses an empty repository, and ends as a round does: when the replicas have started.</summary>
    private async Task<Times> PlainAsync()
    {
        var location = $"{TaskDefinitionSpec.ContainerSnapshotPath}/{await old.AddRepositoryAsync("plain")}";
        await here.SendAsync("PUT", "/_snapshot/plain", $$$"""{"type":"fs","settings":{"readonly":true,"location":"{{{location}}}"}}""");
        var times = await TimeAsync("plain", "all", RestoreAsync);
        await here.SendAsync("DELETE", "/plain");
        await here.SendAsync("DELETE", "/_snapshot/plain");
        return times;

        async Task RestoreAsync()
        {
            var order = $$"""{"indices":"{{Shop.Index}}","include_aliases":false,"rename_pattern":".+","rename_replacement":"plain"}""";
            await here.SendAsync("POST", "/_snapshot/plain/all/_restore", order);

            const string green = "/_cluster/health/plain?wait_for_status=green";
            await lab.UntilAsync(async () => (await here.TrySendAsync("GET", green, null)).IsSuccess);
        }
    }

    private async Task<Times> TimeAsync(string repository, string snapshot, Func<Task> restore)
    {
        var watch = Stopwatch.StartNew();
        await old.SnapshotAsync(repository, snapshot);
        var taken = watch.Elapsed.TotalSeconds;
        await restore();
        return new(taken, watch.Elapsed.TotalSeconds);
    }

    private sealed record Times(double Snapshot, double Total)
    {
        public override string ToString() => $"{Snapshot:0.0} + {Total - Snapshot:0.0} = {Total:0.0} s";
    }
}
