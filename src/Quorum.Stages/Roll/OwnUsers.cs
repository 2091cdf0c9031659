using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Logins;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Roll;

/// <summary>Makes Quorum's own users and roles: before the roll where the cluster answers, and else after it.</summary>
internal sealed class OwnUsers(ProvisionedCluster cluster, IProgress<StageProgress> progress)
{
    private const string Fact = "Users";

    /// <summary>What was changed of roles and users. It is null until they could be checked.</summary>
    private string? _result;

    /// <summary>A new release may need new permissions for its roll. A cluster that does not answer may need the roll first.</summary>
    public async Task TryBeforeTheRollAsync(CancellationToken cancellation)
    {
        if (await cluster.WhyAwayAsync(cancellation) is { } why) progress.Report(new("cluster", $"does not answer: {why}"));
        else await TryAsync(cancellation);
    }

    /// <summary>Checks the users unless that is done. It puts them off while the cluster does not answer.</summary>
    public async Task TryAsync(CancellationToken cancellation)
    {
        if (_result is not null || !await cluster.HasFormedAsync(cancellation)) return;
        try
        {
            var changed = await EnsureAsync(cancellation);
            if (changed is null) return;

            _result = changed.Count == 0 ? "as they should be" : Made(changed);
            progress.Report(new("users", _result));
        }
        catch (ElasticsearchException away) when (away.IsTemporary)
        {
            // The roll decides what to do with a cluster that does not answer.
            progress.Report(new("users", "later", Detail: away.Message));
        }
    }

    /// <summary>Gives the users their last turn, in which a failure counts.</summary>
    /// <returns>The outcome, with what was changed.</returns>
    /// <exception cref="UndoneException">The users could not be checked.</exception>
    public async Task<StageOutcome> RequireAsync(StageOutcome outcome, CancellationToken cancellation)
    {
        if (_result is not null) return outcome.With(Fact, _result);

        const string undone = "Quorum's users and roles are not checked";
        var changed = await UndoneException.OnFailureAsync(undone, EnsureAsync(cancellation));
        return changed is { Count: > 0 } ? outcome.With(Fact, Made(changed)) : outcome;
    }

    private static string Made(IReadOnlyList<string> changed) => $"made {Words.List(changed)}";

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
