using Quorum.Clients.Aws;
using Quorum.Infra;
using Quorum.Pipeline;
using Quorum.Rollout;

namespace Quorum.Commands.Deploy;

/// <summary>
/// Finds node groups that do not run on their declared instance type. A profile without <c>NodeGroups</c> leaves that
/// to RefreshInstances.
/// </summary>
internal sealed class NewInstanceTypes(StageContext context, ProvisionedCluster cluster)
{
    /// <summary>Whether a deployment itself moves the slots to their declared types.</summary>
    public static bool AreMovedTo(InfraConfig declared) => declared.NodeGroups.Length > 0;

    /// <returns>The slots to move, by group, with the masters last.</returns>
    public async Task<IReadOnlyList<IGrouping<string, SlotSpec>>> FindAsync(CancellationToken cancellation)
    {
        var declared = context.Settings.Infra;
        if (!AreMovedTo(declared)) return [];

        var types = await AwsFailures.Explain(
            "The slots' instances could not be read", "ecs:Describe*, ecs:List*",
            () => cluster.Site.TypesAsync(cancellation));
        var groups = declared.Slots
            .Where(slot => types.Contains(slot.Name) && !types[slot.Name].Contains(slot.InstanceType))
            .OrderBy(slot => Roles.Parse(slot.Roles).Phase())
            .GroupBy(slot => slot.Group);
        return [.. groups];
    }

    public static string Describe(IGrouping<string, SlotSpec> group)
    {
        var names = string.Join(", ", group.Select(slot => slot.Name));
        return $"move {names} to {group.First().InstanceType} instances, with their volumes";
    }

    public async Task<Goal> GoalAsync(IEnumerable<SlotSpec> slots, CancellationToken cancellation)
    {
        var all = await cluster.Site.RefreshGoalAsync(cancellation);
        return new(
            all.ClusterName,
            from slot in all.Slots
            join declared in context.Settings.Infra.Slots on slot.Name equals declared.Name
            select slots.Any(each => each.Name == slot.Name) ? slot : slot with { Launch = null });
    }
}
