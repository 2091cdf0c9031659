using System.Globalization;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Stack.Graph;

/// <summary>
/// Each NAT gateway takes an Elastic IP, and a new account has five in a region. AWS would refuse the sixth in the
/// middle of the update.
/// </summary>
internal sealed class AddressQuota(IAmazonEC2 ec2, string region)
{
    public const string Type = "aws:ec2/eip:Eip";

    private const string Attribute = "vpc-max-elastic-ips", QuotaCode = "L-0263D0A3";

    /// <param name="needed">Addresses that the plan creates. Pulumi releases old ones only at its end.</param>
    /// <exception cref="StageException">The quota has no room for them.</exception>
    public async Task RequireAsync(int needed, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (needed == 0) return;

        var usage = await ReadOrNullAsync(progress, cancellation);
        if (usage is null) return;

        var (used, quota) = usage.Value;
        if (used + needed <= quota) return;

        var request = $"aws service-quotas request-service-quota-increase --region {region} --service-code ec2 "
            + $"--quota-code {QuotaCode} --desired-value {used + needed}";
        Remedy remedy = $"ask AWS for more: {request}";
        var oneGatewayFits = needed > 1 && used < quota;
        if (oneGatewayFits)
            remedy = $"add natGateways=one to {InfraOptions.Parameter}: one gateway serves all zones\nor {remedy}";

        throw new StageException(
            $"The plan was stopped before anything changed. Its NAT gateways need {Words.Count(needed, "Elastic IP")}, "
                + $"and the account uses {used} of its {quota} in {region}.",
            remedy);
    }

    /// <summary>
    /// Returns null when AWS refuses, because a role that may not read addresses may still create them.
    /// </summary>
    private Task<(int Used, int Quota)?> ReadOrNullAsync(
        IProgress<StageProgress> progress, CancellationToken cancellation) =>
        AwsFailures.OrElse<(int, int)?>(
            refused =>
            {
                progress.Report(new("Elastic IPs", "not checked", Detail: refused.Message));
                return null;
            },
            async () => await AwsFailures.Classify(
                "ec2:DescribeAddresses", () => ReadAsync(cancellation), cancellation));

    private async Task<(int Used, int Quota)> ReadAsync(CancellationToken cancellation)
    {
        var addresses = await ec2.DescribeAddressesAsync(new DescribeAddressesRequest(), cancellation);
        var account = await ec2.DescribeAccountAttributesAsync(new DescribeAccountAttributesRequest(), cancellation);
        var attribute = account.AccountAttributes?.Find(each => each.AttributeName == Attribute);
        var quota = attribute?.AttributeValues?.FirstOrDefault();

        // Addresses from a pool of the team's own, and those that a service manages, do not count.
        var used = addresses.Addresses?.Count(each => each is { PublicIpv4Pool: "amazon", ServiceManaged: null }) ?? 0;
        return (used, quota is null ? int.MaxValue : int.Parse(quota.AttributeValue, CultureInfo.InvariantCulture));
    }
}
