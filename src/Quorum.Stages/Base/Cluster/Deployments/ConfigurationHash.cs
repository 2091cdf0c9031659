using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>
/// Hashes the configuration of a cluster's stack or nodes, to find out whether two checkouts would deploy the same thing.
/// </summary>
internal static class ConfigurationHash
{
    public static string OfStack(QuorumSettings settings) =>
        ShortHash.Of(settings.Infra.ToKeys().Select(option => $"{option.Key}={option.Value}").Order(StringComparer.Ordinal));

    /// <summary>Hashes the node configuration. Only one slot per group is included, so adding slots does not change the hash.</summary>
    /// <param name="tag">The image's tag, which is a hash of its files and its version.</param>
    public static string OfNodes(string tag, IEnumerable<PlannedNode> nodes)
    {
        var groups =
            from node in nodes.OrderBy(node => node.Slot, StringComparer.Ordinal).DistinctBy(node => node.Group)
            let attributes = node.Attributes.Select(attribute => $"{attribute.Key}={attribute.Value}").Order(StringComparer.Ordinal)
            select $"{node.Group} {string.Join(',', node.Roles)} {node.HeapMiB} {string.Join(',', attributes)}";
        return ShortHash.Of(groups.Prepend(tag));
    }
}
