using System.Text;
using System.Text.RegularExpressions;
using Quorum.Features.Images.Config;
using Quorum.Images;
using Quorum.Input.Text;
using Quorum.Settings;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Quorum.Features.Kibana;

/// <summary>
/// What goes into Kibana's image: Quorum's Dockerfile and entry point, and the team's checked <c>kibana.yml</c>.
/// </summary>
internal static partial class KibanaSource
{
    public const string File = "kibana.yml", Script = "quorum-kibana.sh";

    /// <summary>The entry point sets these, or the tunnel and the health check depend on them.</summary>
    private static readonly string[] Ours =
    [
        "server.host", "server.port", "server.basePath", "server.rewriteBasePath", "server.ssl.enabled",
        "elasticsearch.hosts", "elasticsearch.username", "elasticsearch.password", "elasticsearch.serviceAccountToken",
        "elasticsearch.ssl.certificateAuthorities", "xpack.security.encryptionKey", "xpack.reporting.encryptionKey",
        "xpack.encryptedSavedObjects.encryptionKey",
    ];

    /// <param name="settings">The settings for Kibana's image.</param>
    /// <exception cref="Foundation.StageException">
    /// Kibana would not start with the file, or it holds a secret.
    /// </exception>
    public static ImageSource Read(QuorumSettings settings)
    {
        var findings = new Findings("images/kibana");
        var file = TextFile.Read(File, Bytes(Path.Combine(settings.ImageFolder, File)), findings);
        if (file is not null) Check(file, findings);
        findings.Require();

        var dockerfile = EntryPointFiles.Read($"Kibana.{BuildContext.DockerfileName}");
        ContextEntry[] entries =
        [
            new(File, ContextKind.File, executable: false, "", Encoding.UTF8.GetBytes(file!.Text)),
            new(Script, ContextKind.File, executable: true, "", EntryPointFiles.Read($"Kibana.{Script}")),
        ];
        ContextEntry control = new(BuildContext.DockerfileName, ContextKind.File, executable: false, "", dockerfile);
        return new(new(settings.ImageFolder, dockerfile, entries, [control]), findings.Warnings, []);
    }

    // One byte past the limit is enough to refuse the file.
    private static byte[] Bytes(string path)
    {
        if (!System.IO.File.Exists(path)) return [];
        using var reader = new BinaryReader(System.IO.File.OpenRead(path));
        return reader.ReadBytes(TextFile.MaxBytes + 1);
    }

    private static void Check(TextFile file, Findings findings)
    {
        if (YamlSyntax.Open(file, findings) is not { } parser) return;

        var documents = new YamlStream();
        try
        {
            documents.Load(parser);
        }
        catch (Exception error) when (error is YamlException or InvalidOperationException or ArgumentException)
        {
            var line = (error as YamlException)?.Start.Line ?? parser.Current?.Start.Line ?? 1;
            var problem = $"not valid YAML ({error.Message.TrimEnd('.')})";
            findings.Refuse(File, (int)line, problem, "write each setting once, as name: value");
            return;
        }

        // An alias is looked at once, however often it is used.
        var seen = new HashSet<YamlNode>(ReferenceEqualityComparer.Instance);
        foreach (var (index, root) in documents.Select(document => document.RootNode).Index())
        {
            if (index > 0) Refuse(root, "a second document begins here", "delete the line --- above it");
            else if (root is YamlMappingNode) Walk("", root);
            else if (root is not YamlScalarNode { Value: "" }) Refuse(root, "this is no setting", YamlSyntax.Form);
        }

        void Walk(string name, YamlNode node)
        {
            if (Ours.Contains(name))
            {
                Refuse(node, $"Quorum sets or needs {name}", "delete it");
                return;
            }

            if (!seen.Add(node)) return;

            switch (node)
            {
                case YamlMappingNode map:
                    foreach (var (key, value) in map)
                        Walk($"{name}.{(key as YamlScalarNode)?.Value}".TrimStart('.'), value);
                    break;
                case YamlSequenceNode list:
                    foreach (var item in list) Walk(name, item);
                    break;
                default:
                    CheckValue(name, node);
                    break;
            }
        }

        void CheckValue(string name, YamlNode node)
        {
            var text = $"{node}";
            var variable = Variable.Match(text);
            if (variable.Success)
                Refuse(node, $"Kibana's task has no variable {variable.Value}", "write the value itself");
            else if (SecretName.IsMatch(name) && text is not ("" or "true" or "false"))
                Refuse(
                    node,
                    $"{name} is a secret and {SecretSettings.InClear}",
                    "delete it; Kibana keeps connectors' secrets itself");
        }

        void Refuse(YamlNode node, string problem, string remedy) =>
            findings.Refuse(File, (int)node.Start.Line, problem, remedy);
    }

    [GeneratedRegex(@"\$\{\w+\}")]
    private static partial Regex Variable { get; }

    [GeneratedRegex(@"(?i)(password|passphrase|secret|token|(api|encryption)Key|decryptionOnlyKeys|authorization)\z|\.secrets\.")]
    private static partial Regex SecretName { get; }
}
