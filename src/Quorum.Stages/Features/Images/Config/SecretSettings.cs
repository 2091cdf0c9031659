using System.Text.RegularExpressions;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.Images.Config;

/// <summary>Finds passwords and keys that would be pushed with the image. Messages never include the secret values.</summary>
internal static partial class SecretSettings
{
    public const string PlainTextProblem = "would be pushed in clear text with the image";

    public static Remedy PrivateKeyAdvice(ImageKind kind)
    {
        Remedy restrictAdvice = "restrict who can pull the image, because anyone who pulls it can read the key";
        if (kind == ImageKind.Kibana) return restrictAdvice;

        return $"{restrictAdvice}; to use your own certificate on port 9200, see {Advice.Docs("https-certificate")}";
    }

    public static string KeystoreInImageProblem(ImageKind kind) => kind == ImageKind.Kibana
        ? "leaves its secrets in a layer of the image"
        : "leaves its secrets in a layer of the image. A node would not use them, because it replaces its keystore at startup";

    public static bool IsSecret(string name) =>
        SecureSettingName().IsMatch(name) || SecretName().IsMatch(name) || SecureVariant(name) is not null;

    public static bool IsSecureSetting(string name) => SecureSettingName().IsMatch(name);

    /// <returns>The reason why the setting cannot be stored in the keystore, or null if it can be stored there. An unknown setting is
    /// allowed, because it may be a plugin's secure setting.</returns>
    public static string? WhyNotForTheKeystore(string name)
    {
        var isKnown = KnownSettings.ExistsInAnyVersion(name) || name.StartsWith("s3.client.", StringComparison.Ordinal);
        if (!isKnown || IsSecureSetting(name)) return null;

        var remedy = SecureVariant(name) is { } secure ? $"store {secure}" : "set it in elasticsearch.yml";
        return $"this is not a secure setting, so storing it in the keystore would prevent nodes from starting; {remedy} instead";
    }

    /// <returns>True when the setting is a secret.</returns>
    public static bool ReportIfSecret(ImageKind kind, string file, Setting setting, Findings findings)
    {
        var name = setting.Name;
        var isKibana = kind == ImageKind.Kibana;
        if (!isKibana && SecureSettingName().IsMatch(name))
        {
            var problem = $"{name} {PlainTextProblem}, and Elasticsearch reads this setting only from its keystore";
            findings.Refuse(file, setting.Line, problem, kind.StoreSecretAdvice(name));
            return true;
        }

        if (!setting.Values.Any(value => HoldsSecret(name, value))) return false;

        // Any Kibana setting can be stored in SSM, so kibana.yml never needs to contain a password.
        var storedName = isKibana && name.Contains('.') ? name : SecureVariant(name);
        var remedy = kind.StoreSecretAdvice(storedName ?? "SETTING");
        if (storedName is not null && IsSecret(name))
            findings.Refuse(file, setting.Line, $"{name} is a secret and {PlainTextProblem}", remedy);
        else
            findings.Warn(file, setting.Line, $"{name} holds a secret, which {PlainTextProblem}", remedy);
        return true;
    }

    /// <summary>Checks the secure settings' plain variants that get their value from an ENV step, which is in the image too.</summary>
    public static void CheckVariables(IEnumerable<Setting> written, IEnumerable<EffectiveSetting> effective, Findings findings)
    {
        var indirect = written.Where(setting => SecureVariant(setting.Name) is not null && setting.Values.All(NonSecretValue().IsMatch));
        foreach (var (file, line, name, value) in effective.IntersectBy(indirect.Select(setting => setting.Name), each => each.Name))
            ReportIfSecret(ImageKind.Elasticsearch, file, new(line, name, [value], ""), findings);
    }

