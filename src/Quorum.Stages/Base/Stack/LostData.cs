using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>Describes the data that was lost when resources were deleted outside Quorum, before an update recreates them.</summary>
internal static class LostData
{
    public static async Task<List<string>> DescribeAsync(
        IReadOnlyList<GraphResource> deletedResources, string region, SlotLossCheck survivesLossOf, CancellationToken cancellation)
    {
        var losses = deletedResources.Select(resource => DescribeLoss(resource, region)).OfType<string>().ToList();
        var volumes = deletedResources.Where(resource => resource.Type == AwsTypes.Volume);
        var slots = volumes.Select(volume => volume.Tag(TaggedInstances.SlotTag)).OfType<string>().Order(StringComparer.Ordinal).ToList();
        return slots.Count == 0 ? losses : [.. losses, DescribeSlotLoss(slots, await survivesLossOf(slots, cancellation))];
    }

    private static string DescribeSlotLoss(List<string> slots, bool hasOtherCopies)
    {
        var cause = slots.Count == 1 ? "its volume was deleted. The slot" : "their volumes were deleted. Each slot";
        var lossText = $"the data of {Words.List(slots)} is lost, because {cause} gets a new, empty volume";
        return hasOtherCopies
            ? $"{lossText}. Elasticsearch refills it from the other nodes, which have a copy of every shard"
            : $"{lossText}. Some shards may have no copy on the other nodes. If the cluster stays red, see {Advice.Docs("red")}";
    }

    /// <returns>A description of the lost data. Null if the resource held no data, or is a volume, which is reported separately.</returns>
    private static string? DescribeLoss(GraphResource resource, string region) => resource.Type switch
    {
        AwsTypes.Bucket => $"every snapshot in {resource.Text("bucket")} is lost, because the bucket was deleted before this run. "
            + "ProvisionInfra creates an empty bucket, but new snapshots fail until you register the snapshot repository again. "
            + $"For the steps, see {Advice.Docs("stack")}",
        AwsTypes.Key => $"the key {resource.Id} is deleted or pending deletion, "
            + "and no other key can decrypt the volumes, snapshots and secrets. "
            + "If the KMS waiting period has not ended, cancel the deletion and then enable the key: "
            + LostKey.CancelDeletionCommand(resource.Id, region),
        AwsTypes.LogGroup => $"the logs in {resource.Text("name")} are lost, because the log group was deleted",
        AwsTypes.Zone => $"the DNS names in {resource.Text("name")} are lost, because the hosted zone was deleted. "
            + "The update recreates the records of the running slots. Records and VPCs that others added must be added again manually",
        _ => null,
    };
}
