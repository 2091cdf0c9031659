using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Features.Verification;

/// <summary>
/// Lists the applications that still have the wide permissions granted by an earlier release. This is only a warning, and never stops a
/// deployment.
/// </summary>
internal static class OverprivilegedLogins
{
    /// <summary>
    /// Adds a warning and advice to the outcome for each application that still has the broader Elasticsearch permissions that an earlier
    /// Quorum release granted.
    /// </summary>
    public static async Task<StageOutcome> AddToAsync(
        StageOutcome outcome, ClusterAccounts accounts, CancellationToken cancellation)
    {
        try
        {
            var overprivileged = await accounts.ApplicationsWithWideRightsAsync(cancellation);
            return outcome.Warn(overprivileged.Select(account => Problem.Warning(WarningFor(account.Name), AdviceToNarrow(account))));
        }
        catch (ElasticsearchException failure)
        {
            var warning = $"the permissions of the applications were not checked: {failure.Message}";
            return outcome.Warn(warning);
        }
    }

    private static string WarningFor(string name) =>
        $"{name} has the wide permissions of an earlier Quorum release. "
        + "It can name another application's index as the target of a rollover, clone, split or shrink, "
        + "and then read or block that application's writes";

    private static Remedy AdviceToNarrow(Account account)
    {
        var condition = $"if {account.Name} does not call the rollover, clone, split or shrink API itself "
            + "(lifecycle policies are not affected)";
        if (account.Declared)
            return $"{condition}: add \"rights: narrow\" to its entry in cluster/users.yml, then run {Advice.Deploy}";

        var command = Advice.To("Application")
            .With("--application-name", account.Name)
            .With("--application-rights", "narrow");
        return $"{condition}: {command}";
    }
}
