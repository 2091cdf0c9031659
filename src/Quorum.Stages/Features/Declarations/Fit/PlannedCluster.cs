using Quorum.Features.Images.Config;
using Quorum.Infra.Config;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Features.Declarations.Fit;

/// <summary>The nodes and the image that a cluster will have after the next deployment.</summary>
/// <param name="image">The image, which is read only if a definition refers to a node attribute or a file.</param>
internal sealed class PlannedCluster(IReadOnlyList<SlotSpec> slots, ElasticsearchVersion version, Lazy<NodeImage> image)
{
    public ElasticsearchVersion Version => version;

    public NodeImage Image => image.Value;

    public IReadOnlyList<SlotSpec> DataSlots { get; } = [.. slots.Where(slot => slot.HoldsData)];

    public int ZoneCount => DataSlots.DistinctBy(slot => slot.Zone).Count();

    public IEnumerable<SlotSpec> SlotsInTier(string tier) =>
        NodeRole.Tiers.Contains(tier) ? DataSlots.Where(slot => NodeRole.IsInTier(slot.Roles, tier)) : [];

    /// <summary>
    /// Returns whether the slot passes the allocation filter. An attribute whose value is known only at run time always passes.
    /// </summary>
    public bool PassesFilter(AllocationFilter filter, SlotSpec slot) =>
        filter.Admits(PlannedNodes.AttributesOf(slot, () => Image.Attributes));
}
