using Quorum.Drills;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Reporting;
using Quorum.Room;
using Quorum.Settings;
using Quorum.Smoke;
using Quorum.Verification;
using Spectre.Console;

namespace Quorum.Build;

/// <summary>Writes what a run did: into <c>artifacts/</c>, and in GitHub Actions as summary, annotations and outputs.</summary>
internal sealed class RunReports(QuorumSettings settings, StageValues values, IAnsiConsole console)
{
    private readonly ArtifactStore _artifacts = new(settings.ArtifactsFolder, Redaction.Shared);

    /// <summary>Prints the preflight's tree and keeps it as JSON; nothing when it got no result.</summary>
    public void ShowVerify()
    {
        if (values.Find<VerifyResult>() is not { } result) return;
        VerifyView.Write(console, $"{settings.ClusterName} ({settings.Profile})", result);
        _artifacts.WriteJson("verify-checks.json", result, VerifyJson.Default.VerifyResult);
    }

    /// <summary>The HTML report, and in Actions annotations, summary and outputs.</summary>
    /// <param name="failure">What the failed stage said; empty when none failed.</param>
    public void Write(IReadOnlyList<StageOutcome> outcomes, string failure, bool dryRun)
    {
        var rolled = values.Find<RolledCluster>();
        var proof = rolled?.Proof ?? values.Find<DrillResult>()?.Proof;
        var timeline = rolled?.Report?.Timeline;
        var smoke = values.Find<SmokeResult>();
        var report = new RunReport
        {
            ClusterName = settings.ClusterName,
            Profile = settings.Profile,
            At = DateTimeOffset.UtcNow,
            Stages = outcomes,
            Roll = timeline is not null && proof is not null ? timeline with { Gaps = proof.Gaps } : timeline,
            Infra = values.Find<ProvisionedInfra>()?.Changes ?? values.Find<IReadOnlyList<InfraChange>>() ?? [],
            Before = rolled?.Before,
            After = values.Find<ClusterStatus>(),
            Proof = proof,
            Smoke = smoke,
            Failure = failure,
        };
        if (smoke is not null) _artifacts.WriteJson("smoke.json", smoke, SmokeJson.Default.SmokeResult);
        _artifacts.WriteText(HtmlReport.FileName, HtmlReport.Render(report));
        var github = new GitHubActions(Environment.GetEnvironmentVariable, Console.Out, Redaction.Shared);
        if (!github.IsActive) return;
        if (!report.Succeeded) github.Annotate(AnnotationLevel.Error, failure, $"{outcomes[^1].Stage} failed");
        else if (dryRun) github.Annotate(AnnotationLevel.Notice, "A dry run: nothing was changed.", "Dry run");
        foreach (var warning in outcomes.SelectMany(outcome => outcome.Facts).Where(fact => fact.Key == StageOutcome.Warning))
            github.Annotate(AnnotationLevel.Warning, warning.Value);
        github.AppendSummary(StepSummary.Render(report));
        if (rolled?.Report is { Slots.Count: > 0 } roll)
        {
            var digests = roll.Slots.Select(slot => slot.Digest).Where(digest => digest.Length > 0).Distinct();
            github.SetOutput("digest", string.Join(' ', digests));
            github.SetOutput("revision", string.Join(' ', roll.Slots.Select(slot => slot.Revision)));
        }
        if (values.Find<RoomReport>() is { } room) github.SetOutput("room", room.ForTheIssue);
        github.SetOutput("result", report.Succeeded ? "succeeded" : "failed");
    }
}
