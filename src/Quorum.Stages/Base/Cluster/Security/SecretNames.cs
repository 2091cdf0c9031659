namespace Quorum.Base.Cluster.Security;

/// <summary>
/// Names of the SSM parameters with certificates, keys and passwords. ECS, the bastion and the pipeline must agree on them.
/// </summary>
/// <param name="Path">E.g. <c>/quorum/quorum-local</c>; the slots and the bastion may read parts of it.</param>
/// <param name="ClusterName">E.g. <c>quorum-local</c>.</param>
internal sealed record SecretNames(string Path, string ClusterName)
{
    /// <summary>Replaces the path in a message that is written without knowing the cluster.</summary>
    internal const string PathPlaceholder = "/quorum/<cluster>";

    /// <summary>The advice for a parameter that somebody has overwritten with an invalid value.</summary>
    internal const string RestorePreviousValue = "restore the parameter's previous value, which SSM keeps in the parameter's history";

    /// <summary>CAs that clients and nodes trust, PEM: one, or two during a rotation. Not secret, so a plain String.</summary>
    public string TrustedCas => $"{Path}/ca-certificate";

    /// <summary>
    /// Password of the built-in superuser. A new node uses it as bootstrap password; later the one in the cluster counts.
    /// </summary>
    public string ElasticPassword => $"{Path}/elastic-password";

    /// <summary>The next password of <c>elastic</c> during a change: whoever is refused with the present one tries this.</summary>
    public string NextElasticPassword => $"{Path}/elastic-password-next";

    /// <summary>Folder of Elasticsearch's secure settings, each named as the setting.</summary>
    public string Keystore => $"{Path}/keystore";

    /// <summary>
    /// The generation of trust and certificates that the slots should have (<see cref="TlsState"/>). Written last: it switches security on.
    /// </summary>
    public string TlsState => $"{Path}/tls/state";

    /// <summary>Folder of all certificates and keys of the slots.</summary>
    public string Tls => $"{Path}/tls";

    public string Certificate(int generation, string slot) => $"{Tls}/{generation}/{slot}/certificate";

    /// <summary>PKCS#8, PEM.</summary>
    public string Key(int generation, string slot) => $"{Tls}/{generation}/{slot}/key";

    /// <summary>Folder of one of the team's own HTTPS certificates, as the nodes get it.</summary>
    public string Https(string id) => $"{Tls}/https/{id}";

    public string HttpsCertificate(string id) => $"{Https(id)}/certificate";

    public string HttpsKey(string id) => $"{Https(id)}/key";

    public string HttpsCa(string id) => $"{Https(id)}/ca";

    /// <summary>Folder of the passwords of all users except the superuser.</summary>
    public string Users => $"{Path}/users";

    /// <summary>Name of the role's present user. Changing it switches user and password at once.</summary>
    /// <param name="role"><c>deploy</c>, <c>smoke</c>, <c>drill</c> or <c>metrics</c>.</param>
    public string ActiveUser(string role) => $"{Users}/{role}";

    public string UserPassword(string user) => $"{Users}/{user}";

    /// <summary>Folder of the logins of applications and people.</summary>
    public string Logins => $"{Path}/logins";

    /// <summary><c>user:password</c> in one parameter, so that a task that starts during a rotation gets a matching pair.</summary>
    public string Login(string account) => $"{Logins}/{account}";

    /// <summary>Exists while the login is disabled, so that a restore of the users cannot enable it.</summary>
    internal string Disabled(string account) => $"{Login(account)}/disabled";

    /// <summary>The login's present API key, as it follows <c>Authorization: ApiKey</c>.</summary>
    internal string ApiKey(string account) => $"{Login(account)}/api-key";

    /// <summary>The same key as <c>id:key</c>, the form of Beats and Logstash.</summary>
    internal string ApiKeyPair(string account) => $"{Login(account)}/api-key-pair";

    /// <summary>The id of the key of one of the login's two users. Not secret, so a plain String.</summary>
    internal string ApiKeyId(string account, string user) => $"{Login(account)}/api-key-ids/{user}";

    /// <summary>
    /// The CA's certificate and private key, PEM, in one parameter. Not below <see cref="Path"/>: roles that can read the slots' secrets
    /// must not be able to issue certificates.
    /// </summary>
    public string CurrentCa => $"{CaPath}/current";

    /// <summary>The new CA during a rotation.</summary>
    public string NextCa => $"{CaPath}/next";

    internal string CaPath => $"/quorum-ca/{ClusterName}";
}
