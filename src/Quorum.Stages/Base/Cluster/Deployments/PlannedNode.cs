using Quorum.Base.Stack.Graph;
using Quorum.Infra.Config;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>The configuration of a slot's node, taken from the settings or from the stack's outputs.</summary>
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
