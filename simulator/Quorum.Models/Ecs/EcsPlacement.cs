using System.Text.RegularExpressions;

namespace Quorum.Models.Ecs;

/// <summary>
/// <c>memberOf</c> with an expression. Of the cluster query language it knows what binds a service to its slot,
/// <c>attribute:NAME == VALUE</c>, and refuses the rest.
/// </summary>
internal sealed partial record EcsPlacementConstraint(string Type, string? Expression)
{
    private readonly (string Name, string Value)? _wanted =
        Equality.Match(Expression ?? "") is { Success: true, Groups: var found } ? (found["name"].Value, found["value"].Value) : null;

    public bool IsMetBy(EcsInstance instance) => _wanted is var (name, value) && instance.Spec.Attributes.GetValueOrDefault(name) == value;

    /// <exception cref="EcsException">It is none that is known here.</exception>
    internal void Check()
    {
        if (Type != "memberOf") throw EcsException.Invalid($"The placement constraint type '{Type}' is not modelled.");
        if (_wanted is null)
            throw EcsException.Invalid($"Invalid expression: '{Expression}'. Only 'attribute:NAME == VALUE' is modelled.");
    }

    [GeneratedRegex(@"^\s*attribute:(?<name>[\w./-]+)\s*==\s*(?<value>[\w./-]+)\s*\z")]
    private static partial Regex Equality { get; }
}

/// <summary>Chooses an instance for a task, and says why none fits. Pure over the cluster's present state.</summary>
internal static class EcsPlacement
{
    /// <returns>The instance, or null and the reason, with the instance that came closest.</returns>
    public static (EcsInstance? Instance, string Reason, EcsInstance? Closest) Choose(EcsService service, EcsTaskDefinition definition)
    {
        EcsInstance? best = null, closest = null;
        var bestScore = long.MaxValue;
        var reason = "No Container Instances were found in your cluster.";
        foreach (var instance in service.Cluster.Instances)
        {
            if (instance.Status != EcsInstanceStatus.Active) continue;
            if (Misfit(instance, definition, service.Spec.Constraints) is { } misfit)
            {
                // the reason of the instance that came furthest is the one worth telling
                if (closest is null || misfit.StartsWith("RESOURCE", StringComparison.Ordinal)) (closest, reason) = (instance, misfit);
                continue;
            }
            var score = Score(instance, service);
            if (score < bestScore) (best, bestScore) = (instance, score);
        }
        return best is not null ? (best, "", null) : (null, reason, closest);
    }

    /// <returns>ECS's word for why the task cannot be there; null when it can.</returns>
    public static string? Misfit(EcsInstance instance, EcsTaskDefinition definition, IReadOnlyList<EcsPlacementConstraint> constraints)
    {
        if (!MeetsAll(instance, definition.Spec.PlacementConstraints) || !MeetsAll(instance, constraints))
            return "MemberOf placement constraint unsatisfied.";
        if (definition.Spec.CpuArchitecture is { } wanted
            && instance.Spec.Attributes.TryGetValue(EcsInstance.ArchitectureAttribute, out var has)
            && !string.Equals(wanted, has, StringComparison.OrdinalIgnoreCase)) return "ATTRIBUTE";
        if (instance.Spec.Attributes.ContainsKey(EcsInstance.AnyAgentsCapability)
            && !definition.RequiredAttributes.All(instance.Spec.Attributes.ContainsKey)) return "ATTRIBUTE";
        if (!instance.AgentConnected) return "AGENT";
        var (cpu, memory) = instance.Remaining();
        if (memory < definition.Memory) return "RESOURCE:MEMORY";
        if (cpu < definition.Cpu) return "RESOURCE:CPU";
        return instance.PortsFree(definition.Ports) ? null : "RESOURCE:PORTS";
    }

    private static bool MeetsAll(EcsInstance instance, IReadOnlyList<EcsPlacementConstraint> constraints)
    {
        for (var i = 0; i < constraints.Count; i++) if (!constraints[i].IsMetBy(instance)) return false;
        return true;
    }

    /// <summary>Lower is better: ECS spreads a service over zones, then over instances.</summary>
    private static long Score(EcsInstance instance, EcsService service)
    {
        const long zoneWeight = 1_000_000;
        long score = 0;
        foreach (var task in service.Tasks)
        {
            if (!task.Live) continue;
            if (task.Instance == instance) score += zoneWeight + 1;
            else if (task.Instance.Zone == instance.Zone) score += zoneWeight;
        }
        return score;
    }
}
