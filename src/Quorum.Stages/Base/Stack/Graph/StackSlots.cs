using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Infra;

namespace Quorum.Base.Stack.Graph;

/// <summary>
/// Corrects a stack's outputs to match its resources. The outputs alone are unreliable: a failed update may leave either old or new values,
/// and a destroy does not remove them.
/// </summary>
internal static class StackSlots
{
    private static readonly string[] SlotListOutputs = ["slots", "keptVolumes"];

    /// <returns>The stack's outputs, or null if the stack has no ECS cluster or no slots.</returns>
    public static InfraOutputs? ClusterOf(ResourceGraph stack) =>
        stack.OfType(AwsTypes.EcsCluster).Any() && Of(stack) is { Slots.Count: > 0 } cluster ? cluster : null;

    /// <summary>
    /// Returns the stack's outputs, corrected to match its resources. A slot that has no Auto Scaling group is dropped from the list of
    /// slots. A volume whose slot is not in that list is reported in <c>KeptVolumes</c>.
    /// </summary>
    /// <returns>Null if the stack has no slots and no slot volumes.</returns>
    public static InfraOutputs? Of(ResourceGraph stack)
    {
        var volumes = stack.OfType(AwsTypes.Volume).Where(volume => volume.Name == DriftGuard.VolumeOf(SlotOf(volume))).ToList();
        var slotsWithGroup = stack.OfType(AwsTypes.Group).Select(SlotOf).ToHashSet();
        var saved = SavedOutputs(stack) ?? EmptyOutputs(volumes.FirstOrDefault()?.Tag(TaggedInstances.ClusterTag) ?? "");

        var slots = saved.Slots.Where(slot => slotsWithGroup.Contains(slot.Name)).ToList();
        var kept = saved.KeptVolumes.Concat(saved.Slots).Concat(volumes.Select(ToSlotOutputs))
            .IntersectBy(volumes.Select(SlotOf), slot => slot.Name)
            .ExceptBy(slots.Select(slot => slot.Name), slot => slot.Name)
            .ToList();
        if (slots.Count + kept.Count == 0) return null;

        return saved with { Slots = slots, KeptVolumes = kept, Network = StackZone.ZonesIn(stack), TrustedBranch = TrustedBranchOf(stack) };
    }

    /// <summary>Returns the branch that the deploy role's trust policy names, or null if the stack has no such policy.</summary>
    public static string? TrustedBranchOf(ResourceGraph stack)
    {
        var trust = stack.Named(DriftGuard.DeployRole)?.Text("assumeRolePolicy") ?? "";
        return trust.Split($"\"{InfraConfig.BranchRefPrefix}") is [_, var rest, ..] ? rest.Split('"')[0] : null;
    }

    /// <summary>Returns the saved outputs without correcting them, or null if no update has produced complete outputs yet.</summary>
    public static InfraOutputs? SavedOutputs(ResourceGraph stack)
    {
        // If Pulumi failed to create a resource, the stack outputs that depend on it are missing or marked as unknown.
        var outputs = JsonObject.Create(stack.Outputs)!;
        if (outputs["slots"] is not JsonArray) return null;
        foreach (var list in SlotListOutputs)
            (outputs[list] as JsonArray)?.RemoveAll(slot => slot is not JsonObject || slot["volumeId"] is null);

        try
        {
            return outputs.Deserialize<InfraOutputs>(JsonSerializerOptions.Web);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string SlotOf(GraphResource resource) => resource.Tag(TaggedInstances.SlotTag) ?? "";

    private static SlotOutputs ToSlotOutputs(GraphResource volume) => new()
    {
        Name = SlotOf(volume),
        Zone = volume.Text("availabilityZone") ?? "",
        VolumeId = volume.Id ?? "",
        VolumeSize = volume.Number("size") ?? 0,
        VolumeIops = volume.Number("iops") ?? 0,
        VolumeThroughput = volume.Number("throughput") ?? 0,
        Leaving = true,
        MasterEligible = false,
        Roles = [],
        InstanceType = "",
        AutoScalingGroup = "",
        HostName = "",
    };

    private static InfraOutputs EmptyOutputs(string cluster) => new()
    {
        ClusterName = cluster,
        Slots = [],
        Region = "",
        AccountId = "",
        LogGroup = "",
        ExecutionRoleArn = "",
        TaskRoleArn = "",
        ParameterPath = "",
        DiscoveryZone = "",
        SnapshotBucket = "",
        VpcId = "",
    };
}
