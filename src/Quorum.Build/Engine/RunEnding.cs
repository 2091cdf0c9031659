using Quorum.Base.Clients.Git;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running.Display;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Quorum.Hosting.Runner;
using Quorum.Pipeline.SmokeTestCluster;
using Spectre.Console;

namespace Quorum.Build.Engine;

/// <summary>
/// Tells how a run has ended: on the console, in <c>artifacts/</c>, and in a GitHub job's summary and outputs. All of them get the same
/// list of failures, so that they agree with each other and with the exit code.
/// </summary>
internal sealed class RunEnding(CommandRunner runner, ConsoleDisplay display, IAnsiConsole console, GitHubActions github, RunFile runFile)
{
    /// <summary>
    /// Whether the run has a command that only displays information. Starting the embedded AWS for it is not worth a report.
    /// </summary>
    public bool HasView { get; init; }

    private ArtifactStore Reports => new(runner.Context.Settings.ArtifactsFolder, Redaction.Shared) { Warn = line => console.Say(line) };

    private List<StageOutcome> Stages => [.. display.Outcomes, .. display.FailedViewCommands];

    /// <summary>What a failed run has done to the slots.</summary>
    private IEnumerable<string> SlotNotices
    {
        get
        {
            if (runner.Subject is { Stop: StopReason.Interrupted, RestartedSlots: [_, ..] restarted })
                yield return $"This run restarted {Words.List(restarted)} before it was interrupted.";
            if (display.Failure is not "" && runner.Context.Aws.StoppedSlots.Notice is { } notice) yield return notice;
        }
    }

    public void Tell(IReadOnlyCollection<string> skipped, IReadOnlyCollection<string> notRun)
    {
        ShowVerify();
        var result = CreateReport();
        runFile.Write(result, runner.Results);
        var report = display.Outcomes.Exists(IsWorthAReport) ? result : null;
        var hasReportFile = report is not null && TryWriteFiles(report);
        RunSummary.WriteEnd(console, runner.Subject, Stages, hasReport: hasReportFile && Stages.Count > 1);
        if (report is not null && github.IsActive) TellGitHub(report);

        // The targets depend on LocalUp, which means nothing to a user of AWS unless it is all that was asked for.
        string[] unmentioned = runner.Context.Settings.Cloud == CloudKind.Aws && (HasView || Stages.Count > 0) ? ["LocalUp"] : [];
        skipped = [.. skipped.Except(unmentioned)];
        if (skipped.Count > 0) console.Say($"Skipped: {string.Join(", ", skipped)}");
        notRun = [.. notRun.Except(Stages.Select(outcome => outcome.Stage))];
        if (notRun.Count > 0) console.Say($"Not run: {string.Join(", ", notRun)}");
        foreach (var notice in SlotNotices) console.Say(notice);
    }

    public RunReport CreateReport()
    {
        var undone = Redaction.Shared.Apply($"{Problem.ToException(Stages.SelectMany(stage => stage.Undone))}");
        var failure = string.Join(Environment.NewLine, new[] { display.Failure, undone }.Concat(SlotNotices).Where(text => text is not ""));
        return new RunReporter(runner.Context.Settings, runner.Results, runner.Subject).Report(Stages, failure, runner.Context.Clock.Now);
    }

    private bool IsWorthAReport(StageOutcome outcome) =>
        !HasView || outcome is { Result: StageResult.Failed } or { Stage: not "LocalUp", Result: not StageResult.Done };

    /// <summary>Prints the results of <c>./build.sh Verify</c>, if there are any, and saves them as JSON.</summary>
    private void ShowVerify()
    {
        if (runner.Results.Verify.Checks is not { } result) return;

        var settings = runner.Context.Settings;
        VerifyView.Write(console, $"{settings.ClusterName} ({settings.Profile})", result);
        Reports.WriteJson("verify-checks.json", result, VerifyJson.Default.VerifyResult);
    }

    private bool TryWriteFiles(RunReport report)
    {
        if (report.Smoke is { } smoke) Reports.WriteJson("smoke.json", smoke, SmokeJson.Default.SmokeResult);
        return File.Exists(Reports.WriteText(HtmlReport.FileName, HtmlReport.Render(report)));
    }

    private void TellGitHub(RunReport report)
    {
        if (!report.Succeeded) github.Annotate(AnnotationLevel.Error, report.Failure, report.Headline);
        else if (report.Subject.IsDryRun) github.Annotate(AnnotationLevel.Notice, "A dry run: Quorum changed nothing.", "Dry run");
        foreach (var warning in report.Warnings) github.Annotate(AnnotationLevel.Warning, warning);

        try
        {
            // The outputs come first, because later jobs depend on them.
            new StepOutputs(github, runner.Results).Write(report);
            github.AppendSummary(StepSummary.Render(report));
            var inputs = new WorkflowInputs(RunEnvironment.Get, new Checkout(runner.Context.Settings.Root).Head);
            github.AppendSummary(inputs.Render(report));
        }
        catch (IOException error)
        {
            console.Say($"Warning: the job's summary or outputs could not be written: {error.Message}");
        }
    }
}
