using Quorum.Elasticsearch;
using Quorum.Features.Declarations;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Secrets;

namespace Quorum.Cluster.Declarations;

/// <summary>What a smoke test finds changed by hand, of the things that were deployed from <c>cluster/</c>.</summary>
internal sealed record DriftReport(IReadOnlyList<string> Changes)
{
    private string? WhyUnread { get; init; }

    private bool TriedLogins { get; init; } = true;

    public IEnumerable<KeyValuePair<string, string>> Facts
    {
        get
        {
            foreach (var change in Changes) yield return new(StageOutcome.Warning, change);
            if (WhyUnread is not null)
                yield return new(StageOutcome.Warning, $"cluster/ was not compared: {WhyUnread}");
            if (!TriedLogins) yield return new("not compared", "the users' passwords, which this run cannot try");
        }
    }

    /// <summary>The text that <c>nightly-issue.sh</c> reads. It is empty when nothing is known.</summary>
    public string ForTheIssue
    {
        get
        {
            if (WhyUnread is not null) return "";

            return Changes.Count == 0 ? "none" : string.Join('\n', Changes);
        }
    }

    /// <summary>Reads as the smoke user. A failure is only reported, because the smoke test has its own verdict.</summary>
    public static async Task<DriftReport> ReadAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        try
        {
            var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
            var content = await ClusterContent.ReadAppliedAsync(client, cancellation);
            var applied = content.Applied;
            var triedLogins = await LoginProbe.TryAsync(cluster, content, applied, cancellation);
            return new([.. Drift.SinceDeploy(content, applied)]) { TriedLogins = triedLogins };
        }
        catch (Exception unread) when (unread is StageException or ElasticsearchException)
        {
            return new([]) { WhyUnread = unread.Message };
        }
    }
}
