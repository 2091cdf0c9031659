using System.Security.Cryptography;
using Quorum.Base.Clients.Aws;

namespace Quorum.Base.Cluster.Security;

/// <summary>An emergency superuser that works without the security index, because it is in the nodes' file realm.</summary>
/// <remarks>Replacing this user needs rolling restarts, so Quorum does it as part of a certificate rotation. One restart adds the new user
/// to every node. Quorum then switches to that user, and the next restart removes the old user.</remarks>
internal sealed class RescueLogin(SecretStore store, SecretNames names)
{
    /// <summary>These are the values that Elasticsearch's own <c>pbkdf2</c> uses.</summary>
    private const int Pbkdf2Iterations = 10_000, SaltBytes = 32, KeyBytes = 32;

    private const string Prefix = "quorum-rescue-";

    /// <summary>
    /// Returns the numbers of the emergency superusers that a node must accept, such as 1 for <c>quorum-rescue-1</c>. Quorum rotates this
    /// user together with the certificates, so nodes briefly accept both user 1 and its successor, user 2.
    /// </summary>
    public static int[] AcceptedGenerations(TlsState state) =>
        state.Step == RotationStep.Trust ? [state.Certificates, state.Certificates + 1] : [state.Certificates];

    /// <summary>
    /// Returns the name of the SSM parameter with the emergency superuser's line for Elasticsearch's <c>users</c> file. The parameter is
    /// stored next to the certificates, because IAM roles from older Quorum releases can already read that path.
    /// </summary>
    public static string UsersFileParameter(SecretNames names, int generation) => $"{names.Tls}/{generation}/rescue-user";

    public static string PasswordParameter(SecretNames names, int generation) =>
        names.UserPassword(Prefix + generation);

    public static bool IsPasswordParameter(SecretNames names, string parameter) =>
        parameter.StartsWith(names.UserPassword(Prefix), StringComparison.Ordinal);

    /// <returns>Null if the cluster has no rescue login yet.</returns>
    public async Task<ClusterLogin?> ReadAsync(ClusterLogin replacedLogin, CancellationToken cancellation)
    {
        var state = await store.ReadAsync(names.TlsState, cancellation);
        if (state is null) return null;

        var generation = TlsState.Parse(state, names.Path).Certificates;
        var parameter = PasswordParameter(names, generation);
        var password = await store.ReadAsync(parameter, cancellation);
        if (password is null) return null;

        return replacedLogin with { User = Prefix + generation, PasswordParameter = parameter, Password = password };
    }

    /// <param name="existingParameters">Names of the parameters that exist.</param>
    /// <returns>Names of the created parameters.</returns>
    public async Task<IReadOnlyList<string>> EnsureAsync(
        TlsState state, IReadOnlySet<string> existingParameters, CancellationToken cancellation)
    {
        var created = new List<string>();
        foreach (var generation in AcceptedGenerations(state))
        {
            var parameter = PasswordParameter(names, generation);
            var usersFileParameter = UsersFileParameter(names, generation);

            // Do not generate a password if SSM already has a password hash for this emergency superuser. The nodes have loaded that hash,
            // and would reject a new password.
            if (existingParameters.Contains(usersFileParameter)) continue;

            if (await store.WriteSecretAsync(parameter, Passwords.Make(), overwrite: false, cancellation))
                created.Add(parameter);

            var password = await store.ReadAsync(parameter, cancellation);
            var text = $"{Prefix}{generation}:{Hash(password!)}";
            if (await store.WriteSecretAsync(usersFileParameter, text, overwrite: false, cancellation)) created.Add(usersFileParameter);
        }
        return created;
    }

    /// <summary>Deletes the previous emergency superuser's password from SSM, after a rotation has created a new user.</summary>
    public Task DeletePreviousPasswordAsync(TlsState state, CancellationToken cancellation) =>
        store.DeleteAsync(PasswordParameter(names, state.Certificates - 1), cancellation);

    private static string Hash(string password)
    {
        var salt = RandomNumberGenerator.GetBytes(SaltBytes);
        var key = Rfc2898DeriveBytes.Pbkdf2(password, salt, Pbkdf2Iterations, HashAlgorithmName.SHA512, KeyBytes);
        return $"{{PBKDF2}}{Pbkdf2Iterations}${Convert.ToBase64String(salt)}${Convert.ToBase64String(key)}";
    }
}
