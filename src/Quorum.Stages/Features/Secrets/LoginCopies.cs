using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Logins;

namespace Quorum.Features.Secrets;

/// <summary>
/// Recreates a deleted SSM parameter that held an application's password. Each password is stored twice, under <c>logins/</c> and under
/// <c>users/</c>, so the remaining parameter supplies the value.
/// </summary>
internal static class LoginCopies
{
    /// <summary>
    /// Returns the deleted password parameters that can be recreated from their duplicates in SSM. A login in the middle of a password
    /// rotation is left out, because it has two passwords and Quorum cannot tell which is current.
    /// </summary>
    /// <param name="loginsBeingChanged">Logins to ignore, because an unfinished command is still changing their parameters.</param>
    public static IEnumerable<(string Account, string LostParameter)> FindRecoverable(
        SecretNames names, IReadOnlySet<string> existing, IReadOnlyList<string> loginsBeingChanged)
    {
        foreach (var account in Accounts(names, existing).Except(loginsBeingChanged))
        {
            var passwordCount = ClusterAccounts.UserNamesOf(account).Select(names.UserPassword).Count(existing.Contains);
            var hasLogin = existing.Contains(names.Login(account));

            if (hasLogin && passwordCount == 0) yield return (account, $"{names.UserPassword(account)}-*");
            if (!hasLogin && passwordCount == 1) yield return (account, names.Login(account));
        }
    }

    /// <summary>Returns the names of the Elasticsearch logins, such as "shop", that an unfinished command is changing.</summary>
    public static async Task<IReadOnlyList<string>> LoginsBeingChangedAsync(
        StageContext context, CancellationToken cancellation)
    {
        var unfinishedWork = await AwsFailures.OrElse(_ => null, () => context.UnfinishedWorkStore.ReadAsync(cancellation)) ?? [];
        return [.. unfinishedWork.Select(work => work.ValueOf($"--{work.Command}-name".ToLowerInvariant())).OfType<string>()];
    }

    public static async Task RestoreAsync(ClusterSecrets secrets, LostParameters lost, CancellationToken cancellation)
    {
        var existing = lost.Existing;
        var store = secrets.Store;
        var names = secrets.Names;
        foreach (var (account, _) in FindRecoverable(names, existing, lost.LoginsBeingChanged))
        {
            var login = await secrets.Logins.CredentialsAsync(account, cancellation);
            if (login is not null)
            {
                var parameter = names.UserPassword(login.User);
                await store.WriteSecretAsync(parameter, login.Password, overwrite: false, cancellation);
                continue;
            }

            var user = ClusterAccounts.UserNamesOf(account).Single(name => existing.Contains(names.UserPassword(name)));
            var password = await store.ReadAsync(names.UserPassword(user), cancellation);
            await store.WriteSecretAsync(names.Login(account), $"{user}:{password}", overwrite: false, cancellation);
        }
    }

    private static IEnumerable<string> Accounts(SecretNames names, IReadOnlySet<string> existing)
    {
        var accountsWithPassword = NamesUnder(names.UserPassword(""), existing)
            .Where(user => user is [.., '-', 'a' or 'b'] && !user.StartsWith("quorum-", StringComparison.Ordinal))
            .Select(user => user[..^2]);
        return NamesUnder(names.Login(""), existing).Union(accountsWithPassword).Order(StringComparer.Ordinal);
    }

    private static IEnumerable<string> NamesUnder(string folder, IEnumerable<string> names) => names
        .Where(name => name.StartsWith(folder, StringComparison.Ordinal))
        .Select(name => name[folder.Length..])
        .Where(rest => !rest.Contains('/'));
}
