using Quorum.Base.Running;
using Quorum.Rollout;

namespace Quorum.Features.Images.Content;

/// <summary>
/// Adds each slot's planned <c>node.attr</c> settings to the desired state of a roll, so that an unsafe attribute change can be refused
/// before the roll starts.
/// </summary>
internal static class DeclaredAttributes
{
    public static Goal Add(Goal goal, StageContext context)
    {
        var attributesBySlot = context.Settings.Infra.Slots.ToDictionary(slot => slot.Name, slot => slot.Attributes);
        return new(goal.ClusterName, goal.Slots.Select(WithAttributes));

        RollSlot WithAttributes(RollSlot slot)
        {
            if (!attributesBySlot.TryGetValue(slot.Name, out var slotAttributes)) return slot;

            return slot with { Attributes = new(() => context.ImageSource.Attributes.With(slotAttributes)) };
        }
    }
}
