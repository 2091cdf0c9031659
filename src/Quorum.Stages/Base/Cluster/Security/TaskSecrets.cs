using Quorum.Base.Stack.Graph;
using Quorum.Infra.Components;

namespace Quorum.Base.Cluster.Security;

/// <summary>Container variables that ECS fills from SSM. Holds only names, never values.</summary>
/// <param name="Tls">Selects the trusted CAs and the node certificates to use. Null if the cluster has security disabled.</param>
internal sealed record TaskSecrets(InfraOutputs Infra, TlsState? Tls)
{
    /// <summary>
    /// The value of the SSM parameter <c>bootstrapped</c> until the cluster has formed and has a UUID to store there. A placeholder is
    /// needed because SSM rejects empty values and ECS requires the parameter to exist.
    /// </summary>
    public const string NotBootstrapped = "none";

    public const string CertificateVariable = "QUORUM_TLS_CERT";
    public const string SeedHostsVariable = "discovery.seed_hosts", InitialMastersVariable = "QUORUM_INITIAL_MASTER_NODES";

    internal const string HttpsVariable = "QUORUM_HTTPS_CERT";

    /// <summary>The prefix of the variables that the container's entry point adds to the Elasticsearch keystore.</summary>
    private const string KeystorePrefix = "QUORUM_KEYSTORE_";

    private static readonly string[] RescueVariables = ["QUORUM_RESCUE_USER", "QUORUM_NEXT_RESCUE_USER"];

    public SecureSettings Keystore { get; init; } = SecureSettings.None;

    public bool HasTls => Tls is not null;

    public static string BootstrappedParameter(string path) => $"{path}/bootstrapped";

    public IEnumerable<KeyValuePair<string, string>> For(string slot)
    {
        yield return new("QUORUM_BOOTSTRAPPED", Arn(BootstrappedParameter(Infra.ParameterPath)));
        if (Infra.MastersInParameters)
        {
            yield return new(SeedHostsVariable, Arn($"{Infra.ParameterPath}/{Discovery.SeedHosts}"));
            yield return new(InitialMastersVariable, Arn($"{Infra.ParameterPath}/{Discovery.InitialMasters}"));
        }
        var names = new SecretNames(Infra.ParameterPath, Infra.ClusterName);
        foreach (var setting in Keystore.Versions.Keys) yield return new(KeystorePrefix + setting, Arn($"{names.Keystore}/{setting}"));
        if (Tls is null) yield break;
        yield return new("ELASTIC_PASSWORD", Arn(names.ElasticPassword));
        foreach (var (variable, generation) in RescueVariables.Zip(RescueLogin.AcceptedGenerations(Tls)))
            yield return new(variable, Arn(RescueLogin.UsersFileParameter(names, generation)));
        yield return new("QUORUM_TLS_CA", Arn(names.TrustedCas));
        yield return new(CertificateVariable, Arn(names.Certificate(Tls.Certificates, slot)));
        yield return new("QUORUM_TLS_KEY", Arn(names.Key(Tls.Certificates, slot)));
        if (Tls.Https is not { } https) yield break;
        yield return new(HttpsVariable, Arn(names.HttpsCertificate(https)));
        yield return new("QUORUM_HTTPS_KEY", Arn(names.HttpsKey(https)));
    }

    /// <summary>Returns whether a variable holds a certificate or its key.</summary>
    internal static bool IsCertOrKey(string variable) =>
        variable.StartsWith("QUORUM_TLS_", StringComparison.Ordinal)
        || variable.StartsWith("QUORUM_HTTPS_", StringComparison.Ordinal);

    /// <summary>Returns whether a certificate rotation points this variable to a different SSM parameter.</summary>
    internal static bool IsRotated(string variable) => IsCertOrKey(variable) || RescueVariables.Contains(variable);

    /// <summary>Returns the team's secure setting that a variable holds, or null for any other variable.</summary>
    internal static string? SettingIn(string variable)
    {
        if (!variable.StartsWith(KeystorePrefix, StringComparison.Ordinal)) return null;

        var setting = variable[KeystorePrefix.Length..];
        return SecureSettings.IsQuorums(setting) ? null : setting;
    }

    private string Arn(string parameter) => Infra.ParameterArn(parameter);
}
