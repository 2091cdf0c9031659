using System.Net;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Logins;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>
/// Logs in as each declared user with the password from SSM, which is the only way to detect a changed password. Users who manage their own
/// password are skipped.
/// </summary>
internal static class LoginProbe
{
    /// <summary>Adds the logins that do not work to <see cref="ClusterContent.BrokenLogins"/>.</summary>
    /// <returns>False if this run has no permission to read the logins, or the cluster did not respond.</returns>
    public static async Task<bool> ProbeAsync(
        ProvisionedCluster cluster,
        ClusterContent content,
        IReadOnlyList<Definition> declared,
        CancellationToken cancellation)
    {
        var users = declared
            .Where(definition => definition.Id.Kind == Kind.User && definition.Body[DeclaredUsers.OwnPasswordField] is null)
            .Select(user => content.Stored.GetValueOrDefault(user.Id))
            .OfType<Definition>()
            .Where(stored => !stored.IsDisabled)
            .ToList();
        if (users.Count == 0) return true;

        try
        {
            var smokeClient = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
            var smokeLogin = await cluster.LoginAsync(ClusterUse.Smoke, cancellation);
            if (smokeLogin is null) return true;

            // Use a node that has just accepted Quorum's own login, so that a 401 can only mean a wrong password.
            await smokeClient.AuthenticateAsync(cancellation);
            var node = smokeClient.CurrentNode;
            var parameters = users.Select(user => cluster.Secrets.Names.Login(user.Id.Name));
            var logins = users.Zip(await cluster.Secrets.Store.ReadAllAsync(parameters, cancellation));
            var reasons = await Concurrently.SelectAsync(
                logins, each => WhyBrokenAsync(cluster, smokeLogin, node, each.First, each.Second, cancellation), cancellation);
            foreach (var (user, why) in users.Zip(reasons))
            {
                if (why is not null) content.BrokenLogins[user.Id] = why;
            }

            return true;
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            return false;
        }
    }

    private static async Task<string?> WhyBrokenAsync(
        ProvisionedCluster cluster, ClusterLogin smokeLogin, Uri node, Definition user, string? published, CancellationToken cancellation)
    {
        var ssmCredentials = cluster.Secrets.Logins.CredentialsOf(user.Id.Name, published);
        if (ssmCredentials is null) return "its login is missing in SSM";
        if (user.DisabledUsers.Contains(ssmCredentials.User)) return null;

        var login = smokeLogin with
        {
            User = ssmCredentials.User,
            PasswordParameter = cluster.Secrets.Names.UserPassword(ssmCredentials.User),
            Password = ssmCredentials.Password,
        };
        try
        {
            var client = cluster.Connections.Client(login, [node], ClusterConnections.Route.Dedicated);
            await client.AuthenticateAsync(cancellation);
            return null;
        }
        catch (ElasticsearchException refused) when (refused.Status == HttpStatusCode.Unauthorized)
        {
            var account = new Account(user.Id.Name, [.. user.References.Select(role => role.Name)]);
            var hint = account.BuildTarget == nameof(Account.Reader)
                ? $" (if this is intended, set {DeclaredUsers.OwnPasswordField}: true in users.yml)"
                : "";
            return $"its password in Elasticsearch (user name {ssmCredentials.User}) no longer matches the original in SSM{hint}";
        }
    }
}
