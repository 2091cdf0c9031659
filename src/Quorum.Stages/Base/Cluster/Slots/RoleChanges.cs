using Amazon.ECS.Model;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// Detects whether a node gains or loses a master or data role. Such a change needs more than an ordinary roll: shards must be moved, or
/// the voting configuration updated, before the node restarts.
/// </summary>
internal static class RoleChanges
{
    /// <returns>Null when the revision does not exist.</returns>
    public static SlotRoles? RolesOf(TaskDefinition? revision)
    {
        var container = TaskDefinitionSpec.ContainerOf(revision);
        if (container is null) return null;

        var roles = container.Environment?.Find(variable => variable.Name == "node.roles");
        return Roles.Parse(roles?.Value.Split(',') ?? []);
    }

    public static bool Differ(SlotRoles? one, SlotRoles? other) =>
        one.HasValue && other.HasValue && one.Value.Duties() != other.Value.Duties();

    /// <summary>Returns the slots whose ECS service does not have the desired node roles yet.</summary>
    public static SlotSet Pending(Goal goal, EcsSnapshot ecs) => goal.All.Where(slot =>
        ecs.Slots[slot] is { Exists: true } service && Differ(service.Roles, goal.Slots[slot].Roles));
}
