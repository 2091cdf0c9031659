using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Cluster.Slots;

/// <summary>Reads a parameter that names slots. Only the stack knows all names, so they cannot be checked before the run.</summary>
internal static class NamedSlots
{
    /// <param name="given">Names joined by +.</param>
    /// <exception cref="InputException">A name is no slot's.</exception>
    public static SlotSet In(Goal goal, string parameter, string given)
    {
        var names = given.Split(['+', ','], StringSplitOptions.TrimEntries);
        var unknown = names.Where(name => goal.IndexOf(name) < 0);
        var problems = unknown.Select(name => new InputProblem(parameter, name, $"expected one of {goal.Names(goal.All)}")).ToList();
        return problems.Count == 0 ? SlotSet.Of(names.Select(goal.IndexOf)) : throw new InputException(problems);
    }
}
