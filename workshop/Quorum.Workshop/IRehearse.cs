using Nuke.Common;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Build;
using Quorum.Foundation;
using Quorum.Rehearsal.Running;
using Quorum.Rehearsal.Scenarios;
using Quorum.Workshop.Testing;

namespace Quorum.Workshop;

/// <summary>The target that simulates rolls with faults, and interrupted commands, in virtual time.</summary>
public interface IRehearse : IStage
{
    private const int DefaultSeeds = 1000;

    [Parameter("Rehearse: how many seeds to run; 1000 when not given")]
    string? Seeds => TryGetValue(() => Seeds);

    [Parameter("Rehearse: the seed to run, or the first seed if --seeds is set")]
    string? Seed => TryGetValue(() => Seed);

    [Parameter("Rehearse: the trace file of a failure to replay")]
    string? Replay => TryGetValue(() => Replay);

    [Parameter("Rehearse: uses the shape of the running cluster instead of random ones")]
    bool FromLive => TryGetValue<bool?>(() => FromLive) ?? false;

    [Parameter("Rehearse: simulates reshapings (adding slots, removing slots and changing roles) instead of rolls")]
    bool Reshaping => TryGetValue<bool?>(() => Reshaping) ?? false;

    [Parameter("Rehearse: interrupts commands instead of simulating rolls: all, share, sample, or names such as rollback:7-after")]
    string? Interruptions => TryGetValue(() => Interruptions);

    private bool HasRollOptions => (Seeds ?? Seed ?? Replay) is not null || FromLive || Reshaping;

    Target Rehearse => _ => _
        .Description("Simulates thousands of rolling restarts with random faults, and tests that commands resume after a crash")
        .Executes(() => Session.ShowAsync(nameof(Rehearse), async run =>
        {
            var options = Options();
            if (Interruptions is not null)
            {
                await RunInterruptionsAsync(Interruptions, run);
                return;
            }
            if (FromLive)
            {
                var cluster = await run.ClusterAsync();
                options = options with { Live = LiveScenario.Mirror(await cluster.ObserveAsync(run.Cancellation), cluster.PresentGoal) };
            }
            var report = await Session.ProgressAsync(progress => RehearsalRunner.RunAsync(options, progress, run.Cancellation));
            Console.WriteLine(string.Join(Environment.NewLine, (IEnumerable<string>)[.. report.Timeline, report.ToString()]));
            if (report.Passed && !HasRollOptions) await RunInterruptionsAsync("all", run);
            if (report.Passed) return;
            Session.ExitCode = report.ExitCode;
            throw new StageException(
                $"{report.Failures.Count} rehearsals failed.", "each FAILED line above shows the seed and the command to replay it");
        }));

    private Task RunInterruptionsAsync(string selection, CommandRun run)
    {
        var testRun = new TestRun(RootDirectory, ".Interruptions", WorkshopCommands.Say)
        {
            Project = TestRun.ScenarioProject,
            Variables = { ["QUORUM_INTERRUPTIONS"] = selection },
            OnResult = situation => WorkshopCommands.Say($"{situation.Outcome} in {situation.Seconds:0} s: {situation.Name}"),
        };
        return Session.RunAndReportAsync(testRun, test => test.IsInterruptionTest, Testing.TestPart.Whole, run);
    }

    private RehearsalOptions Options()
    {
        var problems = new List<InputProblem>();
        var seeds = (int)Math.Min(int.MaxValue, ParseNumber(nameof(Seeds), Seeds, DefaultSeeds));
        var first = ParseNumber(nameof(Seed), Seed, 1);
        if (Replay is { } file && !File.Exists(file))
            problems.Add(new(nameof(Replay), file, "expected a trace file that an earlier Rehearse wrote below artifacts/rehearsal"));
        if (Replay is not null && FromLive)
            problems.Add(new(nameof(Replay), Replay, "expected either a trace or --from-live: a trace has its own cluster"));
        if (Reshaping && FromLive)
            problems.Add(new(
                nameof(Reshaping), "true", "expected either --reshaping or --from-live: --reshaping generates its own clusters"));
        if (Interruptions is not null && HasRollOptions)
            problems.Add(new(
                nameof(Interruptions), Interruptions, "cannot be combined with --seed, --seeds, --replay, --from-live or --reshaping"));
        if (problems.Count > 0) throw new InputException(problems);
        return new RehearsalOptions(
            first,
            Seed is null || Seeds is not null ? seeds : 1,
            Replay: Replay,
            Folder: Path.Combine(Session.Settings.ArtifactsFolder, "rehearsal"),
            Reshape: Reshaping);

        ulong ParseNumber(string name, string? text, ulong defaultValue)
        {
            if (text is null) return defaultValue;
            if (ulong.TryParse(text, System.Globalization.NumberStyles.None, null, out var number) && number > 0) return number;
            problems.Add(new(name, text, "expected a whole number from 1, in digits"));
            return defaultValue;
        }
    }
}
