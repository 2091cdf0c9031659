using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// Parses a build parameter that lists slot names. The names are validated here rather than at startup, because the valid names must first
/// be read from the Pulumi stack.
/// </summary>
internal static class SlotListParser
{
    /// <param name="slotList">Slot names, separated by + or a comma.</param>
    /// <exception cref="InputException">A name does not match any slot.</exception>
    public static SlotSet Parse(Goal goal, string parameter, string slotList)
    {
        var names = slotList.Split(['+', ','], StringSplitOptions.TrimEntries);
        var unknown = names.Where(name => goal.IndexOf(name) < 0);
        var problems = unknown.Select(name => new InputProblem(parameter, name, $"expected one of {goal.Names(goal.All)}")).ToList();
        return problems.Count == 0 ? SlotSet.Of(names.Select(goal.IndexOf)) : throw new InputException(problems);
    }
}
