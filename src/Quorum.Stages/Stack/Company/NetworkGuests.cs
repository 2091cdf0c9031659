using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Input.Settings;
using Quorum.Provisioning;
using Quorum.Stack.Graph;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Stack.Company;

/// <summary>
/// Finds what others run in the cluster's VPC or in its group <c>clients</c>. A <c>Destroy</c> would take their NAT gateway, and then
/// fail at their subnet or group.
/// </summary>
internal sealed class NetworkGuests(IAmazonEC2 ec2, ResourceGraph stack)
{
    private const string Name = "others-in-the-network", Right = "ec2:DescribeNetworkInterfaces";

    /// <exception cref="StageException">There are some, and nobody has allowed that.</exception>
    public async Task RequireNoneAsync(Consent consent, CancellationToken cancellation)
    {
        if (consent.AllowsThisRun(Name)) return;

        var guests = await AwsFailures.Explain("The cluster's network could not be read", Right, () => FindAsync(cancellation));
        if (guests.Count == 0) return;

        var lines = string.Concat(guests.Select(each => $"{Environment.NewLine}  {each}"));
        throw new StageException(
            "Nothing was deleted, because others use the cluster's network. They would lose their way out, and AWS would then "
                + $"refuse to delete their subnet or security group:{lines}",
            $"move them, then {Advice.Again}\n"
                + $"to take down all that AWS allows: {consent.Allowing([Name])}");
    }

    private async Task<List<string>> FindAsync(CancellationToken cancellation)
    {
        var groups = stack.OfType(AwsTypes.SecurityGroup).Where(group => group.Id is not null).ToList();
        var vpc = stack.Named("vpc")?.Id;
        if (vpc is null && groups.Count == 0) return [];

        Filter filter = vpc is null ? new("group-id", groups.ConvertAll(group => group.Id!)) : new("vpc-id", [vpc]);
        var answer = await AwsFailures.Classify(
            Right, () => ec2.DescribeNetworkInterfacesAsync(new() { Filters = [filter] }, cancellation), cancellation);

        var ownGroups = groups.Where(group => group.Name != "sg-clients").Select(group => group.Id).ToHashSet();
        return [.. (answer.NetworkInterfaces ?? []).Where(each => !IsOurs(each, ownGroups)).Select(Describe)];
    }

    // A NAT gateway has no security group. Its interface's description ends with its id.
    private bool IsOurs(NetworkInterface found, HashSet<string?> ownGroups) =>
        (found.Groups ?? []).Exists(group => ownGroups.Contains(group.GroupId))
        || stack.Resources.Any(resource => resource.Custom && resource.Id is { } id && id == found.Description?.Split(' ')[^1])
        || stack.OfType(AwsTypes.Balancer).Any(balancer => BelongsTo(balancer, found));

    // A network load balancer's interface may list no security group, even when the balancer has one.
    private static bool BelongsTo(GraphResource balancer, NetworkInterface found) =>
        found.Description?.Split('/') is ["ELB net", var name, _] && name == balancer.Text("name");

    private static string Describe(NetworkInterface found)
    {
        var user = found.Attachment?.InstanceId ?? found.Description;
        return $"{found.NetworkInterfaceId} at {found.PrivateIpAddress}{(user is [_, ..] ? $", of {user}" : "")}";
    }
}
