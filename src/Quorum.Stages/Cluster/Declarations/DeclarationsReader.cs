using System.Text;
using Quorum.Clients.Access;
using Quorum.Features.Declarations;
using Quorum.Pipeline;
using Quorum.Secrets;

namespace Quorum.Cluster.Declarations;

/// <summary>Reads what a provisioned cluster has of the things that <c>cluster/</c> declares.</summary>
internal static class DeclarationsReader
{
    /// <returns>Null if nothing is declared and no earlier run left a receipt.</returns>
    public static async Task<ClusterContent?> ReadAsync(
        ProvisionedCluster cluster, ClusterUse use, IReadOnlyList<Definition> declared, CancellationToken cancellation)
    {
        var client = await cluster.ClientAsync(use, cancellation);
        var content = await ClusterContent.ReadAsync(client, declared, cancellation);
        if (cluster.Connections.ByCommands) content?.TooLarge = TooLargeForACommand;
        return content;
    }

    private static string? TooLargeForACommand(Definition definition)
    {
        var body = Encoding.UTF8.GetBytes(definition.Body.ToJsonString());
        var size = CurlScript.Pack(body).Length;
        if (size <= CurlScript.MaxBodyCharacters) return null;

        return $"it has {size >> 10} KiB when packed, "
            + $"and a command of Systems Manager takes {CurlScript.MaxBodyCharacters >> 10} KiB";
    }
}
