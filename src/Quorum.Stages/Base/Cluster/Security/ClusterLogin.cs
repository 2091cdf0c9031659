using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Sharing;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Security;

/// <summary>Why a stage talks to the cluster. Each use has a user with only the rights it needs.</summary>
internal enum ClusterUse
{
    /// <summary>Read only: smoke test and status.</summary>
    Smoke,

    /// <summary>Roll, proof, snapshots.</summary>
    Deploy,

    /// <summary>The restore drill, which compares an index's documents with those that were restored.</summary>
    Drill,

    /// <summary>The slots themselves, which report what the alarms watch.</summary>
    Metrics,

    /// <summary>The superuser: manages the other users, and does everything until they exist.</summary>
    Admin,
}

/// <summary>
/// Our user in the cluster and the CAs that we trust. The bastion gets only the parameters' names and reads the values itself.
/// </summary>
/// <param name="PasswordParameter">SecureString with the user's password.</param>
/// <param name="CaParameter">Parameter with <paramref name="CaPem"/>.</param>
/// <param name="CaPem">One CA, or two while certificates are rotated.</param>
/// <param name="Password">Registered for redaction when it was read.</param>
internal sealed record ClusterLogin(string User, string PasswordParameter, string CaParameter, string CaPem, string Password)
{
    public ClusterCredentials Credentials => new(User, Password);

    /// <summary>A login that trusts the same CAs, but sends no user or password.</summary>
    internal ClusterLogin Anonymous => this with { User = "", PasswordParameter = "", Password = "" };

    internal ClusterCredentials? CredentialsUnlessAnonymous => User == "" ? null : Credentials;

    /// <summary>False for an application or a reader.</summary>
    internal bool IsOurs => User == LoginReader.Superuser || User.StartsWith("quorum-", StringComparison.Ordinal);

    internal string Curl(Uri url, string caFile, string region, int tunnel, string aws)
    {
        var read =
            $"{aws} --region {region} ssm get-parameter --with-decryption --name {PasswordParameter} --query Parameter.Value --output text"
            + $" | sed 's/.*/user = \"{User}:&\"/'";
        var ca = ShellSyntax.Posix.Quote(caFile);
        return $"curl --noproxy '*' --connect-to {url.Authority}:127.0.0.1:{tunnel} --cacert {ca} -K <({read}) '{url}'";
    }

    /// <summary>Without the password, so that no log can show it.</summary>
    public override string ToString() => $"{User} ({PasswordParameter})";
}

/// <summary>Reads a stage's user, password and CA from SSM.</summary>
internal sealed class LoginReader(SecretStore store, SecretNames names)
{
    public const string Superuser = "elastic";

    /// <summary>Null when the cluster has no security: then it uses plain HTTP and no user.</summary>
    /// <exception cref="StageException">A part is missing.</exception>
    public async Task<ClusterLogin?> ReadAsync(ClusterUse use, CancellationToken cancellation)
    {
        if (await store.ReadPlainAsync(names.TlsState, cancellation) is null) return null;
        var casRead = NeedAsync(names.TrustedCas, $"recreate the parameter: {Advice.ProvisionInfra}", cancellation);
        var (cas, (user, parameter)) = await Concurrently.BothAsync(casRead, UserAsync(use, cancellation));
        var wayOut = user == Superuser
            ? $"let Quorum set a new password, using its rescue login (an emergency superuser): {Advice.ProvisionInfra}"
            : $"create new passwords: {Advice.RotateSecrets}";
        return new(user, parameter, names.TrustedCas, cas, await NeedAsync(parameter, wayOut, cancellation));
    }

    /// <summary>The published login of an application or a person; null when there is none.</summary>
    public async Task<ClusterCredentials?> CredentialsAsync(string account, CancellationToken cancellation) =>
        CredentialsOf(account, await store.ReadAsync(names.Login(account), cancellation));

    /// <param name="published">The value of the login's parameter, or null if it does not exist.</param>
    public ClusterCredentials? CredentialsOf(string account, string? published) =>
        published?.Split(':', 2) switch
        {
            null => null,
            [var user, var password] when user == $"{account}-a" || user == $"{account}-b" => new(user, password),
            _ => throw new StageException(
                $"The SSM parameter {names.Login(account)} does not contain a valid login for {account}.",
                $"delete the parameter, then rerun the command that created this login (Deploy, if {account} is in cluster/users.yml)"),
        };

    /// <returns>Null when the cluster has no security.</returns>
    /// <exception cref="StageException">The application or person has no login.</exception>
    internal async Task<ClusterLogin?> OfAccountAsync(string account, CancellationToken cancellation)
    {
        if (await store.ReadAsync(names.TrustedCas, cancellation) is not { } cas) return null;
        var (user, password) = await CredentialsAsync(account, cancellation)
            ?? throw new StageException($"{account} has no login in SSM.", $"list the existing logins: {Advice.To("Application")}");
        return new(user, names.UserPassword(user), names.TrustedCas, cas, password);
    }

    // Until the cluster has formed and its users exist, there is only the superuser.
    private async Task<(string User, string Parameter)> UserAsync(ClusterUse use, CancellationToken cancellation)
    {
        // Before that, SSM may still name a user of an earlier cluster that is gone.
        var formed =
            await store.ReadPlainAsync(TaskSecrets.BootstrappedParameter(names.Path), cancellation)
            is not (null or TaskSecrets.NotBootstrapped);
        if (formed
            && use != ClusterUse.Admin
            && await store.ReadAsync(names.ActiveUser(ClusterRoles.Of(use)), cancellation) is { } user)
            return (user, names.UserPassword(user));
        return (Superuser, names.ElasticPassword);
    }

    private async Task<string> NeedAsync(string name, string wayOut, CancellationToken cancellation) =>
        await store.ReadAsync(name, cancellation)
        ?? throw new StageException($"The SSM parameter {name} is missing, and a cluster with security enabled needs it.", wayOut);
}
