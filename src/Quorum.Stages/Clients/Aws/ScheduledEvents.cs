using Amazon.EC2;
using Amazon.EC2.Model;

namespace Quorum.Clients.Aws;

/// <summary>A day on which EC2 will stop, retire or restart an instance, without regard to its node.</summary>
/// <param name="Slot">Null for the bastion.</param>
/// <param name="Code">As EC2 names it, e.g. <c>instance-retirement</c>.</param>
internal sealed record ScheduledEvent(string InstanceId, string? Slot, string Code, DateTimeOffset At);

/// <summary>Reads what EC2 has scheduled for the instances of the slots and of the bastion.</summary>
internal static class ScheduledEvents
{
    private const int MostIdsInACall = 100;

    /// <summary>Returns each instance's first event. It fails as <see cref="AwsFailures.Classify"/> does.</summary>
    public static async Task<IReadOnlyList<ScheduledEvent>> ReadAsync(
        IAmazonEC2 ec2, string cluster, CancellationToken cancellation)
    {
        // DescribeInstanceStatus has no filter by tag.
        var running = await AwsFailures.Classify(
            "ec2:DescribeInstances",
            () => ec2.TaggedAsync(cluster, TaggedInstances.ClusterTag, [], ["running"], cancellation),
            cancellation);
        var slotOf = running.Where(IsOurs).ToDictionary(instance => instance.InstanceId, SlotOf);

        var events = new List<ScheduledEvent>();
        foreach (var ids in slotOf.Keys.Chunk(MostIdsInACall))
        {
            var answer = await AwsFailures.Classify(
                "ec2:DescribeInstanceStatus",
                () => ec2.DescribeInstanceStatusAsync(new DescribeInstanceStatusRequest { InstanceIds = [.. ids] }, cancellation),
                cancellation);
            foreach (var status in answer.InstanceStatuses ?? [])
            {
                var first = status.Events?.Where(IsStillToCome).MinBy(each => each.NotBefore);
                if (first?.NotBefore is { } at)
                    events.Add(new(status.InstanceId, slotOf[status.InstanceId], first.Code.Value, at.ToUniversalTime()));
            }
        }

        return events;
    }

    private static string? SlotOf(Instance instance) => instance.Tags.Value(TaggedInstances.SlotTag);

    /// <summary>A team's own instances may have the cluster's tag too.</summary>
    private static bool IsOurs(Instance instance) =>
        SlotOf(instance) is not null || instance.Tags.Value(TaggedInstances.RoleTag) == "bastion";

    /// <summary>EC2 lists an event for up to a week after its end, and says so only in its description.</summary>
    private static bool IsStillToCome(InstanceStatusEvent listed) =>
        listed.Description?.Split(' ')[0] is not ("[Completed]" or "[Canceled]");
}
