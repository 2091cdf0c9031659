using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Cluster.Slots;

/// <summary>Parses a parameter that lists slots. It cannot be validated before the run, because the names come from the stack.</summary>
internal static class NamedSlots
{
    /// <param name="given">Slot names, separated by + or a comma.</param>
    /// <exception cref="InputException">A name does not match any slot.</exception>
    public static SlotSet In(Goal goal, string parameter, string given)
    {
        var names = given.Split(['+', ','], StringSplitOptions.TrimEntries);
        var unknown = names.Where(name => goal.IndexOf(name) < 0);
        var problems = unknown.Select(name => new InputProblem(parameter, name, $"expected one of {goal.Names(goal.All)}")).ToList();
        return problems.Count == 0 ? SlotSet.Of(names.Select(goal.IndexOf)) : throw new InputException(problems);
    }
}
