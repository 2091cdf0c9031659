using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Verification;

/// <summary>
/// Names the applications that still have the wide rights of an earlier release. This is a warning and not a check, so
/// they stop no deployment.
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
            var warning = $"the rights of the applications were not checked: {unread.Message}";
            return outcome.Warn(warning);
        }

        foreach (var account in wide) outcome = outcome.Warn(WhatItMay(account.Name));
        return outcome.Advising(Remedy.Join(wide.Select(WayToNarrow)));
    }

    private static string WhatItMay(string name) =>
        $"{name} has the wide rights of an earlier release. By a rollover, clone, split or shrink it can take "
        + "an index name of another application, and then read or block what that one writes";

    private static Remedy WayToNarrow(Account account)
    {
        var condition = $"if {account.Name} needs none of those";
        if (account.Declared)
            return $"{condition}: add \"rights: narrow\" to it in cluster/users.yml, then {Advice.Deploy}";

        var command = Advice.To("Application")
            .With("--application-name", account.Name)
            .With("--application-rights", "narrow");
        return $"{condition}: {command}";
    }
}
