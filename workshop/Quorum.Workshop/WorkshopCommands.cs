using Quorum.Base.Running;
using Quorum.Build.Engine;
using Quorum.Foundation;
using Quorum.Testing;
using Quorum.Workshop.Testing;
using Serilog;

namespace Quorum.Workshop;

/// <summary>Runs the workshop's targets as commands. None of them changes a cluster.</summary>
internal static class WorkshopCommands
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(15);

    /// <summary>Runs a target without overwriting the previous run's report.</summary>
    public static Task ShowAsync(this BuildSession session, string name, Func<CommandRun, Task> show) =>
        session.RunAsync(new DelegateView(name, show));

    /// <summary>Runs a target that writes files and does not support a dry run.</summary>
    public static Task RunLocalTargetAsync(this BuildSession session, string name, Func<CommandRun, Task<StageOutcome>> execute) =>
        session.RunAsync(new DelegateCommand(name, execute));

    public static void Say(string line) => Log.Information("{Line}", line);

    /// <summary>Runs the selected tests and prints their report at the end of the build's output.</summary>
    /// <param name="part">The part of the selected tests that this job runs. Other jobs run the remaining parts.</param>
    /// <exception cref="StageException">A test failed, or none ran.</exception>
    public static async Task RunAndReportAsync(
        this BuildSession session, TestRun run, Func<TestCase, bool> isChosen, TestPart part, CommandRun command)
    {
        var all = await run.ListAsync(command.Cancellation);
        var pastFailures = run.IncludesPastFailures ? run.PastFailuresAmong(all).ToList() : [];
        var chosen = part.SelectFrom(all, pastFailures, each => each.Test, isChosen);
        var report = await RunWithProgressAsync(run, chosen, command);

        session.PrintLast($"The seed of the samples: {SampleSeed.Variable}={SampleSeed.Value}");
        foreach (var line in report.Lines) session.PrintLast(line);
        report.RequireSuccess();
    }

    private static async Task<TestReport> RunWithProgressAsync(TestRun run, List<(TestProgram, TestCase)> chosen, CommandRun command)
    {
        await using var timer = new Timer(_ => ShowCount(), null, TimeSpan.Zero, ProgressInterval);
        return await run.RunAsync(chosen, command.Cancellation);

        void ShowCount() => command.Progress.Report(StageProgress.Notice("tests", $"{run.FinishedCount} of {chosen.Count} done"));
    }

    private sealed record DelegateView(string Target, Func<CommandRun, Task> Show) : View
    {
        public override string Name => Target;

        protected override Task ShowAsync(CommandRun run) => Show(run);
    }

    private sealed record DelegateCommand(string Target, Func<CommandRun, Task<StageOutcome>> Execute) : Command
    {
        public override string Name => Target;

        public override Effect Effect => Effect.ChangesThisMachine;

        public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
            throw new StageException($"{Name} has no dry run; nothing was changed.", "without --dry-run the target runs");

        public override Task<StageOutcome> RunAsync(CommandRun run) => Execute(run);
    }
}
