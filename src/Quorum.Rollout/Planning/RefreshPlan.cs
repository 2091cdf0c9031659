using System.Collections.Immutable;
using System.Text;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Planning;

/// <summary>Which instances would be replaced, and the roll that does it.</summary>
/// <param name="Outdated">Instances of something else than their launch template's newest version, a line each.</param>
/// <param name="Unknown">Instances that were not started from a launch template, with their slots.</param>
internal sealed record RefreshPlan(ImmutableArray<string> Outdated, ImmutableArray<string> Unknown, RollPlan Roll)
{
    public static RefreshPlan Of(Observation observation, Goal goal, Policy policy)
    {
        var instances = observation.Instances!;
        var outdated = from slot in goal.Slots.Index()
                       let behind = instances.BehindOf(slot.Index, goal)
                       where behind is not null
                       let current = behind.Id == slot.Item.Unwanted?.Id ? "" : $", version {slot.Item.Launch!.Number} is current"
                       select $"{slot.Item.Name}: {instances.WhyBehind(slot.Index, goal)}{current}";
        var unknown = from slot in instances.Slots.Select((running, index) => (goal.Slots[index].Name, running))
                      from instance in slot.running
                      where instance.From is null
                      select $"{slot.Name} ({instance.Id})";
        return new([.. outdated], [.. unknown], Planner.PlanRoll(observation, goal, policy));
    }

    /// <summary>Same input, same text, to the byte.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        foreach (var line in Outdated) text.Append(line).Append('\n');
        if (Outdated.IsEmpty && Unknown.IsEmpty) text.Append("every instance uses its launch template's newest version\n");
        if (!Unknown.IsEmpty) text.Append($"skipping instances not started from a launch template: {string.Join(", ", Unknown)}\n");
        return Roll.NothingToDo ? text.ToString() : text.Append(Roll).ToString();
    }
}
