using Quorum.Provisioning;

namespace Quorum.Stack.Graph;

/// <summary>
/// Tells from two graphs that AWS cannot change a resource in place. Only Pulumi's provider knows that of every
/// input, so this knows it of the types that <see cref="DriftGuard"/> guards.
/// </summary>
internal static class Replacements
{
    private static readonly Dictionary<string, string[]> FixedInputs = new()
    {
        [AwsTypes.Volume] = ["availabilityZone", "encrypted", "kmsKeyId"],
        [AwsTypes.Group] = ["name"],
        [AwsTypes.EcsCluster] = ["name"],
        [AwsTypes.Bucket] = ["bucket"],
        [AwsTypes.GitHubProvider] = ["url"],
        ["aws:kms/alias:Alias"] = ["name"],
        ["aws:route53/zone:Zone"] = ["name"],
        ["aws:ec2/vpc:Vpc"] = ["cidrBlock"],
        ["aws:ec2/securityGroup:SecurityGroup"] = ["name", "description", "vpcId"],
        [AwsTypes.Role] = ["name", "path"],
    };

    /// <summary>An input that is no longer given keeps its value, as a volume keeps its key. A path goes back to /.</summary>
    /// <param name="changed">The names of the inputs that differ.</param>
    public static bool AreForced(GraphResource wanted, IEnumerable<string> changed) =>
        changed.Intersect(FixedInputs.GetValueOrDefault(wanted.Type, []))
            .Any(input => input == "path" || wanted.Input(input) is not null);

    /// <summary>
    /// The provider changes a network load balancer's subnets in place only when their number grows. This is not a part of
    /// <see cref="AreForced"/>, because ProvisionInfra removes a former zone's subnet without the provider.
    /// </summary>
    public static bool IsBalancerReplaced(GraphResource? present, GraphResource? wanted)
    {
        if (present is null || wanted?.Text("loadBalancerType") != "network") return false;

        var before = present.Texts("subnets").ToHashSet();
        var after = wanted.Texts("subnets").ToHashSet();
        return after.Count <= before.Count && !after.SetEquals(before);
    }
}
