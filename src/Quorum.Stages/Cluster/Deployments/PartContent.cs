using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.Cluster.Deployments;

/// <summary>Hashes the configuration of each part of a cluster. Two checkouts with the same hash deploy the same to that part.</summary>
internal static class PartContent
{
    public static string OfStack(QuorumSettings settings) =>
        ShortHash.Of(settings.Infra.ToKeys().Select(option => $"{option.Key}={option.Value}").Order(StringComparer.Ordinal));

    /// <param name="tag">The image's tag, which is a hash of its files and its version.</param>
    public static string OfNodes(string tag, IEnumerable<SlotOutputs> slots) => OfNodes(
        tag, slots.Where(slot => !slot.Leaving).Select(slot => new Node(slot.Name, slot.Group, slot.Roles, slot.HeapMiB, slot.Attributes)));

    /// <inheritdoc cref="OfNodes(string, IEnumerable{SlotOutputs})"/>
    public static string OfNodes(string tag, IEnumerable<SlotSpec> slots) =>
        OfNodes(tag, slots.Select(slot => new Node(slot.Name, slot.Group, slot.Roles, slot.HeapMiB, slot.Attributes)));

    // One slot stands for its group, because more slots of a group are no other configuration.
    private static string OfNodes(string tag, IEnumerable<Node> nodes)
    {
        var groups =
            from node in nodes.OrderBy(node => node.Slot, StringComparer.Ordinal).DistinctBy(node => node.Group)
            let attributes = node.Attributes.Select(attribute => $"{attribute.Key}={attribute.Value}").Order(StringComparer.Ordinal)
            select $"{node.Group} {string.Join(',', node.Roles)} {node.HeapMiB} {string.Join(',', attributes)}";
        return ShortHash.Of(groups.Prepend(tag));
    }

    private sealed record Node(
        string Slot, string Group, IReadOnlyList<string> Roles, int? HeapMiB, IReadOnlyDictionary<string, string> Attributes);
}
