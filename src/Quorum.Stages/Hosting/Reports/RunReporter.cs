using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Operations.Drills;
using Quorum.Operations.Roll;
using Quorum.Pipeline.SmokeTestCluster;

namespace Quorum.Hosting.Reports;

/// <summary>Gathers the results of a run into the report that people read.</summary>
internal sealed class RunReporter(QuorumSettings settings, RunResults results, RunSubject subject)
{
    /// <summary>Returns the checkout's short commit hash for display, or null without git.</summary>
    /// <param name="isDeployment">True for a deployment, in which case the text also mentions uncommitted changes.
    /// Other commands omit them, because commands such as PinAmi create uncommitted changes themselves.</param>
    public static string? CommitOf(string root, bool isDeployment = false)
    {
        var checkout = new Checkout(root);
        var head = checkout.Head();
        if (head is null) return null;

        // Ignore uncommitted changes in a CI job, because the workflow adds its own folders to the checkout.
        var hasEdits = isDeployment && Invocation.Current is not { IsGitHubJob: true } && checkout.IsDirty();
        return Checkout.ShortId(head) + (hasEdits ? " with uncommitted changes" : "");
    }

    /// <param name="failure">The error message of the first failed stage, or empty if no stage failed.</param>
    public RunReport Report(IReadOnlyList<StageOutcome> outcomes, string failure, DateTimeOffset now)
    {
        var proof = results.Roll.Last?.Proof ?? results.Drill.Measured?.Proof;
        var timeline = results.Roll.Last?.Report?.Timeline;
        if (timeline is not null && proof is not null) timeline = timeline with { Gaps = proof.Gaps };

        return new()
        {
            ClusterName = settings.ClusterName,
            Profile = settings.Profile,
            At = now,
            Stages = outcomes,
            Roll = timeline,
            Infra = results.Cluster.StackChanges,
            Before = results.Roll.Last?.Before,
            After = results.Smoke.StatusAfterRoll,
            Proof = proof,
            Smoke = results.Smoke.Checks,
            Failure = failure,
            Subject = subject with
            {
                Commit = CommitOf(settings.Root, isDeployment: subject.DeployTarget is not null),
                DeployedCommit = results.Cluster.Deployed?.Commit is { } deployed ? Checkout.ShortId(deployed) : null,
                Findings = [.. Findings()],
                Facts =
            [
                .. results.Smoke.Drift?.Facts ?? [],
                .. results.Smoke.Capacity?.Facts ?? [],
                .. results.Smoke.Expiries?.Facts ?? [],
            ],
            },
        };
    }

    private IEnumerable<string> Findings()
    {
        if (results.Smoke.Drift is { Changes.Count: > 0 and var changes }) yield return Words.Count(changes, "manual change");
        if (results.Smoke.Capacity?.Tiers.Any(tier => tier.IsUrgent) == true) yield return "too little free disk space";
        if (results.Smoke.Expiries is { Due.Count: > 0 and var dueCount }) yield return $"{Words.Count(dueCount, "thing")} to renew";
    }
}
