using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Operations.Roll;
using Quorum.Pipeline.SmokeTestCluster;

namespace Quorum.Hosting.Reports;

/// <summary>Writes a run's results as step outputs for the later steps and jobs of a GitHub workflow.</summary>
internal sealed class StepOutputs(GitHubActions github, RunResults results)
{
    public void Write(RunReport report)
    {
        if (results.Roll.Last?.Report is { Slots.Count: > 0 } roll)
        {
            var digests = roll.Slots.Select(slot => slot.Digest).Where(digest => digest.Length > 0).Distinct();
            github.SetOutput("digest", string.Join(' ', digests));
            github.SetOutput("revision", string.Join(' ', roll.Slots.Select(slot => slot.Revision)));
        }

        if (results.Smoke.Leavers is { } leavers) github.SetOutput("leavers", leavers.IssueText);
        if (results.Smoke.Capacity is { } capacity) github.SetOutput("room", capacity.IssueText);
        if (results.Smoke.Drift is { } drift) github.SetOutput("drift", drift.IssueText);
        if (results.Smoke.Drift is { } deployed) github.SetOutput("retentions", deployed.RetentionsText);
        if (results.Smoke.Expiries is { } expiries)
        {
            github.SetOutput("endings", expiries.IssueText);
            github.SetOutput("deploy-due", expiries.IsDeployDue ? "true" : "false");
            if (expiries.TrustedBranch is { } branch) github.SetOutput("trusted-branch", branch);
        }

        if (results.LockedMessage is not null) github.SetOutput("busy", results.LockedMessage);
        if (results.IsHeldBack) github.SetOutput("held-back", "true");
        if (results.CanResume) github.SetOutput("go-on", "true");
        if (!report.Succeeded) github.SetOutput("failure", report.Failure);
        github.SetOutput("cluster", report.ClusterName);
        github.SetOutput("result", report.Succeeded ? "succeeded" : "failed");
    }
}
