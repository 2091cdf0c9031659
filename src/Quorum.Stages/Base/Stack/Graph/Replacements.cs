namespace Quorum.Base.Stack.Graph;

/// <summary>
/// Predicts whether Pulumi would replace a resource, by comparing its old and new inputs. It covers only the types that are dangerous to
/// replace, such as volumes, buckets and the VPC.
/// </summary>
internal static class Replacements
{
    private static readonly Dictionary<string, string[]> ImmutableInputs = new()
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
    /// Returns true if a changed input forces the resource to be replaced. Removing an input, such as a volume's KMS key, does not: AWS
    /// keeps the current value. The exception is an IAM path, which reverts to "/" when removed.
    /// </summary>
    /// <param name="changedInputs">The names of the inputs that differ.</param>
    public static bool IsForcedBy(GraphResource wanted, IEnumerable<string> changedInputs) =>
        changedInputs.Intersect(ImmutableInputs.GetValueOrDefault(wanted.Type, []))
            .Any(input => input == "path" || wanted.Input(input) is not null);

    /// <summary>
    /// Returns true if a change of subnets would make Pulumi replace a network load balancer. Removing or swapping a subnet does;
    /// increasing the number of subnets does not. The embedded AWS uses this rule to imitate Pulumi.
    /// </summary>
    public static bool IsBalancerReplaced(GraphResource? present, GraphResource? wanted)
    {
        if (present is null || wanted?.Text("loadBalancerType") != "network") return false;

        var before = present.Texts("subnets").ToHashSet();
        var after = wanted.Texts("subnets").ToHashSet();
        return after.Count <= before.Count && !after.SetEquals(before);
    }
}
