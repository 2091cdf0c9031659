using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Input.Text;

namespace Quorum.Features.Images.Config;

/// <summary>Finds passwords and keys that would be pushed with the image. No finding quotes a value.</summary>
internal static partial class SecretSettings
{
    public const string InClear = "would be pushed in clear with the image";

    public const string KeystoreIsLost =
        "leaves its secrets in a layer of the image, and a node replaces that keystore at its start";

    public static readonly Remedy ForKeys =
        $"let nobody pull the image who may not have the key; for port 9200, see {Advice.Docs("https-certificate")}";

    /// <summary>Returns the remedy that says where a secret belongs.</summary>
    public static Remedy Instead(string setting = "SETTING") =>
        $"delete it, and store the secret in SSM as keystore/{setting}: {Advice.Docs("secrets")}";

    public static bool IsSecret(string name) => KeystoreOnly().IsMatch(name) || SecretName().IsMatch(name);

    /// <returns>True when the setting is a secret.</returns>
    public static bool Report(string file, Setting setting, Findings findings)
    {
        var name = setting.Name;
        if (KeystoreOnly().IsMatch(name))
        {
            var problem = $"{name} {InClear}, and Elasticsearch takes it from its keystore only";
            findings.Refuse(file, setting.Line, problem, Instead(name));
            return true;
        }

        if (!setting.Values.Any(value => HoldsSecret(name, value))) return false;

        var lastPart = HasSecureTwin().Match(name);
        Remedy remedy = lastPart.Success ? Instead(name.Insert(lastPart.Index, "secure_")) : Instead();
        findings.Warn(file, setting.Line, $"{name} holds a secret, which {InClear}", remedy);
        return true;
    }

    /// <summary>Warns of a secret that is commented out, because comments go into the image too.</summary>
    public static void CheckComments(TextFile file, Findings findings)
    {
        foreach (var (line, text) in file.Lines)
        {
            var comment = CommentedOut().Match(text);
            if (!comment.Success) continue;

            var name = comment.Groups["name"].Value;
            if (IsSecret(name))
                findings.Warn(file.Path, line, $"the comment with {name} {InClear}", "delete it if the value is real");
        }
    }

    private static bool HoldsSecret(string name, string value) =>
        Login().IsMatch(value) || (IsSecret(name) && !NoSecret().IsMatch(value));

    [GeneratedRegex("""
        ^((s3\.client\.[^.]+|discovery\.ec2)\.(access_key|secret_key|session_token|proxy\.(username|password))
        |azure\.client\.[^.]+\.(account|key|sas_token)
        |gcs\.client\.[^.]+\.credentials_file
        |cluster\.remote\.[^.]+\.credentials
        |cluster\.state\.encryption\.password\..+
        |bootstrap\.password
        |(telemetry|tracing\.apm)\.(secret_token|api_key)
        |(xpack|reindex)\..*\.(secure_\w+|client_secret|shared_secret|hmac_key|hmac_jwkset|encryption_key))\z
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex KeystoreOnly();

    [GeneratedRegex(
        @"(?i)(password|passphrase|secret|token|(api|access|secret|private)_?key|headers\.authorization)\z")]
    private static partial Regex SecretName();

    // An empty value, a Boolean or a variable is not a secret.
    [GeneratedRegex(@"^(true|false|\$\w+|\$\{[\w.]+\})?\z")]
    private static partial Regex NoSecret();

    [GeneratedRegex(@"://[^/\s:@]+:[^/\s@$]+@")]
    private static partial Regex Login();

    [GeneratedRegex(@"(?<=^(xpack|reindex)\..*\.)\w*(password|passphrase)\z")]
    private static partial Regex HasSecureTwin();

    [GeneratedRegex(@"^\s*#[#\s]*(?<name>[a-z][\w.-]*):\s+\S+\s*\z")]
    private static partial Regex CommentedOut();
}
