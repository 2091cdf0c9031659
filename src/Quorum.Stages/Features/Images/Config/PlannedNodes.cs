using Quorum.Infra.Config;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Features.Images.Config;

/// <summary>The node properties that the image's configuration is validated against. All slots run the same image.</summary>
/// <param name="SmallestType">The instance type with the least memory.</param>
/// <param name="MemoryMiB">The memory of Elasticsearch's container on the smallest instance type.</param>
/// <param name="AllHaveRoles">True when every slot's task definition sets <c>node.roles</c>.</param>
internal sealed record PlannedNodes(string SmallestType, int MemoryMiB, bool AllHaveRoles)
{
    /// <summary>The smallest volume that holds shards, in GiB. It is null when it is not known.</summary>
    internal int? SmallestVolumeGiB => DataSlots.Min(slot => (int?)slot.VolumeSize);

    /// <summary>
    /// The ADDRESS:PORT that the nodes' firewall lets them reach for a remote reindex (the option <c>reindexFrom</c>). Null unless the
    /// cluster runs on real AWS.
    /// </summary>
    internal string? ReindexFrom { get; init; }

    /// <summary>False if every node group sets its own heap.</summary>
    internal bool UseImagesHeap { get; init; } = true;

    internal IReadOnlyList<SlotSpec> DataSlots { get; init; } = [];

    /// <param name="ofImage">Returns the image's attributes. It is called only if they matter.</param>
    internal static NodeAttributes AttributesOf(SlotSpec slot, Func<PlannedAttributes> ofImage)
    {
        var planned = new RollSlot(slot.Name, slot.Zone, default, Target: null, Digest: "", default)
        {
            Attributes = new(() => ofImage().With(slot.Attributes)),
        };
        return AllocationFilter.AttributesOf(planned, node: null);
    }
}
