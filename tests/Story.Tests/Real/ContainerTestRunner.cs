using System.Diagnostics;
using Quorum.Stories.Moving;
using Quorum.Stories.Real.Parity;
using Quorum.Stories.Real.Roles;
using Quorum.Stories.Real.Seeds;
using Quorum.Stories.Real.Verdicts;
using Quorum.Foundation;

namespace Quorum.Stories.Real;

/// <param name="Only">Names of tests; empty for all. The first test of a sequence runs too, because it makes the cluster.</param>
/// <param name="Short">The subset that CI has the time for.</param>
public sealed record ContainerTestOptions(string Repository, string Runtime, IReadOnlyList<string> Only, bool Short);

/// <summary>
/// Runs the sequences, each on a cluster of its own; a broken promise is a row, and the next test goes on where that is possible.
/// </summary>
public static class ContainerTestRunner
{
    private static IReadOnlyList<IReadOnlyList<ContainerTest>> Sequences { get; } =
    [
        [.. RollTests.SixNodes, .. DrillTests.All, .. FailureTests.All],
        RollTests.Upgrade8,
        RollTests.Upgrade7,
        MajorVersionTests.Upgrade,
        [MajorVersionTests.FirstDay],
        MoveTests.Into8,
        MoveTests.Into9,
        BalancerTests.All,
        SlipTests.All,
        [ReshapeTests.Shrink],
        [ReshapeTests.ChangeMasters],
        [
            RollTests.Small,
            TunnelTests.Roll,
            ClusterFolderTests.Applied,
            VerdictTests.SameAsTheNode,
            ApplicationTests.Samples,
            .. ApiKeyTests.All,
            .. RoleTests.All,
            .. RestoreTests.All,
            ParityTests.SameAnswers,
            RestoreSeed.OnSharedCluster,
        ],
        RoleTests.OnNextMajor,
    ];

    public static IEnumerable<string> Names =>
        [.. Sequences.SelectMany(sequence => sequence).Select(test => test.Name), .. DayTrials.Names];

    /// <summary>Beside <see cref="Names"/>, any seed of a restore is a trial.</summary>
    public static bool Knows(string name) => Names.Contains(name) || DayTrials.SeedsOf(name).Any();

    /// <param name="kept">Told all rows so far after each: a run of an hour that is ended has not been for nothing.</param>
    public static async Task<IReadOnlyList<ContainerTestRow>> RunAsync(
        ContainerTestOptions options,
        Action<IReadOnlyList<ContainerTestRow>> kept,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var rows = new List<ContainerTestRow>();
        await using var days = new DayTrials(options);
        var only = options.Only.Union(options.Only.SelectMany(DayTrials.SeedsOf).Select(DayTrials.NameOf)).ToList();
        foreach (var sequence in Sequences.Concat(days.Sequences))
        {
            var named = sequence.Where(test => only.Contains(test.Name)).ToList();
            var chosen = options.Only.Count > 0 ? named : sequence.Where(test => !options.Short || test.Short).ToList();
            await using var lab = chosen.Count == 0 ? null : new TestLab(options.Repository, options.Runtime);
            ContainerTestRow? first = null;
            foreach (var test in sequence)
            {
                var whyNot = first is not (null or { Verdict: Verdict.Held }) ? $"{first.Name} did not hold"
                    : chosen.Contains(test) || (first is null && lab is not null) ? null
                    : options.Short ? "left out of the short run; ./build.sh TestContainers runs it"
                    : "not chosen";
                var row = whyNot is null ? await RunAsync(test, lab!, progress, cancellation) : NotRun(test, whyNot);
                if (lab is not null) first ??= row;
                rows.Add(row);
                kept(rows);
            }
        }
        return rows;
    }

    private static ContainerTestRow NotRun(ContainerTest test, string why) => new(test.Name, test.Promise, Verdict.NotRun, 0, why);

    private static async Task<ContainerTestRow> RunAsync(
        ContainerTest test, TestLab lab, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        progress.Report(new(test.Name, "running", Detail: test.Promise));
        var watch = Stopwatch.StartNew();
        var row = new ContainerTestRow(test.Name, test.Promise, Verdict.Held, 0, "");
        try
        {
            using var deprecations = new DeprecationWatch();
            var saw = await test.Run(lab, cancellation);
            PromiseBrokenException.Require(
                deprecations.Warnings is [], $"requests of ours are deprecated: {string.Join("; ", deprecations.Warnings)}");
            row = row with { Seconds = saw.Seconds ?? watch.Elapsed.TotalSeconds, Saw = saw.Saw, Proof = saw.Proof, Drill = saw.Drill };
        }
        catch (NotRunException missing)
        {
            row = NotRun(test, missing.Message);
        }
        catch (Exception broken) when (broken is not OperationCanceledException || !cancellation.IsCancellationRequested)
        {
            var isExpected = broken is PromiseBrokenException or StageException;
            row = row with
            {
                Verdict = Verdict.Broken,
                Seconds = watch.Elapsed.TotalSeconds,
                Saw = isExpected ? broken.ToString().Split("   at ")[0] : $"{broken.GetType().Name}: {broken.Message}",
            };
        }
        progress.Report(new(test.Name, ContainerTestTable.Word(row.Verdict), Detail: row.Saw));
        return row with { Seconds = Math.Round(row.Seconds, 1) };
    }
}
