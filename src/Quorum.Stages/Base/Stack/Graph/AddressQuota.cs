using System.Globalization;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Stack.Graph;

/// <summary>
/// Checks the Elastic IP quota before an update, so that the update does not fail halfway. Each NAT gateway needs one address, and the
/// default quota is five per region.
/// </summary>
internal sealed class AddressQuota(IAmazonEC2 ec2, string region)
{
    public const string Type = "aws:ec2/eip:Eip";

    private const string QuotaAttribute = "vpc-max-elastic-ips", QuotaCode = "L-0263D0A3";

    /// <param name="neededCount">The number of addresses that the plan creates. Addresses that the plan deletes are not subtracted, because
    /// Pulumi releases them only at the end of an update.</param>
    /// <exception cref="StageException">The new addresses would exceed the quota.</exception>
    public async Task RequireAsync(int neededCount, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (neededCount == 0) return;

        var usage = await ReadOrNullAsync(progress, cancellation);
        if (usage is null) return;

        var (used, quota) = usage.Value;
        if (used + neededCount <= quota) return;

        var request = ShellCommand.Of($"aws service-quotas request-service-quota-increase --region {region} --service-code ec2")
            .With("--quota-code", QuotaCode, "--desired-value", $"{used + neededCount}");
        Remedy remedy = $"request a higher quota: {request}";
        var oneGatewayFits = neededCount > 1 && used < quota;
        if (oneGatewayFits)
            remedy = $"set \"natGateways\": \"one\" in {InfraOptions.Parameter}, so that one gateway serves all zones\nor {remedy}";

        throw new StageException(
            $"The stack update was refused. Its NAT gateways need {Words.Count(neededCount, "Elastic IP")}, "
                + $"but the account already uses {used} of its quota of {quota} in {region}.",
            remedy);
    }

    /// <summary>
    /// Returns the number of Elastic IPs in use and the quota, or null if AWS denies the request. A denial is not an error, because a role
    /// that cannot list addresses may still be allowed to create them.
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
        var attribute = account.AccountAttributes?.Find(each => each.AttributeName == QuotaAttribute);
        var quota = attribute?.AttributeValues?.FirstOrDefault();

        // Addresses from the team's own pool (BYOIP) and service-managed addresses do not count toward the quota.
        var used = addresses.Addresses?.Count(each => each is { PublicIpv4Pool: "amazon", ServiceManaged: null }) ?? 0;
        return (used, quota is null ? int.MaxValue : int.Parse(quota.AttributeValue, CultureInfo.InvariantCulture));
    }
}
