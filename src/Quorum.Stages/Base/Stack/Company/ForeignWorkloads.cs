using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Base.Stack.Company;

/// <summary>
/// Finds other workloads in the cluster's VPC or its <c>clients</c> security group. <c>Destroy</c> would delete the NAT gateway that they
/// use, and then fail to delete their subnet or security group.
/// </summary>
internal sealed class ForeignWorkloads(IAmazonEC2 ec2, ResourceGraph stack)
{
    private const string AllowValue = "others-in-the-network", Permission = "ec2:DescribeNetworkInterfaces";
    private const string GuardDutyGroupPrefix = "GuardDutyManagedSecurityGroup-";

    /// <exception cref="StageException">Other workloads use the network, and the user has not overridden this check.</exception>
    public async Task RequireNoneAsync(Consent consent, CancellationToken cancellation)
    {
        if (consent.AllowsThisRun(AllowValue)) return;

        var workloads = await AwsFailures.Explain("The cluster's network could not be read", Permission, () => FindAsync(cancellation));
        if (workloads.Count == 0) return;

        var lines = string.Concat(workloads.Select(each => $"{Environment.NewLine}  {each}"));
        throw new StageException(
            "Nothing was deleted, because other workloads use the cluster's network. They would lose outbound access, and AWS would then "
                + $"refuse to delete their subnet or security group:{lines}",
            $"move these workloads to another network, then {Advice.Rerun}\n"
                + $"to delete as much as AWS allows anyway: {consent.CommandWithAllow([AllowValue])}");
    }

    private async Task<List<string>> FindAsync(CancellationToken cancellation)
    {
        var groups = stack.OfType(AwsTypes.SecurityGroup).Where(group => group.Id is not null).ToList();
        var vpc = stack.Named("vpc")?.Id;
        if (vpc is null && groups.Count == 0) return [];

        Filter filter = vpc is null ? new("group-id", groups.ConvertAll(group => group.Id!)) : new("vpc-id", [vpc]);
        var response = await AwsFailures.Classify(
            Permission, () => ec2.DescribeNetworkInterfacesAsync(new() { Filters = [filter] }, cancellation), cancellation);

        var ownGroups = groups.Where(group => group.Name != "sg-clients").Select(group => group.Id).ToHashSet();
        return [.. (response.NetworkInterfaces ?? []).Where(each => !IsOurs(each, ownGroups) && !IsGuardDuty(each)).Select(Describe)];
    }

    // Pulumi's AWS provider removes GuardDuty's endpoint and security group when it deletes the subnets and the VPC.
    private static bool IsGuardDuty(NetworkInterface eni) =>
        eni.Description?.StartsWith("VPC Endpoint Interface", StringComparison.Ordinal) == true
        && (eni.Groups ?? []).Exists(group => group.GroupName?.StartsWith(GuardDutyGroupPrefix, StringComparison.Ordinal) == true);

    // A NAT gateway has no security group, so it is recognized by its id at the end of the interface's description.
    private bool IsOurs(NetworkInterface eni, HashSet<string?> ownGroups) =>
        (eni.Groups ?? []).Exists(group => ownGroups.Contains(group.GroupId))
        || stack.Resources.Any(resource => resource.Custom && resource.Id is { } id && id == eni.Description?.Split(' ')[^1])
        || stack.OfType(AwsTypes.Balancer).Any(balancer => BelongsTo(balancer, eni));

    // A network load balancer's interface may list no security group, even when the balancer has one.
    private static bool BelongsTo(GraphResource balancer, NetworkInterface eni) =>
        eni.Description?.Split('/') is ["ELB net", var name, _] && name == balancer.Text("name");

    private static string Describe(NetworkInterface eni)
    {
        var user = eni.Attachment?.InstanceId ?? eni.Description;
        return $"{eni.NetworkInterfaceId} at {eni.PrivateIpAddress}{(user is [_, ..] ? $", used by {user}" : "")}";
    }
}
