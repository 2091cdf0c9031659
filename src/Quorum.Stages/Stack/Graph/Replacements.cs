using Quorum.Provisioning;

namespace Quorum.Stack.Graph;

/// <summary>
/// Detects from two graphs whether a change forces AWS to replace a resource. This covers only the types that <see cref="DriftGuard"/>
/// guards, because only Pulumi's provider has this information for every input.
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

    /// <summary>
    /// Returns true if a changed input forces a replacement. An input that is no longer set, such as a volume's key, keeps its value and
    /// forces nothing. The exception is an IAM path, which reverts to "/".
    /// </summary>
    /// <param name="changed">The names of the inputs that differ.</param>
    public static bool AreForced(GraphResource wanted, IEnumerable<string> changed) =>
        changed.Intersect(FixedInputs.GetValueOrDefault(wanted.Type, []))
            .Any(input => input == "path" || wanted.Input(input) is not null);

    /// <summary>
    /// Returns true if a subnet change replaces a network load balancer. The provider updates the subnets in place only when their number
    /// grows. This is separate from <see cref="AreForced"/>, because ProvisionInfra removes an old zone's subnet without the provider.
    /// </summary>
    public static bool IsBalancerReplaced(GraphResource? present, GraphResource? wanted)
    {
        if (present is null || wanted?.Text("loadBalancerType") != "network") return false;

        var before = present.Texts("subnets").ToHashSet();
        var after = wanted.Texts("subnets").ToHashSet();
        return after.Count <= before.Count && !after.SetEquals(before);
    }
}
