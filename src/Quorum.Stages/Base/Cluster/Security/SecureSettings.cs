using Quorum.Base.Clients.Aws;
using Quorum.Rollout;

namespace Quorum.Base.Cluster.Security;

/// <summary>
/// Elasticsearch's secure settings: what people put below the cluster's <c>…/keystore</c>, and the password for secrets in its state. Holds
/// names and versions, never values: those go from SSM into the container, and from there into its keystore.
/// </summary>
/// <param name="Versions">By setting.</param>
internal sealed record SecureSettings(IReadOnlyDictionary<string, long> Versions)
{
    /// <summary>The container's variable that holds the <see cref="Fingerprint"/>.</summary>
    internal const string Variable = "QUORUM_SECURE_SETTINGS";

    private const string Encryption = "cluster.state.encryption.";
    private const string PasswordId = "quorum";

    /// <summary>An older Elasticsearch does not start with a secure setting that it does not know.</summary>
    private static readonly ElasticsearchVersion EncryptsStateFrom = new(9, 5, 0);

    public static SecureSettings None { get; } = new(new Dictionary<string, long>());

    /// <summary>Changes with each value, which gives the slots a new revision and so a restart.</summary>
    public string Fingerprint =>
        string.Join(',', Versions.OrderBy(each => each.Key, StringComparer.Ordinal).Select(each => $"{each.Key}={each.Value}"));

    internal static bool IsOfTheTeam(SecretNames names, string parameter) =>
        parameter.StartsWith($"{names.Keystore}/", StringComparison.Ordinal)
        && parameter != PasswordParameter(names) && parameter != PasswordIdParameter(names);

    internal static bool IsQuorums(string setting) =>
        setting == "bootstrap.password" || setting.StartsWith(Encryption, StringComparison.Ordinal);

    /// <summary>Names the team's settings that were added, changed or removed since a task definition got that fingerprint.</summary>
    internal IEnumerable<string> ChangedSince(string? fingerprint)
    {
        var differing = Entries(Fingerprint).ToHashSet();
        differing.SymmetricExceptWith(Entries(fingerprint ?? ""));
        return differing.Select(entry => entry.Split('=')[0]).Where(setting => !IsQuorums(setting));
    }

    /// <summary>Reads a <see cref="Fingerprint"/>.</summary>
    internal static SecureSettings Parse(string? fingerprint) => new(Entries(fingerprint ?? "")
        .Select(entry => entry.Split('='))
        .ToDictionary(entry => entry[0], entry => long.TryParse(entry[^1], out var version) ? version : 0));

    private static string[] Entries(string fingerprint) => fingerprint.Split(',', StringSplitOptions.RemoveEmptyEntries);

    internal static string PasswordParameter(SecretNames names) =>
        $"{names.Keystore}/{Encryption}password.{PasswordId}";

    internal static string PasswordIdParameter(SecretNames names) => $"{names.Keystore}/{Encryption}active_password_id";

    public static async Task<SecureSettings> ReadAsync(
        SecretStore store, SecretNames names, ElasticsearchVersion version, CancellationToken cancellation)
    {
        var found = await new KeystoreRemovals(store, names).RemainingVersionsAsync(names.Keystore, cancellation);
        return new(found
            .Select(each => (Setting: each.Key[(names.Keystore.Length + 1)..], Version: each.Value))
            .Where(each => version >= EncryptsStateFrom || !each.Setting.StartsWith(Encryption, StringComparison.Ordinal))
            .ToDictionary(each => each.Setting, each => each.Version, StringComparer.Ordinal));
    }

    /// <summary>One password for all nodes, with which each protects the key of the secrets in the cluster's state on its disk.</summary>
    /// <returns>Names of the created parameters.</returns>
    public static async Task<IReadOnlyList<string>> EnsureEncryptionAsync(
        SecretStore store, SecretNames names, IReadOnlySet<string> there, CancellationToken cancellation)
    {
        var made = new List<string>();
        var password = PasswordParameter(names);
        var active = PasswordIdParameter(names);
        if (!there.Contains(password) && await store.WriteSecretAsync(password, Passwords.Make(), overwrite: false, cancellation))
            made.Add(password);
        if (!there.Contains(active) && await store.WriteAsync(active, PasswordId, overwrite: false, cancellation)) made.Add(active);
        return made;
    }
}
