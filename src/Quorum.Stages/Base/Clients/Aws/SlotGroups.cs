using System.Xml.Linq;
using static Quorum.Base.Clients.Aws.QueryCall;

namespace Quorum.Base.Clients.Aws;

/// <summary>The Auto Scaling group of a slot.</summary>
/// <param name="HasInstance">True if an instance is running or being launched.</param>
/// <param name="TargetGroups">The ARNs of the attached target groups, including deleted ones.</param>
internal sealed record SlotGroup(string Slot, string Name, bool LaunchesSpot, bool HasInstance, IReadOnlyList<string> TargetGroups);

/// <summary>Reads and changes the slots' Auto Scaling groups. Failures are translated by <see cref="AwsFailures.Classify"/>.</summary>
/// <param name="http">An HTTP client that signs requests for <see cref="ScalingActivities.Service"/> and sends them to its
/// endpoint.</param>
internal sealed class SlotGroups(HttpClient http)
{
    private const string OnDemandPercentage = "OnDemandPercentageAboveBaseCapacity";

    private static readonly QueryApi Api = QueryApi.AutoScaling;

    public async Task<List<SlotGroup>> ReadAsync(string cluster, CancellationToken cancellation)
    {
        const string action = "DescribeAutoScalingGroups";
        var fields = new Dictionary<string, string>
        {
            ["Filters.member.1.Name"] = $"tag:{TaggedInstances.ClusterTag}",
            ["Filters.member.1.Values.member.1"] = cluster,
        };
        var pages = await AwsFailures.Classify(
            $"{Api.Service}:{action}", () => Api.PagesAsync(http, action, fields, $"{action}Response", cancellation), cancellation);
        return [.. pages.SelectMany(page => Members(page, "AutoScalingGroups")).Select(Parse).OfType<SlotGroup>()];
    }

    /// <summary>Switches the group to On-Demand. Auto Scaling then replaces its Spot instance, even if a node is running on it.</summary>
    public Task SwitchToOnDemandAsync(SlotGroup group, CancellationToken cancellation)
    {
        const string action = "UpdateAutoScalingGroup";
        var fields = new Dictionary<string, string>
        {
            ["AutoScalingGroupName"] = group.Name,
            [$"MixedInstancesPolicy.InstancesDistribution.{OnDemandPercentage}"] = "100",
        };
        return AwsFailures.Classify(
            $"{Api.Service}:{action}", () => Api.CallAsync(http, action, fields, $"{action}Response", cancellation), cancellation);
    }

    /// <returns>Null for a group that does not belong to a slot, such as the bastion's group.</returns>
    private static SlotGroup? Parse(XElement group)
    {
        var slotTag = Members(group, "Tags").FirstOrDefault(tag => Text(tag, "Key") == TaggedInstances.SlotTag);
        if (Text(slotTag, "Value") is not { } slot) return null;

        // Auto Scaling rounds the number of On-Demand instances up. A group of one instance therefore uses Spot only if the On-Demand
        // percentage is 0.
        var distribution = Find(group, "InstancesDistribution");
        var launchesSpot = Text(distribution, OnDemandPercentage) == "0" && Text(distribution, "OnDemandBaseCapacity") is null or "0";
        var hasInstance = Members(group, "Instances").Any(each => Text(each, "LifecycleState") is not ("Terminating" or "Terminated"));
        var targetGroups = Members(group, "TargetGroupARNs").Select(arn => arn.Value);
        return new(slot, Text(group, "AutoScalingGroupName")!, launchesSpot, hasInstance, [.. targetGroups]);
    }

    private static IEnumerable<XElement> Members(XElement parent, string list) => Find(parent, list)?.Elements() ?? [];
}
