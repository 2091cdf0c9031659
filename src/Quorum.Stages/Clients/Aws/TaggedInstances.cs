using Amazon.EC2;
using Amazon.EC2.Model;

namespace Quorum.Clients.Aws;

/// <summary>Finds instances and their volumes by the tags that infra/ gives them.</summary>
internal static class TaggedInstances
{
    public const string ClusterTag = "quorum:cluster", SlotTag = "quorum:slot", RoleTag = "quorum:role";

    private const string DataDevice = "/dev/sdf", RootDevice = "/dev/xvda";

    /// <param name="states">E.g. <c>running</c>.</param>
    /// <param name="tag">All instances that have it.</param>
    /// <param name="values">Of the tag; any when none is given.</param>
    public static async Task<List<Instance>> TaggedAsync(
        this IAmazonEC2 ec2, string cluster, string tag, List<string> values, List<string> states, CancellationToken cancellation)
    {
        // Readers of all instances ask the same question, so that they share its answer.
        List<Filter> filters = values.Count == 0
            ? [new("instance-state-name", ["pending", "running", "stopping", "stopped"])]
            : [new($"tag:{tag}", values), new("instance-state-name", states)];
        var request = new DescribeInstancesRequest { Filters = [new($"tag:{ClusterTag}", [cluster]), .. filters] };
        var found = new List<Instance>();
        do
        {
            var answer = await ec2.DescribeInstancesAsync(request, cancellation);
            found.AddRange((answer.Reservations ?? []).SelectMany(reservation => reservation.Instances ?? []));
            request.NextToken = answer.NextToken;
        }
        while (request.NextToken is { Length: > 0 });
        if (values.Count > 0) return found;

        return found.FindAll(instance => instance.Tags.Value(tag) is not null && states.Contains(instance.State.Name.Value));
    }

    public static string? Value(this List<Tag>? tags, string key) => tags?.Find(tag => tag.Key == key)?.Value;

    /// <summary>Finds the slots' data volumes by the same rule as a slot's start-up script.</summary>
    public static async Task<List<Volume>> DataVolumesAsync(this IAmazonEC2 ec2, string cluster, CancellationToken cancellation)
    {
        var request = new DescribeVolumesRequest
        {
            Filters = [new($"tag:{ClusterTag}", [cluster]), new("tag-key", [SlotTag])],
        };
        var answer = await ec2.DescribeVolumesAsync(request, cancellation);
        return (answer.Volumes ?? []).FindAll(volume => !CameWithItsInstance(volume));
    }

    /// <summary>The same, and it fails as <see cref="AwsFailures.Classify"/> does.</summary>
    public static Task<List<Volume>> SlotVolumesAsync(this IAmazonEC2 ec2, string cluster, CancellationToken cancellation) =>
        AwsFailures.Classify("ec2:DescribeVolumes", () => ec2.DataVolumesAsync(cluster, cancellation), cancellation);

    public static bool IsAttached(this Volume volume) => volume.Attachments?.Exists(each => each.State?.Value != "detached") == true;

    // A robot may copy an instance's tags to all its volumes.
    public static bool CameWithItsInstance(Volume volume) =>
        volume.Attachments is [{ Device: RootDevice } or { DeleteOnTermination: true, Device: not DataDevice }, ..];
}
