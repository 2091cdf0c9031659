using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;
using Pulumi;

namespace Quorum.Infra;

/// <summary>
/// Hashes what a graph is made from: the configuration, the stack's name, and the program with its packages. The same
/// identity means the same graph, byte for byte, so a graph that was kept need not be exported again.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class GraphIdentity
{
    /// <returns>A SHA-256 hash in hexadecimal.</returns>
    public static string Of(InfraConfig config, string stack)
    {
        var text = new StringBuilder().AppendLine(stack);

        // The compiler gives a module another version id whenever it changes, also in its embedded user data.
        IEnumerable<Type> parts = [typeof(InfraProgram), typeof(Deployment), typeof(Pulumi.Aws.Ec2.Vpc)];
        foreach (var part in parts) text.Append(part.Module.ModuleVersionId).AppendLine();
        text.Append(InfraProgram.OfTheBuild?.ManifestModule.ModuleVersionId).AppendLine();

        foreach (var (name, value) in config.ToKeys())
            text.Append(name).Append('=').Append(value.Length).Append(':').AppendLine(value);

        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())));
    }
}
