using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Features.Images.Content;
using Quorum.Infra.Config;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Operations.Roll;

/// <summary>
/// Moves slots to their declared instance type. A slot gets its new instance and a task sized for it in a single restart.
/// </summary>
internal sealed class NewInstanceTypes(StageContext context, ProvisionedCluster cluster)
{
    private const string ReadFailedMessage = "The slots' instances could not be read",
        Permissions = "ecs:Describe*, ecs:List*, ec2:Describe*";

    /// <summary>
    /// Returns the slots that need a different instance type. A slot that runs on one of its fallback types is not moved.
    /// </summary>
    public async Task<IReadOnlyList<SlotSpec>> FindSlotsToResizeAsync(CancellationToken cancellation)
    {
        var declared = context.Settings.Infra;
        var types = await TypesAsync(cancellation);
        return [.. declared.Slots.Where(slot => types.Contains(slot.Name) && !types[slot.Name].Intersect(AcceptableTypesFor(slot)).Any())];

        IEnumerable<string> AcceptableTypesFor(SlotSpec slot) => declared.FallbacksOf(slot.InstanceType).Append(slot.InstanceType);
    }

    /// <summary>
    /// Returns the Spot slots that can move to On-Demand now: those whose instance type is unchanged in the profile. Any other slot would
    /// get an instance of the new type, which may be too small for its current task.
    /// </summary>
    public async Task<List<SpotSlot>> SlotsWithUnchangedTypeAsync(List<SpotSlot> slots, CancellationToken cancellation)
    {
        if (slots.Count == 0) return slots;

        var slotsToResize = await FindSlotsToResizeAsync(cancellation);
        var unchangedNames = context.Settings.Infra.Slots.Select(slot => slot.Name).Except(slotsToResize.Select(slot => slot.Name));
        return [.. slots.IntersectBy(unchangedNames, slot => slot.Name)];
    }

    public static IEnumerable<string> Describe(IEnumerable<SlotSpec> slots) =>
        from slot in slots
        group slot.Name by slot.InstanceType into names
        select $"move {string.Join(", ", names)} to {names.Key} instances, with their volumes";

    /// <summary>
    /// Returns true if new task definitions and new instance types can be deployed in the same roll. Normally the task definitions are
    /// rolled out first, so that a faulty image is found before any instance is replaced. That precaution is skipped if only the types
    /// change, or if a slot is down and may need the larger instance to start.
    /// </summary>
    public async Task<bool> CanBeSingleRollAsync(IReadOnlyList<SlotSpec> slots, PushedImage image, CancellationToken cancellation)
    {
        if (slots.Count == 0 || LeavingSlots.IsRemovalPending(cluster.Infra) || !await cluster.HasFormedAsync(cancellation)) return false;

        var types = await TypesAsync(cancellation);
        var currentTypes = slots.ToDictionary(slot => slot.Name, slot => types[slot.Name].First());
        var version = context.Settings.ElasticsearchVersion;
        var currentTypesGoal = await cluster.Site.GoalAsync(image, version, register: false, cancellation, instanceTypes: currentTypes);
        var ecs =
            await AwsFailures.Explain(
                ReadFailedMessage, Permissions, () => cluster.Site.Ecs.ReadAsync(currentTypesGoal, cancellation).AsTask());

        var keepsSlotsAndRoles = ecs.Slots.All(service => service.Exists) && RoleChanges.Pending(currentTypesGoal, ecs).IsEmpty;
        var keepsVersion = ecs.Slots.All(service => service.Version == currentTypesGoal.Slots[0].Version);
        var changesOnlyTypes = currentTypesGoal.All.All(slot => currentTypesGoal.Slots[slot].Target == ecs.Slots[slot].TaskDefinition);
        var anyIsDown = ecs.Slots.Any(service => service.Task is not { Health: TaskHealth.Healthy } || SlotFailure.IsOutOfMemory(service));
        return keepsSlotsAndRoles && keepsVersion && (changesOnlyTypes || anyIsDown);
    }

    public async Task<Goal> GoalAsync(IReadOnlyList<SlotSpec> slots, PushedImage image, CancellationToken cancellation)
    {
        var next = slots.ToDictionary(slot => slot.Name, slot => slot.InstanceType);
        var goal = await cluster.Site.GoalAsync(
            image, context.Settings.ElasticsearchVersion, register: true, cancellation, instanceTypes: next);
        return DeclaredAttributes.Add(await WithNewInstancesAsync(goal, slots, cancellation), context);
    }

    /// <summary>Returns the goal with a new instance for each of the given slots.</summary>
    public async Task<Goal> WithNewInstancesAsync(Goal goal, IReadOnlyList<SlotSpec> slots, CancellationToken cancellation)
    {
        var names = slots.Select(slot => slot.Name).ToHashSet();
        var templates =
            await AwsFailures.Explain(ReadFailedMessage, Permissions, () => cluster.Site.Instances.TemplatesAsync(cancellation));
        var updatedSlots = goal.Slots.Select(slot => names.Contains(slot.Name) ? slot with { Launch = templates[slot.Name] } : slot);
        return new(goal.ClusterName, updatedSlots);
    }

    private Task<ILookup<string, string>> TypesAsync(CancellationToken cancellation) =>
        AwsFailures.Explain(ReadFailedMessage, Permissions, () => cluster.Site.InstanceTypesAsync(cancellation));
}
