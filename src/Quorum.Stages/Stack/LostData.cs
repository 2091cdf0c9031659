using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Stack.Graph;

namespace Quorum.Stack;

/// <summary>Says what was lost with the resources that somebody has deleted, before a plan makes them again.</summary>
internal static class LostData
{
    public static async Task<List<string>> DescribeAsync(
        IReadOnlyList<GraphResource> gone, WholeWithout isWholeWithout, CancellationToken cancellation)
    {
        var losses = gone.Select(Of).OfType<string>().ToList();
        var volumes = gone.Where(resource => resource.Type == AwsTypes.Volume);
        var slots = volumes.Select(volume => volume.Tag(TaggedInstances.SlotTag)).OfType<string>().Order(StringComparer.Ordinal).ToList();
        return slots.Count == 0 ? losses : [.. losses, OfSlots(slots, await isWholeWithout(slots, cancellation))];
    }

    private static string OfSlots(List<string> slots, bool hasOtherCopies)
    {
        var lost = $"the data of {Words.List(slots)} is lost, because the volume was deleted. The new one is empty";
        return hasOtherCopies
            ? $"{lost}, and the other nodes have every shard to fill it"
            : $"{lost}, and the other nodes do not show a copy of every shard. If the cluster stays red: {Advice.Docs("red")}";
    }

    /// <returns>Null for a resource that held no data, and for a volume.</returns>
    private static string? Of(GraphResource gone) => gone.Type switch
    {
        AwsTypes.Bucket => $"every backup in {gone.Text("bucket")} is lost, because the bucket was deleted. The new one is empty. "
            + $"To take snapshots again: {Advice.Docs("stack")}",
        AwsTypes.Key => $"the key {gone.Id} is deleted, and no new key reads its volumes, snapshots and secrets. "
            + $"While KMS still waits, take that back and enable the key: aws kms cancel-key-deletion --key-id {gone.Id}",
        AwsTypes.LogGroup => $"the logs in {gone.Text("name")} are lost, because the log group was deleted",
        AwsTypes.Zone => $"the DNS names in {gone.Text("name")} are lost, because the hosted zone was deleted. "
            + "The update writes those of the running slots again. Others must add their own records and VPCs again",
        _ => null,
    };
}
