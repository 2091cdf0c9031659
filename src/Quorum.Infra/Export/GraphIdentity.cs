using System.Security.Cryptography;
using System.Text;
using Pulumi;

namespace Quorum.Infra.Export;

/// <summary>
/// Hashes everything that determines the exported Pulumi resource graph: the configuration, the stack's name, and the program with its
/// packages. A cached export can be reused while the hash is unchanged.
/// </summary>
internal static class GraphIdentity
{
    /// <returns>A SHA-256 hash in hexadecimal.</returns>
    public static string Of(InfraConfig config, string stack)
    {
        var text = new StringBuilder().AppendLine(stack);

        // Include the build ID (MVID) of each .NET assembly in the hash, so that a change to the code or its embedded scripts invalidates
        // the cached resource graph.
        IEnumerable<Type> parts = [typeof(InfraProgram), typeof(Deployment), typeof(Pulumi.Aws.Ec2.Vpc)];
        foreach (var part in parts) text.Append(part.Module.ModuleVersionId).AppendLine();
        text.Append(InfraProgram.TeamAssembly?.ManifestModule.ModuleVersionId).AppendLine();

        foreach (var (name, value) in config.ToKeys())
            text.Append(name).Append('=').Append(value.Length).Append(':').AppendLine(value);

        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())));
    }
}
