using Quorum.Secrets;

namespace Quorum.Cluster.Losses;

/// <summary>An application's password is in its login and under its user's name. Either restores the other.</summary>
internal static class LoginCopies
{
    /// <summary>A login with two users is left out, because only the lost login said which one is current.</summary>
    public static IEnumerable<(string Account, string Lost)> Missing(SecretNames names, IReadOnlySet<string> there)
    {
        foreach (var account in Accounts(names, there))
        {
            var passwords = ClusterAccounts.Twins(account).Select(names.UserPassword).Count(there.Contains);
            var hasLogin = there.Contains(names.Login(account));

            if (hasLogin && passwords == 0) yield return (account, $"{names.UserPassword(account)}-*");
            if (!hasLogin && passwords == 1) yield return (account, names.Login(account));
        }
    }

    public static async Task RestoreAsync(
        ClusterSecrets secrets, IReadOnlySet<string> there, CancellationToken cancellation)
    {
        var store = secrets.Store;
        var names = secrets.Names;
        foreach (var (account, _) in Missing(names, there))
        {
            var login = await secrets.Logins.CredentialsAsync(account, cancellation);
            if (login is not null)
            {
                var parameter = names.UserPassword(login.User);
                await store.WriteSecretAsync(parameter, login.Password, overwrite: false, cancellation);
                continue;
            }

            var user = ClusterAccounts.Twins(account).Single(twin => there.Contains(names.UserPassword(twin)));
            var password = await store.ReadAsync(names.UserPassword(user), cancellation);
            await store.WriteSecretAsync(names.Login(account), $"{user}:{password}", overwrite: false, cancellation);
        }
    }

    private static IEnumerable<string> Accounts(SecretNames names, IReadOnlySet<string> there)
    {
        var ofUsers = Below(names.UserPassword(""), there)
            .Where(user => user is [.., '-', 'a' or 'b'] && !user.StartsWith("quorum-", StringComparison.Ordinal))
            .Select(user => user[..^2]);
        return Below(names.Login(""), there).Union(ofUsers).Order(StringComparer.Ordinal);
    }

    private static IEnumerable<string> Below(string folder, IEnumerable<string> names) => names
        .Where(name => name.StartsWith(folder, StringComparison.Ordinal))
        .Select(name => name[folder.Length..])
        .Where(rest => !rest.Contains('/'));
}
