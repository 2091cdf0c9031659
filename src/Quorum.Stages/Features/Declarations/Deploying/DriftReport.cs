using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Stack.Company;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>
/// The manual changes that a smoke test finds in the slots' services, the security groups and the definitions of <c>cluster/</c>.
/// </summary>
internal sealed record DriftReport(IReadOnlyList<string> Changes)
{
    private IReadOnlyList<string> ReadErrors { get; init; } = [];

    private bool CouldProbeLogins { get; init; } = true;

    /// <summary>The deployed retentions that do not do what their files say, or null if the cluster could not be read.</summary>
    private IReadOnlyList<string>? Retentions { get; init; }

    /// <summary>Like <see cref="IssueText"/>, for the issue about retentions.</summary>
    public string RetentionsText => Retentions is [] ? "none" : string.Join('\n', Retentions ?? []);

    public IEnumerable<KeyValuePair<string, string>> Facts
    {
        get
        {
            foreach (var warning in Changes.Concat(Retentions ?? []).Concat(ReadErrors)) yield return new(StageOutcome.Warning, warning);
            if (!CouldProbeLogins)
                yield return new(
                    "not compared",
                    "the users' passwords were not checked for manual changes, "
                        + "because this run has no permission to read them from SSM or the cluster did not respond");
        }
    }

    /// <summary>
    /// The text from which <c>nightly-issue.sh</c> updates the GitHub issue about manual changes. An empty text means that the result is
    /// unknown: no change was found, but the comparison was incomplete.
    /// </summary>
    public string IssueText
    {
        get
        {
            if (Changes.Count > 0) return string.Join('\n', Changes);

            return ReadErrors.Count == 0 ? "none" : "";
        }
    }

    /// <summary>
    /// Finds manual changes, logged in as the smoke test's user. A read error is reported, but does not fail the smoke test.
    /// </summary>
    public static async Task<DriftReport> ReadAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var context = cluster.Context;
        var report = await ReadFolderDriftAsync(cluster, cancellation);
        try
        {
            var edits = await ServiceEdit.FindAsync(cluster, cancellation);
            report = report with { Changes = [.. edits.Select(edit => $"{edit}"), .. report.Changes] };

            var stack = await context.CreateProvisionStage().ReadAsync(context.Settings, cancellation);
            var rules = await AwsFailures.Explain(
                "The security groups could not be checked for rules that were added by hand",
                ForeignRules.Permission,
                () => ForeignRules.ReadAsync(context.Aws.Ec2, stack.Graph, cancellation));
            return report with { Changes = [.. rules.Dangers, .. report.Changes] };
        }
        catch (StageException failure)
        {
            return report with { ReadErrors = [.. report.ReadErrors, failure.Message] };
        }
    }

    private static async Task<DriftReport> ReadFolderDriftAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        try
        {
            var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
            var content = await ClusterContent.ReadAppliedAsync(client, cancellation);
            var applied = content.Applied;
            var couldProbeLogins = await LoginProbe.ProbeAsync(cluster, content, applied, cancellation);
            var retentions = RetentionMistakes.InCluster(cluster.Context, content).ConvertAll(each => $"{each} → {each.Remedy}");
            return new([.. Drift.ChangesSinceDeploy(content, applied)]) { CouldProbeLogins = couldProbeLogins, Retentions = retentions };
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            return new([]) { ReadErrors = [$"cluster/ was not compared: {failure.Message}"] };
        }
    }
}
