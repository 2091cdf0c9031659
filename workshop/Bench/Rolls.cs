namespace Quorum.Bench;

/// <summary>
/// Compares a roll of 6 real nodes with security against Elastic's documented rolling restart, and breaks both times down by phase.
/// </summary>
internal static class Rolls
{
    private const string Point = "6 real nodes with security";
    private const string Peer = RollComparison.ElasticsProcedure;
    private const string Faster = "times as fast, pair by pair";
    private const double Aim = 1.1;

    public static async Task RunAsync(Measurements bench)
    {
        var (sixNodes, whyNot) = await RollComparison.FindShapeAsync(bench.Shell);
        if (sixNodes is null)
        {
            bench.Add(new(Point, Faster, "×", []) { Aim = Aim, Skipped = whyNot });
            return;
        }

        await using var lab = await Lab.OpenAsync(sixNodes, LabMode.Real);
        var race = new RollComparison(lab);
        bench.Add(new(Point, "first `Deploy`", "s", [await race.DeployAsync()]));

        List<Restarts> ours = [], theirs = [];
        for (var pair = 1; pair <= bench.Runs; pair++)
        {
            // The order alternates, so that a machine that gets faster or slower favours neither side.
            var isQuorumFirst = int.IsOddInteger(pair);
            if (isQuorumFirst) ours.Add(await race.RollAsync());
            theirs.Add(await race.RunScriptAsync(ScriptedRoll.CarefulAsync));
            if (!isQuorumFirst) ours.Add(await race.RollAsync());

            Console.Error.WriteLine($"pair {pair} of {bench.Runs}: {ours[^1].Seconds:0} s against {theirs[^1].Seconds:0} s");
            bench.Texts[$"Roll {pair}, then {Peer}, in seconds"] = $"{Timeline(ours[^1])}\n\n{Timeline(theirs[^1])}";
        }
        AddRows(bench, ours, theirs);
    }

    private static void AddRows(Measurements bench, List<Restarts> ours, List<Restarts> theirs)
    {
        var ratios = ours.Zip(theirs, (roll, script) => script.Seconds / roll.Seconds);
        bench.Add(new(Point, "a roll", "s", ours.ConvertAll(run => run.Seconds), Peer, theirs.ConvertAll(run => run.Seconds)));
        bench.Add(new(Point, Faster, "×", [.. ratios]) { Aim = Aim, MoreIsBetter = true });
        bench.Add(new(Point, "total time with red health", "s", [Red(ours)], Peer, [Red(theirs)]) { Aim = 0 });
        string[] parts = ["mean: drain", "mean: stop", "mean: start", "mean: join", "mean: recovery", "mean: the rest"];
        foreach (var (index, part) in parts.Index())
            bench.Add(new(Point, part, "s", [Mean(ours, index)], Peer, [Mean(theirs, index)]));
    }

    private static double Red(List<Restarts> runs) => runs.Sum(run => run.Proof.RedSeconds);

    private static double Mean(List<Restarts> runs, int part) => runs.Average(run => run.Sets.Sum(set => set.Seconds.ElementAt(part)));

    private static string Timeline(Restarts run) => string.Join('\n', [
        Line($"{run.Seconds:0.0} in all", RestartTimes.Phases),
        .. run.Sets.Select(set => Line(set.Slots, set.Seconds.Select(seconds => $"{seconds:0.0}"))),
        run.Proof.Seen,
    ]);

    private static string Line(string first, IEnumerable<string> cells) =>
        $"{first,-14}{string.Concat(cells.Select(cell => $"{cell,10}"))}";
}
