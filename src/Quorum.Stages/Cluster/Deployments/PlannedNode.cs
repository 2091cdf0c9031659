using Quorum.Infra;
using Quorum.Provisioning;

namespace Quorum.Cluster.Deployments;

/// <summary>What a slot's node gets from the settings or from the stack.</summary>
internal sealed record PlannedNode(
    string Slot, string Group, IReadOnlyList<string> Roles, string InstanceType, int? HeapMiB,
    IReadOnlyDictionary<string, string> Attributes)
{
    public static IEnumerable<PlannedNode> Of(IEnumerable<SlotSpec> slots) =>
        slots.Select(slot => new PlannedNode(slot.Name, slot.Group, slot.Roles, slot.InstanceType, slot.HeapMiB, slot.Attributes));

    public static IEnumerable<PlannedNode> Of(IEnumerable<SlotOutputs> slots) => slots
        .Where(slot => !slot.Leaving)
        .Select(slot => new PlannedNode(slot.Name, slot.Group, slot.Roles, slot.InstanceType, slot.HeapMiB, slot.Attributes));
}
