using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>
/// Finds the changes to the slots that need the checkout's image, and therefore cannot be made while a rollback is in effect. Only ECS is
/// read, so that a deployment can be refused before it updates the stack.
/// </summary>
internal static class BlockedSlotChanges
{
    public static Task<List<string>> ReadAsync(StageContext context, IReadOnlyList<PlannedNode> wanted, CancellationToken cancellation) =>
        AwsFailures.Explain<List<string>>("The slots' services could not be read", "ecs:Describe*, ecs:List*", async () =>
    {
        var present = await SlotsWithAServiceAsync(context.EcsCluster, cancellation);
        var declared = wanted.Select(node => node.Slot).ToList();
        var instances = present is [] ? [] : await context.EcsCluster.InstancesAsync(cancellation);
        var slotsChangingArchitecture =
            from node in wanted
            join instance in instances on node.Slot equals EcsClusterReader.SlotOf(instance)
            where QuorumSettings.PlatformOf(EcsClusterReader.TypeOf(instance)) != QuorumSettings.PlatformOf(node.InstanceType)
            select node.Slot;

        return
        [
            .. Line("slots", declared.Except(present), "started"),
            .. Line("slots", present.Except(declared), "removed"),
            .. Line("the processor architecture of", slotsChangingArchitecture.Distinct(), "changed"),
        ];
    });

    // The ECS cluster may also have services of Kibana and of the team.
    private static async Task<List<string>> SlotsWithAServiceAsync(EcsClusterReader ecs, CancellationToken cancellation)
    {
        var slots = new List<string>();
        foreach (var service in (await ecs.ServicesAsync(cancellation)).Where(service => service.Status == "ACTIVE"))
        {
            var definition = await ecs.DefinitionAsync(service.TaskDefinition, cancellation);
            if (TaskDefinitionSpec.ContainerOf(definition) is not null) slots.Add(service.ServiceName);
        }

        return slots;
    }

    private static string[] Line(string what, IEnumerable<string> slots, string verb) =>
        Words.List(slots.Order(StringComparer.Ordinal)) is [_, ..] names ? [$"{what} {names} ({verb})"] : [];
}
