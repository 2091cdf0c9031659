using System.Text.Json;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Features.Logins;

/// <summary>The connection details for an application's developers. They include the names of the secrets, but never the values.</summary>
/// <param name="caPem">Null when the cluster has security disabled.</param>
internal sealed class ConnectionGuide(QuorumSettings settings, InfraOutputs infra, string name, Uri address, string? caPem)
{
    private static readonly (string File, string Resource, string RunCommand)[] AllSamples =
    [
        ("hello.cs", "hello.cs.txt", "dotnet run"),
        ("hello.py", "hello.py", "python3"),
        ("hello.mjs", "hello.mjs", "node"),
    ];

    private readonly SecretNames _names = new(infra.ParameterPath, infra.ClusterName);
    private readonly string _url = address.GetLeftPart(UriPartial.Authority);
    private readonly string _folder = $"artifacts/applications/{name}";

    public bool HasKey { get; init; }

    /// <summary>Only applications get sample programs, because the samples need to both write and search.</summary>
    public bool IsApplication { get; init; }

    public (string Name, string Value)[] Facts =>
    [
        ("Address", _url),
        .. IsApplication ? new[] { ("Indices", $"{name}, {name}-*") } : [],
        .. Secrets,
        ("Security group", infra.ClientSecurityGroupId ?? $"{infra.ClusterName}-clients"),
    ];

    private (string File, string Resource, string RunCommand)[] Samples => IsApplication ? AllSamples : [];

    private IEnumerable<(string Name, string Arn)> Secrets =>
        Parameters().Select(each => (each.Name, infra.ParameterArn(each.Parameter)));

    public static ShellCommand CommandToRead(QuorumSettings settings, InfraOutputs infra, string parameter) => settings.AwsCli
        .With("--region", infra.Region, "ssm", "get-parameter", "--with-decryption")
        .With("--name", parameter, "--query", "Parameter.Value", "--output", "text");

    public void Write()
    {
        var folder = Directory.CreateDirectory(Path.Combine(settings.Root, _folder)).FullName;
        foreach (var (file, text) in Files())
            File.WriteAllText(Path.Combine(folder, file), text);
    }

    public IEnumerable<string> Lines()
    {
        foreach (var (fact, value) in Facts) yield return $"{fact,-16}{value}";

        var policyNote = caPem is null ? "" : ", and policy.json for the task's execution role";
        yield return $"{"For ECS",-16}{_folder}/container.json{policyNote}";
        yield return $"{"For bash",-16}{ShellCommand.Of($"source {_folder}/env.sh")}";
        foreach (var (file, _, runCommand) in Samples)
        {
            var sample = new ShellCommand([.. runCommand.Split(' '), $"{_folder}/{file}"]);
            yield return $"{"A sample",-16}{sample}";
        }

        yield return "";
    }

    private IEnumerable<(string Name, string Parameter)> Parameters()
    {
        if (caPem is null) yield break;
        yield return ("Login", _names.Login(name));
        yield return ("CA", _names.TrustedCas);
        if (!HasKey) yield break;
        yield return ("API key", _names.ApiKey(name));
        yield return ("API key pair", _names.ApiKeyPair(name));
    }

    private static string Variable(string secret) => $"ELASTICSEARCH_{secret.ToUpperInvariant().Replace(' ', '_')}";

    private IEnumerable<(string File, string Text)> Files()
    {
        foreach (var (file, resource, _) in Samples) yield return (file, Sample(resource));
        if (IsApplication)
        {
            // These empty files prevent the sample program hello.cs from inheriting the repository's MSBuild settings.
            yield return ("Directory.Build.props", "<Project />\n");
            yield return ("Directory.Build.targets", "<Project />\n");
        }

        yield return ("env.sh", EnvScript());
        yield return ("container.json", Json(new
        {
            environment = new[] { new { name = "ELASTICSEARCH_URL", value = _url } },
            secrets = Secrets.Select(secret => new { name = Variable(secret.Name), valueFrom = secret.Arn }),
        }));

        if (caPem is null) yield break;
        yield return ("ca.crt", caPem);
        yield return ("policy.json", Json(new { Version = "2012-10-17", Statement = PolicyStatements() }));
    }

    private IEnumerable<object> PolicyStatements()
    {
        var parameters = Secrets.Select(secret => secret.Arn);
        yield return new { Effect = "Allow", Action = "ssm:GetParameters", Resource = parameters };

        var key = infra.KmsKeyArn;
        if (key is null) yield break;

        // Allow the KMS key to be used only through SSM, because the same key also encrypts the volumes and the snapshots.
        var viaSsm = new Dictionary<string, string> { ["kms:ViaService"] = $"ssm.{infra.Region}.amazonaws.com" };
        var condition = new { StringEquals = viaSsm };
        yield return new { Effect = "Allow", Action = "kms:Decrypt", Resource = key, Condition = condition };
    }

    private string EnvScript()
    {
        var url = $"export ELASTICSEARCH_URL={_url}\n";

        // Unset any API key that another login left in the shell, because the sample programs prefer a key to a password.
        var unsetKeyCommand = HasKey ? "" : "unset ELASTICSEARCH_API_KEY ELASTICSEARCH_API_KEY_PAIR\n";
        var exports = Parameters().Select(each => Export(Variable(each.Name), each.Parameter));
        return url + unsetKeyCommand + string.Concat(exports);

        string Export(string variable, string parameter) =>
            $"export {variable}=\"$({ShellSyntax.Posix.Write(CommandToRead(settings, infra, parameter))})\"\n";
    }

    private string Sample(string resource) =>
        typeof(ConnectionGuide).Assembly.ReadText($"Quorum.{resource}").Replace("/shop-", $"/{name}-", StringComparison.Ordinal);

    private static string Json(object value) => JsonSerializer.Serialize(value, JsonFormats.HtmlEscaped) + "\n";
}
