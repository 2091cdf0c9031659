using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Access;

namespace Quorum.Tests.Base.Stack;

public sealed class AddressQuotaTests
{
    private readonly List<StageProgress> _messages = [];

    [Theory]
    [InlineData(1, 3, null)]
    [InlineData(2, 3, null)]
    [InlineData(3, 3, "set \"natGateways\": \"one\"")]
    [InlineData(5, 3, "request a higher quota")]
    [InlineData(5, 1, "request a higher quota")]
    [InlineData(9, 0, null)]
    public async Task Require_BesideOtherAddresses_RefusesWhatTheQuotaHasNoRoomFor(int used, int needed, string? remedy)
    {
        var failure = await Record.ExceptionAsync(() => RequireAsync(needed, request => request is DescribeAddressesRequest
            ? new DescribeAddressesResponse
            {
                Addresses =
                [
                    .. Enumerable.Repeat(new Address { PublicIpv4Pool = "amazon" }, used),
                    new() { PublicIpv4Pool = "ipv4pool-ec2-1" }, new() { PublicIpv4Pool = "amazon", ServiceManaged = ServiceManaged.Alb },
                ],
            }
            : new DescribeAccountAttributesResponse
            {
                AccountAttributes = [new() { AttributeName = "vpc-max-elastic-ips", AttributeValues = [new() { AttributeValue = "5" }] }],
            }));

        if (remedy is null) Assert.Null(failure);
        else Assert.Matches($"(?s)^{remedy}.*--desired-value {used + needed}$", Assert.IsType<StageException>(failure).Remedy.ToString());
    }

    [Fact]
    public async Task Require_WithoutReadPermission_ContinuesAndReportsIt()
    {
        await RequireAsync(3, _ => throw new AmazonEC2Exception("not authorized") { StatusCode = System.Net.HttpStatusCode.Forbidden });
        Assert.Equal("not checked", Assert.Single(_messages).State);
    }

    private Task RequireAsync(int needed, Func<object, object> respond) =>
        new AddressQuota(Scripted.Client<IAmazonEC2>(respond), "eu-central-1")
            .RequireAsync(needed, new SynchronousProgress<StageProgress>(_messages.Add), default);
}
