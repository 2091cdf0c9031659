using Quorum.Foundation;

namespace Quorum.Base.Cluster.Expiry;

/// <summary>The list of everything that expires, shared by <c>Status</c>, <c>Plan</c> and the smoke test.</summary>
/// <param name="All">The items, sorted by expiry time with the earliest first.</param>
/// <param name="ReadErrors">One sentence for each part of the list that could not be read.</param>
internal sealed record ExpiryList(DateTimeOffset Now, IReadOnlyList<ExpiringItem> All, IReadOnlyList<string> ReadErrors)
{
    public IReadOnlyList<ExpiringItem> Due => [.. All.Where(item => item.IsDue(Now))];

    /// <summary>True when a deployment would renew something, even if nothing else has changed.</summary>
    public bool IsDeployDue => Due.Any(item => item.ByDeploy);

    /// <summary>The branch on which a workflow must start that deployment, because AWS refuses all others. Null if it is unknown.</summary>
    public string? TrustedBranch { get; init; }

    public IEnumerable<string> Warnings => DueLines.Concat(ReadErrors);

    /// <summary>The expiry warnings, as entries for the smoke test's report.</summary>
    public IEnumerable<KeyValuePair<string, string>> Facts =>
        Warnings.Select(line => KeyValuePair.Create(StageOutcome.Warning, line));

    /// <summary>
    /// The input of <c>nightly-issue.sh</c>, which maintains a GitHub issue about what expires soon. The text lists the items that need
    /// renewal, or is "none". If an incomplete check found no such item, the text is empty, and the script does not close the issue.
    /// </summary>
    public string IssueText
    {
        get
        {
            if (Due.Count > 0) return string.Join('\n', DueLines);

            return ReadErrors.Count == 0 ? "none" : "";
        }
    }

    private IEnumerable<string> DueLines => Due.Select(item => $"{item.Describe(Now)}: {item.Renewal}");
}
