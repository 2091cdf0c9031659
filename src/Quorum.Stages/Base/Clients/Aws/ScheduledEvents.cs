using Amazon.EC2;
using Amazon.EC2.Model;

namespace Quorum.Base.Clients.Aws;

/// <summary>An EC2 scheduled event: EC2 will stop, retire or restart the instance, even if a node is running on it.</summary>
/// <param name="Slot">The instance's slot, or null for the bastion.</param>
/// <param name="Code">The EC2 event code, such as <c>instance-retirement</c>.</param>
internal sealed record ScheduledEvent(string InstanceId, string? Slot, string Code, DateTimeOffset At);

/// <summary>Reads the EC2 scheduled events of the slots' instances and of the bastion.</summary>
internal static class ScheduledEvents
{
    private const int MaxIdsPerCall = 100;

    /// <summary>Returns each instance's next event. Failures are translated by <see cref="AwsFailures.Classify"/>.</summary>
    public static async Task<IReadOnlyList<ScheduledEvent>> ReadAsync(
        IAmazonEC2 ec2, string cluster, CancellationToken cancellation)
    {
        // DescribeInstanceStatus has no filter by tag.
        var running = await ec2.InstancesAsync(cluster, TaggedInstances.ClusterTag, [], ["running"], cancellation);
        var slotOf = running.Where(IsSlotOrBastion).ToDictionary(instance => instance.InstanceId, SlotOf);

        var events = new List<ScheduledEvent>();
        foreach (var ids in slotOf.Keys.Chunk(MaxIdsPerCall))
        {
            var response = await AwsFailures.Classify(
                "ec2:DescribeInstanceStatus",
                () => ec2.DescribeInstanceStatusAsync(new DescribeInstanceStatusRequest { InstanceIds = [.. ids] }, cancellation),
                cancellation);
            foreach (var status in response.InstanceStatuses ?? [])
            {
                var first = status.Events?.Where(IsUpcoming).MinBy(each => each.NotBefore);
                if (first?.NotBefore is { } time)
                    events.Add(new(status.InstanceId, slotOf[status.InstanceId], first.Code.Value, time.ToUniversalTime()));
            }
        }

        return events;
    }

    private static string? SlotOf(Instance instance) => instance.Tags.Value(TaggedInstances.SlotTag);

    /// <summary>
    /// Returns whether the instance is a slot or the bastion. A team may also put the cluster tag on unrelated instances.
    /// </summary>
    private static bool IsSlotOrBastion(Instance instance) =>
        SlotOf(instance) is not null || instance.Tags.Value(TaggedInstances.RoleTag) == "bastion";

    /// <summary>
    /// Returns false for a completed or canceled event. EC2 lists such an event for up to a week, and marks it only by a prefix in its
    /// description.
    /// </summary>
    private static bool IsUpcoming(InstanceStatusEvent statusEvent) =>
        statusEvent.Description?.Split(' ')[0] is not ("[Completed]" or "[Canceled]");
}
