using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Declarations;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>The people who can log in although the checkout's commits have removed them from <c>users.yml</c>.</summary>
internal sealed record Leavers(IReadOnlyList<string> Names)
{
    /// <summary>The text from which <c>nightly-issue.sh</c> updates the GitHub issue about them.</summary>
    public string IssueText => Names is [] ? "none" : $"{Words.List(Names)} can still log in, although removed from cluster/users.yml";

    /// <summary>Needs only the nightly role. A person whom a hotfix added is no leaver, because these commits never had them.</summary>
    public static async Task<Leavers> FindAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var context = cluster.Context;
        var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
        if (await client.AuthenticateAsync(cancellation) is null) return new([]);

        var users = await client.UsersAsync([], cancellation);
        var people = ClusterAccounts.Of(users.Where(user => user.Enabled)).Where(account => account is { Declared: true, IsPerson: true });
        var absent = people.Select(person => new Id(Kind.User, person.Name)).Except(context.Desired.Users.Select(each => each.Id));

        var record = await context.Deployed.ReadRecordAsync(cancellation);
        using var reader = new ForeignChangeReader(context, record, MainBranch.Of(context.Settings).IsJobOnMain, Advice.Rerun);
        return new([.. absent.Where(reader.HasRemoved).Select(id => id.Name)]);
    }
}
