using System.Text;
using Quorum.Base.Clients.Access;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>Reads a provisioned cluster's current definitions, for comparison with <c>cluster/</c>.</summary>
internal static class DeclarationsReader
{
    /// <returns>Null if <c>cluster/</c> declares nothing and the cluster has no definition that Quorum manages.</returns>
    public static async Task<ClusterContent?> ReadAsync(
        ProvisionedCluster cluster, ClusterUse use, IReadOnlyList<Definition> declared, CancellationToken cancellation)
    {
        var client = await cluster.ClientAsync(use, cancellation);
        var content = await ClusterContent.ReadAsync(client, declared, cancellation);
        if (content is null) return null;

        if (cluster.Connections.UsesRunCommand) content.SizeErrorOf = WhyTooLargeForRunCommand;
        content.NodeSettings = NodeSettings(cluster.Context.Settings);
        return content;
    }

    /// <summary>
    /// Returns the settings of <c>elasticsearch.yml</c>. Errors in the file are ignored here, because the image checks report them.
    /// </summary>
    public static Dictionary<string, string> NodeSettings(QuorumSettings settings)
    {
        var path = Path.Combine(settings.ImageFolder, ProfilesSettings.PathOf(settings));
        var file = File.Exists(path) ? TextFile.Read(SettingsFile.Path, File.OpenRead(path), new()) : null;
        var fileSettings = file is null ? [] : SettingsFile.Read(file, new());
        return fileSettings.Where(each => each.Values.Count == 1).ToDictionary(each => each.Name, each => each.Values[0]);
    }

    private static string? WhyTooLargeForRunCommand(Definition definition)
    {
        var body = Encoding.UTF8.GetBytes(definition.Body.ToJsonString());
        var size = Gzip.Pack(body).Length;
        if (size <= CurlScript.MaxBodyCharacters) return null;

        return $"the definition is too large to send: its size after gzip and base64 is {size >> 10} KiB, "
            + $"but a Systems Manager command can carry at most {CurlScript.MaxBodyCharacters >> 10} KiB";
    }
}
