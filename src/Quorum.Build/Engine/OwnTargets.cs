using System.Reflection;
using Nuke.Common;
using Nuke.Common.Execution;
using Quorum.Foundation;

namespace Quorum.Build.Engine;

/// <summary>Protects a team's target when a later Quorum release adds a target with the same name.</summary>
internal static class OwnTargets
{
    private const BindingFlags OfInstances = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;

    /// <summary>Hides Quorum's <c>Shipper</c> target if the team's build defines its own <c>Shipper</c>.</summary>
    /// <remarks>
    /// Nuke refuses a build in which a private target has the same name as a target in an interface. Quorum's <c>Shipper</c> must stay in
    /// an interface, because existing builds may refer to <c>IApplications.Shipper</c>.
    /// </remarks>
    public static void PreferOwnShipper(Type build)
    {
        const string name = nameof(IApplications.Shipper);
        var isPrivate = build.GetProperty(name, BindingFlags.NonPublic | BindingFlags.Instance)?.PropertyType == typeof(Target);
        if (isPrivate || TeamsInterfaceWith(name, build) is not null)
            EngineInput.HideTarget(typeof(IApplications).GetProperty(name)!);
    }

    /// <summary>
    /// Refuses the run if a Quorum target would run instead of the team's target of the same name. That happens because in C# a base class
    /// member takes precedence over an interface member.
    /// </summary>
    /// <exception cref="StageException">The execution plan contains a target with such a name conflict.</exception>
    public static void RefuseReplaced(Type build, IEnumerable<ExecutableTarget> plan)
    {
        foreach (var name in plan.Select(target => target.Name))
        {
            var isQuorums = build.GetMember(name).Any(member => member.DeclaringType == typeof(QuorumBuild));
            if (!isQuorums || TeamsInterfaceWith(name, build) is not { } component) continue;

            var forward = $"public new Target {name} => _ => _.Inherit<{component.Name}>(own => own.{name});";
            throw new StageException(
                $"Quorum also has a target named {name}, which would run instead of your target in {component.Name}.",
                $"rename your target, or add this to the class {build.Name}: {forward}");
        }
    }

    private static Type? TeamsInterfaceWith(string target, Type build) =>
        build.GetInterfaces().Where(BuildMembers.IsTeams).FirstOrDefault(component => Defines(component, target));

    private static bool Defines(Type component, string target) =>
        component.GetProperty(target, OfInstances) is { GetMethod.IsAbstract: false } property && property.PropertyType == typeof(Target);
}
