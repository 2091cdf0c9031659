using System.Security.Cryptography;
using Quorum.Secrets;

namespace Quorum.Cluster.Security;

/// <summary>
/// A superuser in the nodes' file realm, which needs no security index. Each generation of certificates has its own.
/// Nodes learn the next one in the first roll of a rotation and forget the former in the second, so all of them know
/// that of the present generation.
/// </summary>
internal sealed class RescueLogin(SecretStore store, SecretNames names)
{
    /// <summary>These are the values that Elasticsearch's own <c>pbkdf2</c> uses.</summary>
    private const int Rounds = 10_000, SaltBytes = 32, KeyBytes = 32;

    private const string Prefix = "quorum-rescue-";

    /// <summary>The generations that a node must know.</summary>
    public static int[] Generations(TlsState state) =>
        state.Step == RotationStep.Trust ? [state.Certificates, state.Certificates + 1] : [state.Certificates];

    /// <summary>
    /// Returns the parameter that holds the line for the file <c>users</c>. It is beside the certificates, and the
    /// password is beside the other passwords, because the IAM roles of every release may read there.
    /// </summary>
    public static string LineParameter(SecretNames names, int generation) => $"{names.Tls}/{generation}/rescue-user";

    public static string PasswordParameter(SecretNames names, int generation) =>
        names.UserPassword(Prefix + generation);

    public static bool IsPassword(SecretNames names, string parameter) =>
        parameter.StartsWith(names.UserPassword(Prefix), StringComparison.Ordinal);

    /// <returns>Null when the cluster has none yet.</returns>
    public async Task<ClusterLogin?> ReadAsync(ClusterLogin instead, CancellationToken cancellation)
    {
        var state = await store.ReadAsync(names.TlsState, cancellation);
        if (state is null) return null;

        var generation = TlsState.Parse(state).Certificates;
        var parameter = PasswordParameter(generation);
        var password = await store.ReadAsync(parameter, cancellation);
        if (password is null) return null;

        return instead with { User = Prefix + generation, PasswordParameter = parameter, Password = password };
    }

    /// <param name="there">Names of the parameters that exist.</param>
    /// <returns>Names of the created parameters.</returns>
    public async Task<IReadOnlyList<string>> EnsureAsync(
        TlsState state, IReadOnlySet<string> there, CancellationToken cancellation)
    {
        var made = new List<string>();
        foreach (var generation in Generations(state))
        {
            var parameter = PasswordParameter(generation);
            var line = LineParameter(names, generation);

            // The password is written first. If it is lost later, the nodes would not know another one.
            if (there.Contains(line)) continue;

            if (await store.WriteSecretAsync(parameter, Passwords.Make(), overwrite: false, cancellation))
                made.Add(parameter);

            var password = await store.ReadAsync(parameter, cancellation);
            var text = $"{Prefix}{generation}:{Hash(password!)}";
            if (await store.WriteSecretAsync(line, text, overwrite: false, cancellation)) made.Add(line);
        }
        return made;
    }

    /// <summary>Deletes the password of the generation before this one. Its line goes with its certificates.</summary>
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
