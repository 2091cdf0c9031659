using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Stack.Graph;

namespace Quorum.Stack;

/// <summary>Describes the data that was lost when resources were deleted outside Quorum, before an update recreates them.</summary>
internal static class LostData
{
    public static async Task<List<string>> DescribeAsync(
        IReadOnlyList<GraphResource> gone, string region, CompleteWithout isCompleteWithout, CancellationToken cancellation)
    {
        var losses = gone.Select(resource => Of(resource, region)).OfType<string>().ToList();
        var volumes = gone.Where(resource => resource.Type == AwsTypes.Volume);
        var slots = volumes.Select(volume => volume.Tag(TaggedInstances.SlotTag)).OfType<string>().Order(StringComparer.Ordinal).ToList();
        return slots.Count == 0 ? losses : [.. losses, OfSlots(slots, await isCompleteWithout(slots, cancellation))];
    }

    private static string OfSlots(List<string> slots, bool hasOtherCopies)
    {
        var cause = slots.Count == 1 ? "its volume was deleted. The slot" : "their volumes were deleted. Each slot";
        var lost = $"the data of {Words.List(slots)} is lost, because {cause} gets a new, empty volume";
        return hasOtherCopies
            ? $"{lost}. Elasticsearch refills it from the other nodes, which have a copy of every shard"
            : $"{lost}. Some shards may have no copy on the other nodes. If the cluster stays red, see {Advice.Docs("red")}";
    }

    /// <returns>A description of the lost data. Null if the resource held no data, or is a volume, which is reported separately.</returns>
    private static string? Of(GraphResource gone, string region) => gone.Type switch
    {
        AwsTypes.Bucket => $"every snapshot in {gone.Text("bucket")} is lost, because the bucket was deleted before this run. "
            + "ProvisionInfra creates an empty bucket, but new snapshots fail until you register the snapshot repository again. "
            + $"For the steps, see {Advice.Docs("stack")}",
        AwsTypes.Key => $"the key {gone.Id} is deleted or pending deletion, "
            + "and no other key can decrypt the volumes, snapshots and secrets. "
            + "If the KMS waiting period has not ended, cancel the deletion and then enable the key: "
            + LostKey.CommandToKeep(gone.Id, region),
        AwsTypes.LogGroup => $"the logs in {gone.Text("name")} are lost, because the log group was deleted",
        AwsTypes.Zone => $"the DNS names in {gone.Text("name")} are lost, because the hosted zone was deleted. "
            + "The update recreates the records of the running slots. Records and VPCs that others added must be added again manually",
        _ => null,
    };
}
