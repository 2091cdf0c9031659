using Quorum.Foundation;

namespace Quorum.Cluster.Expiry;

/// <summary>The one list of all that ends. <c>Status</c>, <c>Plan</c> and the smoke test read it.</summary>
/// <param name="All">The items, with the one that ends first at the top.</param>
/// <param name="Unread">One sentence for each part of the list that could not be read.</param>
internal sealed record EndingList(DateTimeOffset Now, IReadOnlyList<Ending> All, IReadOnlyList<string> Unread)
{
    public IReadOnlyList<Ending> Due => [.. All.Where(ending => ending.IsDue(Now))];

    /// <summary>True when a deployment would renew something, even if nothing else has changed.</summary>
    public bool IsDeployDue => Due.Any(ending => ending.ByDeploy);

    public IEnumerable<string> Warnings => DueLines.Concat(Unread);

    /// <summary>The warnings of a smoke test.</summary>
    public IEnumerable<KeyValuePair<string, string>> Facts =>
        Warnings.Select(line => KeyValuePair.Create(StageOutcome.Warning, line));

    /// <summary>
    /// The text that <c>nightly-issue.sh</c> reads. It is empty when nothing is sure, so that an open issue stays open.
    /// </summary>
    public string ForTheIssue
    {
        get
        {
            if (Due.Count > 0) return string.Join('\n', DueLines);

            return Unread.Count == 0 ? "none" : "";
        }
    }

    private IEnumerable<string> DueLines => Due.Select(ending => $"{ending.Describe(Now)}: {ending.Renewal}");
}
