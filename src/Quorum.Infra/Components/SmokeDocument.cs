using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorum.Infra.Components;

/// <summary>
/// The SSM document that queries the private cluster as the smoke test's Elasticsearch user. Permission to run it gives a caller neither a
/// shell on the bastion nor another user's password. To ensure that, the document hard-codes the password's SSM path, validates and quotes
/// the caller's values, and sends requests only to the cluster's nodes.
/// </summary>
internal static class SmokeDocument
{
    /// <summary>
    /// The smoke test's two Elasticsearch users. Password rotation alternates between them, so that one can always log in.
    /// </summary>
    public static readonly IReadOnlyList<string> Users = ["quorum-smoke-a", "quorum-smoke-b"];

    private const int CommandSeconds = 120;
    private static readonly JsonSerializerOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    private static readonly string[] ReservedByAws = ["aws", "amazon", "amzn"];

    /// <summary>
    /// Returns the document's name. Adds "quorum." if the name would start with a prefix that AWS reserves. The result cannot collide with
    /// another cluster's document, because cluster names contain no dots.
    /// </summary>
    public static string Name(string clusterName)
    {
        var isReserved = ReservedByAws.Any(start => clusterName.StartsWith(start, StringComparison.Ordinal));
        return isReserved ? $"quorum.{clusterName}-smoke" : $"{clusterName}-smoke";
    }

    public static string Arn(InfraConfig config) => config.Arn("ssm", $"document/{Name(config.ClusterName)}");

    public static string Content(InfraConfig config)
    {
        var parameters = new Dictionary<string, object>
        {
            ["do"] = OneOf("Send the requests, or read the next piece of their answers", "run", "piece"),
            ["id"] = Text("Of the command, chosen by the sender", "^[0-9a-f]{32}$"),
            ["user"] = OneOf("Which of the two smoke users", [.. Users]),
            ["body"] = Text("The requests as JSON; gzip, then base64", "^[A-Za-z0-9+/=]*$", ""),
            ["from"] = Text("Where the next piece begins", "^[0-9]{1,9}$", "0"),
        };
        var step = new
        {
            action = "aws:runShellScript",
            name = "ask",
            inputs = new { timeoutSeconds = $"{CommandSeconds}", runCommand = new[] { Script(config) } },
        };
        var document = new
        {
            schemaVersion = "2.2",
            description = $"Asks the Elasticsearch cluster {config.ClusterName} as its smoke user, which can only look",
            parameters,
            mainSteps = new[] { step },
        };
        return JsonSerializer.Serialize(document, Options);
    }

    // Systems Manager replaces each name in double braces with that parameter's value.
    private static string Script(InfraConfig config) => BastionScript.Text(
        extraScriptName: null,
        ("do", "{{ do }}"),
        ("id", "{{ id }}"),
        ("user", "{{ user }}"),
        ("body", "{{ body }}"),
        ("from", "{{ from }}"),
        ("password", config.ParameterPath + "/users/{{ user }}"),
        ("ca", $"{config.ParameterPath}/ca-certificate"),
        ("zone", $"{config.DnsZone}:{Firewall.HttpPort}"));

    private static object OneOf(string description, params string[] allowedValues) =>
        new { type = "String", description, allowedValues };

    private static object Text(string description, string allowedPattern, string? @default = null) =>
        new { type = "String", description, allowedPattern, @default };
}
