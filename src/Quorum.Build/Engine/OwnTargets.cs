using System.Reflection;
using Nuke.Common.Execution;
using Quorum.Foundation;

namespace Quorum.Build.Engine;

/// <summary>
/// Decides which of a team's own targets run. It also prevents a Quorum target from silently running instead of a team's target of the
/// same name. Such a clash can arise when a Quorum release adds a target.
/// </summary>
internal static class OwnTargets
{
    private const BindingFlags InstanceMemberFlags = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;

    /// <summary>
    /// Refuses the run if a Quorum target would run instead of the team's target of the same name. That happens because in C# a base class
    /// member takes precedence over an interface member.
    /// </summary>
    /// <exception cref="StageException">The execution plan contains a target with such a name conflict.</exception>
    public static void RefuseShadowedTargets(Type build, IEnumerable<ExecutableTarget> plan)
    {
        foreach (var name in plan.Select(target => target.Name))
        {
            var isQuorumTarget = build.GetMember(name).Any(member => member.DeclaringType == typeof(QuorumBuild));
            if (!isQuorumTarget || TeamInterfaceDefining(name, build) is not { } component) continue;

            var overrideSnippet = $"public new Target {name} => _ => _.Inherit<{component.Name}>(own => own.{name});";
            throw new StageException(
                $"Quorum also has a target named {name}, which would run instead of your target in {component.Name}.",
                $"rename your target to keep both; "
                    + $"or, to replace Quorum's target with yours, add this to the class {build.Name}: {overrideSnippet}");
        }
    }

    /// <summary>Skips these targets in a dry run, because Quorum cannot know what they change. Their dependencies still run.</summary>
    public static void Skip(IEnumerable<ExecutableTarget> plan, IEnumerable<string> names)
    {
        foreach (var target in plan.IntersectBy(names, target => target.Name)) target.Status = ExecutionStatus.Skipped;
    }

    /// <summary>Lets <paramref name="run"/> do the work of each of these targets.</summary>
    public static void Wrap(IEnumerable<ExecutableTarget> targets, Action<ExecutableTarget, Action> run)
    {
        foreach (var target in targets.Where(target => target.Actions.Count > 0))
        {
            var work = (Action)Delegate.Combine([.. target.Actions])!;
            target.Actions.Clear();
            target.Actions.Add(() => run(target, work));
        }
    }

    /// <summary>Returns the team's targets that do some work when Deploy runs, or the default target in a build without Deploy.</summary>
    public static List<string> OfDeploy(IReadOnlyCollection<ExecutableTarget> all, IEnumerable<string> names)
    {
        var deploy = all.Where(target => target.Name == nameof(QuorumBuild.Deploy)).ToList();
        var targets = (deploy is [] ? all.Where(target => target.IsDefault) : deploy).SelectMany(TypedOrder.WithAllThatItRuns);
        return [.. targets.Where(target => target.Actions.Count > 0).Select(target => target.Name).Intersect(names).Order()];
    }

    /// <summary>Returns a target's line for the summary, with what the target has passed to Nuke's <c>ReportSummary</c>.</summary>
    public static StageOutcome OutcomeOf(ExecutableTarget target, Exception? failure)
    {
        var summary = failure?.Message ?? string.Join("; ", target.SummaryInformation.Select(pair => $"{pair.Key}: {pair.Value}"));
        var result = failure is null ? StageResult.Done : StageResult.Failed;
        var next = (failure as StageException)?.Remedy ?? Remedy.None;
        var started = SystemClock.Instance.Now - target.Duration;
        return new(target.Name, result, Redaction.Shared.Apply(summary), [], started, target.Duration, next);
    }

    private static Type? TeamInterfaceDefining(string target, Type build) =>
        build.GetInterfaces().Where(BuildMembers.IsTeamDefined).FirstOrDefault(component => Defines(component, target));

    private static bool Defines(Type component, string target) =>
        component.GetProperty(target, InstanceMemberFlags) is { GetMethod.IsAbstract: false } property
        && property.PropertyType == typeof(Target);
}
