using System.Security.Cryptography;
using Quorum.Secrets;

namespace Quorum.Cluster.Security;

/// <summary>
/// A superuser in the nodes' file realm, which works without the security index. Each certificate rotation replaces this user: the first
/// roll adds the new user, and the second roll removes the old user. Every node therefore always accepts the current user.
/// </summary>
internal sealed class RescueLogin(SecretStore store, SecretNames names)
{
    /// <summary>These are the values that Elasticsearch's own <c>pbkdf2</c> uses.</summary>
    private const int Rounds = 10_000, SaltBytes = 32, KeyBytes = 32;

    private const string Prefix = "quorum-rescue-";

    /// <summary>Returns the numbers of the rescue users that a node must accept. Each certificate rotation creates a new number.</summary>
    public static int[] Generations(TlsState state) =>
        state.Step == RotationStep.Trust ? [state.Certificates, state.Certificates + 1] : [state.Certificates];

    /// <summary>
    /// Returns the name of the SSM parameter that holds the rescue user's entry for Elasticsearch's <c>users</c> file. The entry is stored
    /// under the certificates' path, and the password under the passwords' path. IAM roles that older Quorum releases created can already
    /// read both paths.
    /// </summary>
    public static string LineParameter(SecretNames names, int generation) => $"{names.Tls}/{generation}/rescue-user";

    public static string PasswordParameter(SecretNames names, int generation) =>
        names.UserPassword(Prefix + generation);

    public static bool IsPassword(SecretNames names, string parameter) =>
        parameter.StartsWith(names.UserPassword(Prefix), StringComparison.Ordinal);

    /// <returns>Null if the cluster has no rescue login yet.</returns>
    public async Task<ClusterLogin?> ReadAsync(ClusterLogin instead, CancellationToken cancellation)
    {
        var state = await store.ReadAsync(names.TlsState, cancellation);
        if (state is null) return null;

        var generation = TlsState.Parse(state, names.Path).Certificates;
        var parameter = PasswordParameter(generation);
        var password = await store.ReadAsync(parameter, cancellation);
        if (password is null) return null;

        return instead with { User = Prefix + generation, PasswordParameter = parameter, Password = password };
    }

    /// <param name="existing">Names of the parameters that exist.</param>
    /// <returns>Names of the created parameters.</returns>
    public async Task<IReadOnlyList<string>> EnsureAsync(
        TlsState state, IReadOnlySet<string> existing, CancellationToken cancellation)
    {
        var created = new List<string>();
        foreach (var generation in Generations(state))
        {
            var parameter = PasswordParameter(generation);
            var line = LineParameter(names, generation);

            // If SSM has the user's entry for the users file, the password was already created. A lost password is not replaced, because
            // the nodes would not accept a new one.
            if (existing.Contains(line)) continue;

            if (await store.WriteSecretAsync(parameter, Passwords.Make(), overwrite: false, cancellation))
                created.Add(parameter);

            var password = await store.ReadAsync(parameter, cancellation);
            var text = $"{Prefix}{generation}:{Hash(password!)}";
            if (await store.WriteSecretAsync(line, text, overwrite: false, cancellation)) created.Add(line);
        }
        return created;
    }

    /// <summary>
    /// Deletes the rescue password from before the certificate rotation. The user's entry for the <c>users</c> file is deleted separately,
    /// with the old certificates.
    /// </summary>
    public Task RetireAsync(TlsState state, CancellationToken cancellation) =>
        store.DeleteAsync(PasswordParameter(state.Certificates - 1), cancellation);

    private string PasswordParameter(int generation) => PasswordParameter(names, generation);

    private static string Hash(string password)
    {
        var salt = RandomNumberGenerator.GetBytes(SaltBytes);
        var key = Rfc2898DeriveBytes.Pbkdf2(password, salt, Rounds, HashAlgorithmName.SHA512, KeyBytes);
        return $"{{PBKDF2}}{Rounds}${Convert.ToBase64String(salt)}${Convert.ToBase64String(key)}";
    }
}
