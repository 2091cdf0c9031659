using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Verification;

/// <summary>
/// Names the applications that still have the wide rights of an earlier release. It is a warning and no check: they stop no deployment.
/// </summary>
internal static class WideLogins
{
    /// <returns>The outcome, with a warning and a next step for each such application.</returns>
    public static async Task<StageOutcome> AddToAsync(
        StageOutcome outcome, ClusterAccounts accounts, CancellationToken cancellation)
    {
        IReadOnlyList<Account> wide;
        try
        {
            wide = await accounts.WideApplicationsAsync(cancellation);
        }
        catch (ElasticsearchException unread)
        {
            return outcome.With(StageOutcome.Warning, $"the rights of the applications were not checked: {unread.Message}");
        }

        foreach (var account in wide) outcome = outcome.With(StageOutcome.Warning, WhatItMay(account.Name));
        return outcome with { Next = [.. outcome.Next, .. wide.Select(WayToNarrow)] };
    }

    private static string WhatItMay(string name) =>
        $"{name} has the wide rights of an earlier release. By a rollover, clone, split or shrink it can take an index name "
        + "of another application, and then read or block what that one writes";

    private static string WayToNarrow(Account account)
    {
        var command = Advice.To("Application").With("--application-name", account.Name).With("--application-rights", "narrow");
        var way = account.Declared ? $"add \"rights: narrow\" to it in cluster/users.yml, then {Advice.Deploy}" : $"{command}";
        return $"if {account.Name} needs none of those: {way}";
    }
}
