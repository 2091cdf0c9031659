using System.Net;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Logins;

/// <summary>
/// Manages the pipeline's roles and users in the cluster, and the names of the present users in SSM. Needs the superuser.
/// </summary>
/// <param name="connect">Makes a client for a login.</param>
internal sealed class ClusterUsers(
    SecretStore store, SecretNames names, LoginReader logins, Func<ClusterLogin, ElasticsearchClient> connect)
{
    internal bool HasKibana { get; init; }

    /// <summary>Creates and updates the roles and users that this version of the pipeline needs.</summary>
    /// <returns>What changed; empty when nothing did. Null when this Elasticsearch has no users.</returns>
    public async Task<IReadOnlyList<string>?> EnsureAsync(CancellationToken cancellation)
    {
        if (await AdminAsync(cancellation) is not { } login) return null;
        var admin = connect(login);
        var changed = new List<string>();
        var actives = await Task.WhenAll(
            ClusterRoles.All.Select(each => store.ReadAsync(names.ActiveUser(ClusterRoles.Of(each.Use)), cancellation)));
        // All at once: through the bastion each turn takes a second or two.
        var accounts = new ClusterAccounts(store, names, admin).UpdateRolesAsync(HasKibana, cancellation);
        var own = Task.WhenAll(ClusterRoles.All.Select(LookAsync));
        await Task.WhenAll(own, accounts);
        foreach (var (use, role, active, put, hasUser) in await own)
        {
            if (put) changed.Add($"role {role.Name}");
            if (!hasUser) changed.Add($"user {await SwitchAsync(login, use, role, active, cancellation)}");
        }
        changed.AddRange((await accounts).Select(role => $"role {role}"));
        return changed;

        async Task<(ClusterUse, ClusterRole, string?, bool, bool)> LookAsync((ClusterUse Use, ClusterRole Role) each, int number)
        {
            var (role, active) = (each.Role, actives[number]);
            var putting = admin.PutRoleIfOtherAsync(role.Name, role.ToJson(), cancellation);
            var hasUser = active is not null && await admin.HasUserAsync(active, role.Name, cancellation);
            var canLogIn = hasUser && await store.ReadAsync(names.UserPassword(active!), cancellation) is not null;
            return (each.Use, role, active, await putting, canLogIn);
        }
    }

    /// <param name="done">The users that an interrupted run has put in use. They stay.</param>
    internal async Task<IReadOnlyList<string>> RotateAsync(IReadOnlyList<string> done, CancellationToken cancellation)
    {
        var login = await AdminAsync(cancellation)
            ?? throw new StageException(
                "This cluster has no users whose passwords could be rotated.",
                "no action is needed: this cluster's Elasticsearch has no x-pack security");
        var admin = connect(login);
        var now = new List<string>();
        foreach (var (use, role) in ClusterRoles.All)
        {
            await admin.PutRoleIfOtherAsync(role.Name, role.ToJson(), cancellation);
            var active = await store.ReadAsync(names.ActiveUser(ClusterRoles.Of(use)), cancellation);
            var isDone = active is not null && done.Contains(active);
            now.Add(isDone ? active! : await SwitchAsync(login, use, role, active, cancellation));
        }
        await store.WriteSecretAsync(names.NextElasticPassword, Passwords.Make(), overwrite: false, cancellation);
        await TakeNextAsync(login, cancellation);
        return [.. now, LoginReader.Superuser];
    }

    /// <summary>
    /// Removes users that are no longer in use, with their passwords. Call it when every process that may still use them has ended.
    /// </summary>
    public async Task RetireAsync(CancellationToken cancellation)
    {
        var login = await AdminAsync(cancellation);
        foreach (var (use, _) in ClusterRoles.All)
        {
            var active = await store.ReadAsync(names.ActiveUser(ClusterRoles.Of(use)), cancellation);
            var (a, b) = ClusterRoles.Users(use);
            var old = active == a ? b : a;
            if (active is null || login is null) continue;
            await connect(login).DeleteUserAsync(old, cancellation);
            await store.DeleteAsync(names.UserPassword(old), cancellation);
        }
    }

    // First the password is written to SSM and to the cluster and tried, then SSM names the user. A run that ends in between leaves the
    // former user in use, and the next run starts again with the same one.
    private async Task<string> SwitchAsync(
        ClusterLogin login, ClusterUse use, ClusterRole role, string? active, CancellationToken cancellation)
    {
        var (a, b) = ClusterRoles.Users(use);
        var next = active == a ? b : a;
        var password = Passwords.Make();
        await store.WriteSecretAsync(names.UserPassword(next), password, overwrite: true, cancellation);
        await connect(login).PutUserAsync(next, new SecretInBody(names.UserPassword(next), password), role.Name, cancellation);
        await TryAsync(login with { User = next, PasswordParameter = names.UserPassword(next), Password = password }, cancellation);
        await store.WriteAsync(names.ActiveUser(ClusterRoles.Of(use)), next, overwrite: true, cancellation);
        return next;
    }

    private async Task TryAsync(ClusterLogin login, CancellationToken cancellation)
    {
        try
        {
            await connect(login).AuthenticateAsync(cancellation);
        }
        catch (ElasticsearchException e) when (e.Status == HttpStatusCode.Unauthorized)
        {
            throw new StageException(
                $"The cluster refuses the new password that Quorum has just set for its own user {login.User} "
                    + $"({login.PasswordParameter}): {e.Reason}",
                "run the command again to try with another password; until then, Quorum keeps using its previous credentials");
        }
    }

    /// <summary>
    /// The superuser's login; null when this Elasticsearch has no users. Completes an interrupted change of its password.
    /// </summary>
    private async Task<ClusterLogin?> AdminAsync(CancellationToken cancellation)
    {
        var (login, next) = await Concurrently.BothAsync(
            logins.ReadAsync(ClusterUse.Admin, cancellation), store.ReadAsync(names.NextElasticPassword, cancellation));
        if (login is null) return null;
        try
        {
            if (next is null) return await connect(login).AuthenticateAsync(cancellation) is null ? null : login;
            await TakeNextAsync(login, cancellation);
            return login with { Password = next };
        }
        catch (ElasticsearchException e) when (e.Status == HttpStatusCode.Unauthorized)
        {
            var store = ShellCommand.Of(
                $"aws ssm put-parameter --type SecureString --overwrite --name {login.PasswordParameter} --value file://FILE");
            throw new StageException(
                $"The cluster refuses the password of {login.User} in {login.PasswordParameter}: {e.Reason}",
                $"if the stored password is wrong, delete that SSM parameter, then let Quorum reset it: {Advice.ProvisionInfra}\n"
                    + $"or store the correct password, if you know it: {store}\n"
                    + $"or run elasticsearch-reset-password on a node, and store the new password in the same way");
        }
    }

    /// <summary>SSM gives up the present password only when the cluster has confirmed the change to the next.</summary>
    private async Task TakeNextAsync(ClusterLogin login, CancellationToken cancellation)
    {
        if (await store.ReadAsync(names.NextElasticPassword, cancellation) is not { } next) return;
        var secret = new SecretInBody(names.NextElasticPassword, next);
        try
        {
            await connect(login).ChangePasswordAsync(login.User, secret, cancellation);
        }
        catch (ElasticsearchException e) when (e.Status == HttpStatusCode.Unauthorized)
        {
            // An interrupted run may have changed it already. The refusal does not prove that: it has other causes too.
            var changer = login with { PasswordParameter = secret.Parameter, Password = next };

            // Both parameters have the same value when the present password was lost. Then nobody knows it.
            if (login.Password == next)
                changer = await new RescueLogin(store, names).ReadAsync(login, cancellation) ?? changer;

            await connect(changer).ChangePasswordAsync(login.User, secret, cancellation);
        }
        await store.WriteSecretAsync(names.ElasticPassword, next, overwrite: true, cancellation);
        await store.DeleteAsync(names.NextElasticPassword, cancellation);
    }
}
