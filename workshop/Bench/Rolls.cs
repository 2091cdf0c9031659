using Quorum.Rollout.Reporting;

namespace Quorum.Bench;

/// <summary>
/// Compares a roll of 6 real nodes with security against Elastic's documented rolling restart.
/// </summary>
internal static class Rolls
{
    private const string Heading = "6 real nodes with security";
    private const string Peer = RollComparison.ElasticsProcedure;
    private const string SpeedupLabel = "times as fast, pair by pair";
    private const double TargetSpeedup = 1.1;

    public static async Task RunAsync(Measurements bench)
    {
        var (sixNodes, skipReason) = await RollComparison.FindShapeAsync(bench.Shell);
        if (sixNodes is null)
        {
            bench.Add(new(Heading, SpeedupLabel, "×", []) { Aim = TargetSpeedup, Skipped = skipReason });
            return;
        }

        await using var lab = await Lab.OpenAsync(sixNodes, LabMode.Real);
        var comparison = new RollComparison(lab);
        await comparison.DeployAsync();

        List<RollMeasurement> rolls = [], scriptRuns = [];
        for (var pair = 1; pair <= bench.Runs; pair++)
        {
            // The order alternates, so that a machine that gets faster or slower favours neither side.
            var isQuorumFirst = int.IsOddInteger(pair);
            if (isQuorumFirst) rolls.Add(await comparison.RollAsync());
            scriptRuns.Add(await comparison.RunScriptAsync());
            if (!isQuorumFirst) rolls.Add(await comparison.RollAsync());

            Console.Error.WriteLine($"pair {pair} of {bench.Runs}: {rolls[^1].Seconds:0} s against {scriptRuns[^1].Seconds:0} s");
            bench.Texts[$"Roll {pair}, then {Peer}, in seconds"] = $"{Timeline(rolls[^1])}\n\n{Timeline(scriptRuns[^1])}";
            bench.Save(publish: false);
        }
        AddRows(bench, rolls, scriptRuns);
    }

    private static void AddRows(Measurements bench, List<RollMeasurement> rolls, List<RollMeasurement> scriptRuns)
    {
        var ratios = rolls.Zip(scriptRuns, (roll, script) => script.Seconds / roll.Seconds);
        bench.Add(new(Heading, "a roll", "s", rolls.ConvertAll(run => run.Seconds), Peer, scriptRuns.ConvertAll(run => run.Seconds)));
        bench.Add(new(Heading, SpeedupLabel, "×", [.. ratios]) { Aim = TargetSpeedup, MoreIsBetter = true });
        bench.Add(new(Heading, "longest wait of a client", "s", LongestWaits(rolls), Peer, LongestWaits(scriptRuns)));
    }

    private static List<double> LongestWaits(List<RollMeasurement> runs) => runs.ConvertAll(run => run.Proof.LongestWait.TotalSeconds);

    private static string Timeline(RollMeasurement run) => string.Join('\n', [
        Line($"{run.Seconds:0.0} in all", RestartTimes.Phases),
        .. run.Sets.Select(set => Line(set.Slots, set.Seconds.Select(seconds => $"{seconds:0.0}"))),
        run.Proof.Seen,
        .. run.Proof.Gaps.OrderBy(gap => gap.From).Select(gap => WaitLine(run, gap)),
    ]);

    private static string WaitLine(RollMeasurement run, TimelineGap wait)
    {
        var step = run.Sets.Select(set => set.StepAt(wait.From)).FirstOrDefault(step => step is not null) ?? "outside the restarts";
        return $"{wait.Client} waited {wait.Length.TotalSeconds:0.0} s, from {step}; failed requests: {wait.Tries.Count}";
    }

    private static string Line(string first, IEnumerable<string> cells) =>
        $"{first,-14}{string.Concat(cells.Select(cell => $"{cell,10}"))}";
}
