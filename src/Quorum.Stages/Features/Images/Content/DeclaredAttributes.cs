using Quorum.Base.Input.Settings;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Features.Images.Content;

/// <summary>
/// Adds each slot's planned <c>node.attr</c> settings to the desired state of a roll, so that an unsafe attribute change can be refused
/// before the roll starts.
/// </summary>
internal static class DeclaredAttributes
{
    public static Goal Add(Goal goal, QuorumSettings settings)
    {
        var imageAttributes = new Lazy<PlannedAttributes>(() => PlannedImage.ReadSource(settings).Attributes);
        var attributesBySlot = settings.Infra.Slots.ToDictionary(slot => slot.Name, slot => slot.Attributes);
        return new(goal.ClusterName, goal.Slots.Select(WithAttributes));

        RollSlot WithAttributes(RollSlot slot)
        {
            if (!attributesBySlot.TryGetValue(slot.Name, out var slotAttributes)) return slot;

            return slot with { Attributes = new(() => imageAttributes.Value.With(slotAttributes)) };
        }
    }
}
