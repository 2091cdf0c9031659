using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;

namespace Quorum.Base.Stack.Graph;

/// <summary>
/// Preserves two live settings of each slot's Auto Scaling group during a stack update. Load balancer attachments that the team has added
/// are kept. A running Spot instance stays on Spot, because a switch to On-Demand would make Auto Scaling replace it without the safety
/// checks of a roll.
/// </summary>
internal static class KeptGroups
{
    /// <summary>Reads the groups from Auto Scaling, because a roll or a user may have changed a group since the state was saved.</summary>
    /// <param name="createSignedClient">Creates an HTTP client that signs requests for the given AWS service.</param>
    public static async Task<QuorumSettings> AddFromAccountAsync(
        QuorumSettings settings, ResourceGraph stack, Func<string, HttpClient> createSignedClient, CancellationToken cancellation)
    {
        if (!stack.OfType(AwsTypes.Group).Any()) return settings;

        using var http = createSignedClient(ScalingActivities.Service);
        var groups = await AwsFailures.Explain(
            "The slots' Auto Scaling groups could not be read", "autoscaling:DescribeAutoScalingGroups",
            () => new SlotGroups(http).ReadAsync(settings.ClusterName, cancellation));
        return WithGroupSettings(settings, stack, groups);
    }

    /// <summary>Reads the Auto Scaling groups from the Pulumi state, for a preview that does not query AWS.</summary>
    public static QuorumSettings AddFromState(QuorumSettings settings, ResourceGraph stack)
    {
        var groups =
            from resource in stack.OfType(AwsTypes.Group)
            let slot = resource.Tag(TaggedInstances.SlotTag)
            where slot is not null
            let onDemandPercentage = resource.Number("mixedInstancesPolicy", "instancesDistribution", "onDemandPercentageAboveBaseCapacity")
            let isMixed = resource.Input("mixedInstancesPolicy", "instancesDistribution") is not null
            select new SlotGroup(
                slot, resource.Name, isMixed && onDemandPercentage is null or 0, true, [.. resource.Texts("targetGroupArns")]);
        return WithGroupSettings(settings, stack, groups);
    }

    /// <summary>Returns true if the ARN identifies the target group of the stack's load balancer.</summary>
    public static bool IsOwnTargetGroup(string arn, ResourceGraph stack) => HasName(arn, stack.Named("balancer-targets")?.Text("name"));

    private static bool HasName(string arn, string? name) => arn.Contains($":targetgroup/{name}/", StringComparison.Ordinal);

    private static QuorumSettings WithGroupSettings(QuorumSettings settings, ResourceGraph stack, IEnumerable<SlotGroup> slotGroups)
    {
        var groups = slotGroups.OrderBy(group => group.Slot, StringComparer.Ordinal).ToList();
        var spotSlots = groups.Where(group => group is { LaunchesSpot: true, HasInstance: true }).Select(group => group.Slot).ToArray();
        var teamTargets = groups
            .SelectMany(group => group.TargetGroups.Where(IsTeamTargetGroup), (group, arn) => (group.Slot, Arn: arn))
            .GroupBy(attached => attached.Slot, attached => attached.Arn)
            .ToDictionary(slot => slot.Key, slot => slot.Order(StringComparer.Ordinal).ToArray());

        var kept = settings.Infra.Kept with
        {
            OnSpot = spotSlots.Length > 0 ? spotSlots : null,
            TeamTargets = teamTargets.Count > 0 ? teamTargets : null,
        };
        return settings with { Infra = settings.Infra with { KeptSlots = kept.ToText() } };

        // The target group CLUSTER-es is Quorum's, even if it is no longer in the stack. Releases up to 1.3.0 could delete it but leave its
        // ARN on the Auto Scaling group, and that stale ARN must not be preserved.
        bool IsTeamTargetGroup(string arn) => !IsOwnTargetGroup(arn, stack) && !HasName(arn, $"{settings.ClusterName}-es");
    }
}
