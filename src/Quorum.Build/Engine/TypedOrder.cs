using Nuke.Common.Execution;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Build.Engine;

/// <summary>Puts the targets into the order of the command line. Nuke orders independent targets by their declaration instead.</summary>
internal static class TypedOrder
{
    /// <param name="typed">The targets of the command line.</param>
    /// <exception cref="InputException">One of Quorum's targets has to run after a target that was typed later.</exception>
    public static IReadOnlyCollection<ExecutableTarget> Of(
        IReadOnlyCollection<ExecutableTarget> plan, IReadOnlyList<string> typed, IReadOnlyCollection<string> ownTargets)
    {
        var groups = typed.SelectMany(name => plan.Where(target => target.Name == name)).Select(WithAllThatItRuns).ToList();
        if (groups.Count(group => group.Any(IsOrdered)) < 2) return plan;

        var ordered = new List<ExecutableTarget>();
        foreach (var target in plan.OrderBy(GroupOf)) Add(target);

        var ofQuorum = ordered.FindAll(IsOrdered);
        foreach (var (early, late) in ofQuorum.Zip(ofQuorum.Skip(1)).Select(pair => (GroupOf(pair.First), GroupOf(pair.Second))))
        {
            if (early <= late) continue;

            var expected = $"{typed[late]} can only run after {typed[early]}; type them in that order, or run them as two commands";
            throw new InputException([new(BuildShape.Target, string.Join(' ', typed), expected)]);
        }

        return ordered;

        // Starting the embedded AWS early does no harm.
        bool IsOrdered(ExecutableTarget target) => target.Name != nameof(ILocalCloud.LocalUp) && !ownTargets.Contains(target.Name);

        int GroupOf(ExecutableTarget target) => groups.FindIndex(group => group.Contains(target));

        void Add(ExecutableTarget target)
        {
            if (ordered.Contains(target)) return;

            foreach (var earlier in plan.Intersect(target.AllDependencies)) Add(earlier);
            ordered.Add(target);
        }
    }

    /// <summary>Returns the target, the targets that it depends on, and those that any of them triggers.</summary>
    public static HashSet<ExecutableTarget> WithAllThatItRuns(ExecutableTarget target)
    {
        var found = new HashSet<ExecutableTarget>();
        Add(target);
        return found;

        void Add(ExecutableTarget next)
        {
            if (found.Add(next)) next.ExecutionDependencies.Concat(next.Triggers).ToList().ForEach(Add);
        }
    }
}
