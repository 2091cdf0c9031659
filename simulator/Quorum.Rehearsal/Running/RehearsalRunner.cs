using System.Diagnostics;
using Quorum.Foundation;
using Quorum.Rehearsal.Scenarios;

namespace Quorum.Rehearsal.Running;

/// <param name="FirstSeed">Seeds from here on, one rehearsal each.</param>
/// <param name="Replay">A trace file to play again instead of seeds; null: none.</param>
/// <param name="Folder">Where traces of failures go.</param>
/// <param name="Live">A cluster that every seed is played on; null: each seed makes its own.</param>
/// <param name="MostFailures">Failures after which no further seed is begun.</param>
/// <param name="Reshape">Each seed is a reshaping instead of a roll.</param>
internal sealed record RehearsalOptions(
    ulong FirstSeed = 1,
    int Seeds = 1000,
    string? Replay = null,
    string Folder = "artifacts/rehearsal",
    int MostFailures = 5,
    Scenario? Live = null,
    bool Reshape = false)
{
    internal Scenario ScenarioOf(ulong seed) =>
        Live is { } live ? LiveScenario.WithSeed(live, seed) : Reshape ? ReshapingGenerator.Make(seed) : ScenarioGenerator.Make(seed);
}

/// <summary>Plays many seeds on all cores. Each rehearsal is alone on one thread, so that its steps depend on its seed only.</summary>
internal static class RehearsalRunner
{
    /// <summary>Continuations run inside one another; a roll over many slots with many faults goes deep.</summary>
    private const int StackBytes = 16 << 20;

    private static readonly TimeSpan TellEvery = TimeSpan.FromMilliseconds(500);

    public static Task<RehearsalReport> RunAsync(
        RehearsalOptions options, IProgress<StageProgress>? progress, CancellationToken cancellation) =>
        Task.Run(() => options.Replay is { } file ? Replay(options, file) : Many(options, progress, cancellation), cancellation);

    private static RehearsalReport Many(RehearsalOptions options, IProgress<StageProgress>? progress, CancellationToken cancellation)
    {
        var report = new RehearsalReport(options);
        var failures = new List<RehearsalResult>();
        var (gate, told, next) = (new Lock(), Stopwatch.StartNew(), -1);
        var threads = Enumerable.Range(0, Math.Min(Environment.ProcessorCount, options.Seeds))
            .Select(_ => new Thread(Work, StackBytes) { IsBackground = true })
            .ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        cancellation.ThrowIfCancellationRequested();
        report.Failures.AddRange(
            failures.OrderBy(failure => failure.Scenario.Seed).Select(
                failure => TraceFile.Write(options.Folder, Minimiser.Shrink(failure))));
        return report;

        void Work()
        {
            while (failures.Count < options.MostFailures && !cancellation.IsCancellationRequested)
            {
                var index = Interlocked.Increment(ref next);
                if (index >= options.Seeds) return;
                var seed = options.FirstSeed + (ulong)index;
                var result = Rehearse.Run(options.ScenarioOf(seed));
                lock (gate) Note(result);
            }
        }

        void Note(RehearsalResult result)
        {
            report.Add(result);
            if (result.Failed) failures.Add(result);
            if (told.Elapsed < TellEvery) return;
            told.Restart();
            progress?.Report(
                new StageProgress(
                    "rehearsal",
                    failures.Count == 0 ? "no violation" : $"{failures.Count} failures",
                    (double)report.Rehearsals / options.Seeds,
                    $"{report.Rehearsals} of {options.Seeds} seeds"));
        }
    }

    private static RehearsalReport Replay(RehearsalOptions options, string file)
    {
        var scenario = TraceFile.Read(file);
        var report = new RehearsalReport(options with { Seeds = 1, FirstSeed = scenario.Seed });
        var result = Rehearse.Run(scenario, trace: true);
        report.Add(result);
        report.Timeline = result.Timeline;
        if (result.Failed) report.Failures.Add(TraceFile.Write(options.Folder, result));
        return report;
    }
}
