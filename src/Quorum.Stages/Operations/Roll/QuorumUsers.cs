using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Operations.Roll;

/// <summary>
/// Creates Quorum's own users and roles. This happens before the roll if the cluster responds, and otherwise after the roll.
/// </summary>
internal sealed class QuorumUsers(ProvisionedCluster cluster, IProgress<StageProgress> progress)
{
    private const string FactName = "Users";

    /// <summary>A description of the changes to roles and users. It is null until they have been checked.</summary>
    private string? _changeSummary;

    /// <summary>
    /// Updates the users before the roll, because a new Quorum release may need new permissions. This is skipped if the cluster does not
    /// respond, because the roll may be what fixes the cluster.
    /// </summary>
    public async Task TryEnsureBeforeRollAsync(CancellationToken cancellation)
    {
        if (await cluster.WhyAwayAsync(cancellation) is { } why) progress.Report(new("cluster", $"does not respond: {why}"));
        else await TryEnsureAsync(cancellation);
    }

    /// <summary>
    /// Creates or updates Quorum's Elasticsearch users, unless this run has already done so. The update is postponed if the cluster does
    /// not respond.
    /// </summary>
    public async Task TryEnsureAsync(CancellationToken cancellation)
    {
        if (_changeSummary is not null || !await cluster.HasFormedAsync(cancellation)) return;
        try
        {
            var changed = await EnsureAsync(cancellation);
            if (changed is null) return;

            _changeSummary = changed.Count == 0 ? "up to date" : DescribeChanges(changed);
            progress.Report(new("users", _changeSummary));
        }
        catch (ElasticsearchException unreachable) when (unreachable.IsTemporary)
        {
            // Postpone the update of the users instead of failing. The roll checks for itself whether the cluster is reachable.
            progress.Report(new("users", "postponed", Detail: unreachable.Message));
        }
    }

    /// <summary>Makes the final attempt to update the users. Unlike earlier attempts, it fails if the cluster does not respond.</summary>
    /// <returns>The outcome, with what was changed.</returns>
    /// <exception cref="StepFailedException">The users could not be checked.</exception>
    public async Task<StageOutcome> RequireAsync(StageOutcome outcome, CancellationToken cancellation)
    {
        if (_changeSummary is not null) return outcome.With(FactName, _changeSummary);

        const string failureMessage = "Quorum's users and roles could not be checked or updated";
        var changed = await StepFailedException.WrapFailureAsync(failureMessage, EnsureAsync(cancellation));
        return changed is { Count: > 0 } ? outcome.With(FactName, DescribeChanges(changed)) : outcome;
    }

    private static string DescribeChanges(IReadOnlyList<string> changed) => $"set up {Words.List(changed)}";

    /// <returns>What was changed, or null for a cluster without security.</returns>
    private async Task<IReadOnlyList<string>?> EnsureAsync(CancellationToken cancellation)
    {
        var nodes = await cluster.NodesAsync(cancellation);
        var users = cluster.Secrets.Users(login => cluster.Connect(login, nodes));
        var changed = await users.EnsureAsync(cancellation);

        if (changed is { Count: > 0 }) cluster.ForgetLogins();
        return changed;
    }
}
