using Amazon.EC2;
using Amazon.EC2.Model;

namespace Quorum.Base.Clients.Aws;

/// <summary>Finds instances and their volumes by the tags that infra/ gives them.</summary>
internal static class TaggedInstances
{
    public const string ClusterTag = "quorum:cluster", SlotTag = "quorum:slot", RoleTag = "quorum:role";

    private const string DataDevice = "/dev/sdf", RootDevice = "/dev/xvda";

    /// <param name="states">The instance states to match, such as <c>running</c>.</param>
    /// <param name="tag">The key of a tag that the instances must have.</param>
    /// <param name="values">The tag values to match. An empty list matches any value.</param>
    public static async Task<List<Instance>> TaggedAsync(
        this IAmazonEC2 ec2, string cluster, string tag, List<string> values, List<string> states, CancellationToken cancellation)
    {
        // If the caller specified no tag values, fetch all the cluster's instances and filter them here. All such callers then send the
        // same request, and can share its cached response.
        List<Filter> filters = values.Count == 0
            ? [new("instance-state-name", ["pending", "running", "stopping", "stopped"])]
            : [new($"tag:{tag}", values), new("instance-state-name", states)];
        var found = await ec2.AllInstancesAsync([new($"tag:{ClusterTag}", [cluster]), .. filters], cancellation);
        if (values.Count > 0) return found;

        return found.FindAll(instance => instance.Tags.Value(tag) is not null && states.Contains(instance.State.Name.Value));
    }

    /// <summary>Finds instances like <see cref="TaggedAsync"/>. Failures are translated by <see cref="AwsFailures.Classify"/>.</summary>
    public static Task<List<Instance>> InstancesAsync(
        this IAmazonEC2 ec2, string cluster, string tag, List<string> values, List<string> states, CancellationToken cancellation) =>
        AwsFailures.Classify("ec2:DescribeInstances", () => ec2.TaggedAsync(cluster, tag, values, states, cancellation), cancellation);

    /// <summary>Returns the instances of all pages of the response.</summary>
    public static async Task<List<Instance>> AllInstancesAsync(this IAmazonEC2 ec2, List<Filter> filters, CancellationToken cancellation)
    {
        var pages = await Pages.ReadAllAsync(
            token => ec2.DescribeInstancesAsync(new() { Filters = filters, NextToken = token }, cancellation), page => page.NextToken);
        return [.. pages.SelectMany(page => page.Reservations ?? []).SelectMany(reservation => reservation.Instances ?? [])];
    }

    public static string? Value(this List<Tag>? tags, string key) => tags?.Find(tag => tag.Key == key)?.Value;

    /// <summary>
    /// Finds the slots' data volumes. Like a slot's start-up script, it selects by tag and skips volumes that were created with an
    /// instance, such as root volumes.
    /// </summary>
    public static async Task<List<Volume>> DataVolumesAsync(this IAmazonEC2 ec2, string cluster, CancellationToken cancellation)
    {
        var request = new DescribeVolumesRequest
        {
            Filters = [new($"tag:{ClusterTag}", [cluster]), new("tag-key", [SlotTag])],
        };
        var response = await ec2.DescribeVolumesAsync(request, cancellation);
        return (response.Volumes ?? []).FindAll(volume => !CameWithItsInstance(volume));
    }

    /// <summary>Finds the slots' data volumes. Failures are translated by <see cref="AwsFailures.Classify"/>.</summary>
    public static Task<List<Volume>> SlotVolumesAsync(this IAmazonEC2 ec2, string cluster, CancellationToken cancellation) =>
        AwsFailures.Classify("ec2:DescribeVolumes", () => ec2.DataVolumesAsync(cluster, cancellation), cancellation);

    /// <summary>Finds the slots' data volumes. A failure ends the command, as in <see cref="AwsFailures.Explain"/>.</summary>
    public static Task<List<Volume>> RequireSlotVolumesAsync(this IAmazonEC2 ec2, string cluster, CancellationToken cancellation) =>
        AwsFailures.Explain(
            "The slots' volumes could not be read", "ec2:DescribeVolumes", () => ec2.SlotVolumesAsync(cluster, cancellation));

    public static bool IsAttached(this Volume volume) => volume.Attachments?.Exists(each => each.State?.Value != "detached") == true;

    // Recognizes root volumes and other volumes that were launched with an instance, by how they are attached. Their tags cannot be
    // trusted, because a tagging tool may have given them the same tags as the data volume.
    public static bool CameWithItsInstance(Volume volume) =>
        volume.Attachments is [{ Device: RootDevice } or { DeleteOnTermination: true, Device: not DataDevice }, ..];
}
