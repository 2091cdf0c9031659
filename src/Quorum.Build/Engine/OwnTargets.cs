using System.Reflection;
using Nuke.Common;
using Nuke.Common.Execution;
using Quorum.Foundation;

namespace Quorum.Build.Engine;

/// <summary>Protects a team's target whose name a later release of Quorum has taken too.</summary>
internal static class OwnTargets
{
    private const BindingFlags OfInstances = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;

    /// <summary>
    /// The engine refuses a build whose private target is named like one of an interface. <c>Shipper</c> cannot leave
    /// its interface, because other teams refer to it there.
    /// </summary>
    public static void PreferOwnShipper(Type build)
    {
        const string name = nameof(IApplications.Shipper);
        var isPrivate = build.GetProperty(name, BindingFlags.NonPublic | BindingFlags.Instance)?.PropertyType == typeof(Target);
        if (isPrivate || TeamsInterfaceWith(name, build) is not null)
            EngineInput.HideTarget(typeof(IApplications).GetProperty(name)!);
    }

    /// <summary>In C#, a member of the base class wins over that of an interface, so ours would run in its place.</summary>
    /// <exception cref="StageException">The plan has such a target.</exception>
    public static void RefuseReplaced(Type build, IEnumerable<ExecutableTarget> plan)
    {
        foreach (var name in plan.Select(target => target.Name))
        {
            var isQuorums = build.GetMember(name).Any(member => member.DeclaringType == typeof(QuorumBuild));
            if (!isQuorums || TeamsInterfaceWith(name, build) is not { } component) continue;

            var forward = $"public new Target {name} => _ => _.Inherit<{component.Name}>(own => own.{name});";
            throw new StageException(
                $"Quorum has a target {name} too, and it would run in the place of yours in {component.Name}.",
                $"rename yours, or add this to the class {build.Name}: {forward}");
        }
    }

    private static Type? TeamsInterfaceWith(string target, Type build) =>
        build.GetInterfaces().Where(BuildMembers.IsTeams).FirstOrDefault(component => Defines(component, target));

    private static bool Defines(Type component, string target) =>
        component.GetProperty(target, OfInstances) is { GetMethod.IsAbstract: false } property && property.PropertyType == typeof(Target);
}