    /// <summary>Finds a secret that is commented out, because comments go into the image too.</summary>
    public static void CheckComments(ImageKind kind, TextFile file, Findings findings)
    {
        foreach (var (line, text) in file.Lines)
        {
            // End-of-line comments in elasticsearch.yml do not reach the image, because Quorum rewrites the file without them.
            var reachesImage = kind == ImageKind.Kibana || text.TrimStart().StartsWith('#');
            var comment = reachesImage ? Comment().Match(text).Value : "";
            if (SecretSettingIn(comment) is { } name)
                findings.RefuseInNewImage(
                    file.Path, line, $"the comment with {name} {PlainTextProblem}", "delete the comment, or write <secret> as its value");
            else if (UrlCredentials().IsMatch(comment))
                findings.Warn(
                    file.Path, line, $"the comment with credentials in a URL {PlainTextProblem}", "delete the comment if they are real");
        }
    }

    public static bool HasPrivateKey(string text) => text.Contains("PRIVATE KEY-----", StringComparison.Ordinal);

    private static string? SecretSettingIn(string comment)
    {
        var groups = CommentedOutSetting().Match(comment).Groups;
        var (name, value) = (groups["name"].Value, groups["value"].Value);
        var isSentence = !name.Contains('.') && !groups["quote"].Success && value.Contains(' ');
        return IsSecret(name) && !isSentence && !NonSecretValue().IsMatch(value) && !Placeholder().IsMatch(value) ? name : null;
    }

    /// <returns>Null if Elasticsearch has no secure setting in the place of this one.</returns>
    private static string? SecureVariant(string name)
    {
        var lastPart = SuffixWithSecureVariant().Match(name);
        return lastPart.Success ? name.Insert(lastPart.Index, "secure_") : null;
    }

    private static bool HoldsSecret(string name, string value) =>
        UrlCredentials().IsMatch(value) || HasPrivateKey(value) || (IsSecret(name) && !NonSecretValue().IsMatch(value));

    [GeneratedRegex("""
        ^((s3\.client\.[^.]+|discovery\.ec2)\.(access_key|secret_key|session_token|proxy\.(username|password))
        |azure\.client\.[^.]+\.(account|key|sas_token)
        |gcs\.client\.[^.]+\.credentials_file
        |cluster\.remote\.[^.]+\.credentials
        |cluster\.state\.encryption\.password\..+
        |cluster\.remote\.([^.]+\.)?signing\.(\w+\.)?secure_\w+
        |xpack\.notification\.webhook\.host_token_pairs
        |bootstrap\.password|autoconfiguration\.password_hash|keystore\.seed
        |(telemetry|tracing\.apm)\.(secret_token|api_key)
        |(xpack|reindex)\..*\.(secure_\w+|client_secret|shared_secret|hmac_key|hmac_jwkset|encryption_key))\z
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex SecureSettingName();

    [GeneratedRegex("""
        (?i)(password|passphrase|secret|token|authorization|decryptionOnlyKeys
        |(api|access|secret|private|encryption)_?key)\z
        |\.secrets\.
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex SecretName();

    // An empty value, a Boolean or a variable is not a secret.
    [GeneratedRegex(@"^(true|false|\$\w+|\$\{[\w.]+\})?\z")]
    private static partial Regex NonSecretValue();

    [GeneratedRegex(@"://[^/\s:@]+:[^/\s@$]+@")]
    private static partial Regex UrlCredentials();

    [GeneratedRegex("""
        (?<=^(xpack|reindex)\..*\.)\w*(password|passphrase)\z
        |(?<=^xpack\.notification\.(slack|jira|pagerduty)\.account\.[^.]+\.)(url|user|service_api_key)\z
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex SuffixWithSecureVariant();

    [GeneratedRegex(@"(^|\s)#.*")]
    private static partial Regex Comment();

    [GeneratedRegex("""^\s*#[#\s-]*(?<name>[a-z][\w.-]*)\s*:\s+((?<quote>["'])(?<value>.*?)\k<quote>|(?<value>.*?))(\s+#.*)?\s*\z""")]
    private static partial Regex CommentedOutSetting();

    // Elastic's sample files have "pass" and "my_token".
    [GeneratedRegex(@"(?i)^((my[_-])?(pass|password|secret|token)|change_?me|<.*>|x+|\*+|\.\.\.)\z")]
    private static partial Regex Placeholder();
}
