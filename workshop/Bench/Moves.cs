using Quorum.Scenarios.EndToEnd.Moving;
using Quorum.Scenarios.EndToEnd.Seeds;

namespace Quorum.Bench;

/// <summary>Measures how long writes must pause for <c>MoveIn</c>, compared with restoring the same snapshots by hand.</summary>
internal static class Moves
{
    private const string Heading = "Write pause when moving from 7.17 to 3 real nodes";
    private const string OldImage = "quorum.test/elasticsearch:7.17.29";
    private const double TargetRatio = 3;

    private static readonly TimeSpan PairLimit = TimeSpan.FromMinutes(15);

    public static async Task RunAsync(Measurements bench)
    {
        if (await bench.Shell.WhyNotAsync("docker", "image", "inspect", OldImage) is { } skipReason)
        {
            bench.Add(new(Heading, "all", "s", []) { Skipped = skipReason });
            return;
        }

        await using var lab = await Lab.OpenAsync(Shape.Deployed, LabMode.Real);
        await using var old = new OldNode(lab);
        await old.StartAsync(OldImage);
        using var newCluster = await PlainClient.OpenAsync(lab, 0);
        using var requests = new RequestTimeline();
        var move = new TimedMove(lab, old, newCluster) { OnPause = requests.Restart };

        await move.FillLargeIndexAsync();
        await CompareAsync("1,000,000 documents", move.MoveLargeIndexAsync);
        await move.FillDailyIndicesAsync();
        await CompareAsync("300 indices, one changed", move.MoveDailyIndicesAsync);
        bench.Texts["What the moves printed"] = lab.Transcript;

        async Task CompareAsync(string label, Func<Task<MoveTimes>> moveAsync)
        {
            List<double> pauses = [], incremental = [];
            for (var pair = 1; pair <= bench.Runs; pair++)
            {
                lab.BeginScenario(PairLimit);
                var times = await moveAsync();
                pauses.Add(times.PauseSeconds);
                bench.Texts[$"{label}: the requests of last round {pair}; writes began at {times.PauseSeconds:0.00} s"] = requests.Text();

                var manual = new ManualMove(lab, old, newCluster, times);
                await manual.RegisterRepositoryAsync();
                incremental.Add(await manual.RestoreChangesAsync());
                await manual.CleanUpAsync(includesOldCluster: pair == bench.Runs);
                Console.Error.WriteLine($"pair {pair} of {bench.Runs}: {pauses[^1]:0.0} s against {incremental[^1]:0.0} s");
            }

            var ratios = pauses.Zip(incremental, (pause, peer) => pause / peer);
            bench.Add(new(Heading, label, "s", pauses, "incremental restore", incremental));
            bench.Add(new(Heading, $"times as long, pair by pair ({label})", "×", [.. ratios]) { Aim = TargetRatio });
        }
    }
}
