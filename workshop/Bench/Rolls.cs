namespace Quorum.Bench;

/// <summary>
/// Compares a roll of 6 real nodes with security against a simple scripted restart loop, and breaks both times down by phase.
/// </summary>
internal static class Rolls
{
    private const string Point = "6 real nodes with security", Loop = "the loop", Faster = "speed relative to the loop, worst run";
    private const double Aim = 1.1;

    public static async Task RunAsync(Measurements bench)
    {
        var (sixNodes, whyNot) = await RollComparison.FindShapeAsync(bench.Shell);
        if (sixNodes is null)
        {
            bench.Add(new(Point, Faster, "×", []) { Aim = Aim, Skipped = whyNot });
            return;
        }
        var compose = await bench.ComposeAsync();
        await using var lab = await Lab.OpenAsync(sixNodes, LabMode.Real);
        var race = new RollComparison(lab);
        bench.Add(new(Point, "first `Deploy`", "s", [await race.DeployAsync()], Compose.Peer, compose.Values) { Skipped = compose.Error });
        List<Restarts> ours = [], loop = [];
        for (var run = 1; run <= bench.Runs; run++)
        {
            ours.Add(await race.RollAsync());
            loop.Add(await race.LoopAsync());
            bench.Texts[$"Roll {run} and its loop, in seconds"] = $"{Timeline(ours[^1])}\n\n{Timeline(loop[^1])}";
        }
        Add("a roll", run => run.Seconds);
        bench.Add(new(Point, Faster, "×", [ours.Zip(loop, (a, b) => b.Seconds / a.Seconds).Min()]) { Aim = Aim, MoreIsBetter = true });
        bench.Add(new(Point, "total time with red health", "s", [Red(ours)], Loop, [Red(loop)]) { Aim = 0 });
        string[] parts = ["mean: drain", "mean: stop", "mean: start", "mean: join", "mean: recovery", "mean: the rest"];
        foreach (var (index, part) in parts.Index()) bench.Add(new(Point, part, "s", [Mean(ours, index)], Loop, [Mean(loop, index)]));

        void Add(string what, Func<Restarts, double> figure) =>
            bench.Add(new(Point, what, "s", [.. ours.Select(figure)], Loop, [.. loop.Select(figure)]));
    }

    private static double Red(List<Restarts> runs) => runs.Sum(run => run.Proof.RedSeconds);

    private static double Mean(List<Restarts> runs, int part) => runs.Average(run => run.Sets.Sum(set => set.Seconds.ElementAt(part)));

    private static string Timeline(Restarts run) => string.Join('\n', [
        Line($"{run.Seconds:0.0} in all", RestartTimes.Parts),
        .. run.Sets.Select(set => Line(set.Slots, set.Seconds.Select(seconds => $"{seconds:0.0}"))),
        run.Proof.Seen,
    ]);

    private static string Line(string first, IEnumerable<string> cells) =>
        $"{first,-14}{string.Concat(cells.Select(cell => $"{cell,10}"))}";
}
