using Quorum.Clients.Git;
using Quorum.Foundation;
using Quorum.Reporting;
using Quorum.Reports;
using Quorum.Running;
using Quorum.Smoke;
using Quorum.Verification;
using Spectre.Console;

namespace Quorum.Build.Engine;

/// <summary>
/// Writes a run's reports to <c>artifacts/</c>. In GitHub Actions, it also writes the job summary, annotations and step outputs.
/// </summary>
internal sealed class RunReports(QuorumSettings settings, RunResults results, RunSubject subject, IAnsiConsole console)
{
    private readonly ArtifactStore _artifacts = new(settings.ArtifactsFolder, Redaction.Shared);

    /// <summary>Prints the results of <c>./build.sh Verify</c>, if there are any, and saves them as JSON.</summary>
    public void ShowVerify()
    {
        if (results.Of<VerifyResult>() is not { } result) return;

        VerifyView.Write(console, $"{settings.ClusterName} ({settings.Profile})", result);
        _artifacts.WriteJson("verify-checks.json", result, VerifyJson.Default.VerifyResult);
    }

    /// <param name="failure">The error message of the failed stage, or empty if no stage failed.</param>
    public void Write(IReadOnlyList<StageOutcome> outcomes, string failure)
    {
        var report = new RunReporter(settings, results, subject).Report(outcomes, failure, DateTimeOffset.UtcNow);
        if (results.Of<SmokeResult>() is { } smoke) _artifacts.WriteJson("smoke.json", smoke, SmokeJson.Default.SmokeResult);
        _artifacts.WriteText(HtmlReport.FileName, HtmlReport.Render(report));

        var github = new GitHubActions(Environment.GetEnvironmentVariable, Console.Out, Redaction.Shared);
        if (!github.IsActive) return;

        Annotate(github, report);
        github.AppendSummary(StepSummary.Render(report));
        var inputs = new WorkflowInputs(Environment.GetEnvironmentVariable, new Checkout(settings.Root).Head);
        github.AppendSummary(inputs.Render(report));
        new StepOutputs(github, results).Write(report);
    }

    private static void Annotate(GitHubActions github, RunReport report)
    {
        if (!report.Succeeded) github.Annotate(AnnotationLevel.Error, report.Failure, report.Headline);
        else if (report.Subject.IsDryRun) github.Annotate(AnnotationLevel.Notice, "A dry run: nothing was changed.", "Dry run");

        foreach (var warning in report.Warnings) github.Annotate(AnnotationLevel.Warning, warning);
    }
}
