using System.Text.Json;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Balancer;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Components;
using Quorum.Infra.Config;

namespace Quorum.Scenarios.Base.Stack.Balancer;

/// <summary>The load balancer has the subnets <c>a</c> and <c>d</c>, and the cluster is leaving zone d.</summary>
public sealed class PreviousSubnetGuardTests : GuardScenario
{
    private readonly List<string> _noteStatesAtChange = [];

    private InfraConfig WithBalancer => Context.Settings.Infra with { LoadBalancer = true };

    [Fact]
    public async Task Subnet_OfTheBalancer_LeavesOnlyWithItsZone()
    {
        using var stack = await OpenAsync(Context.Aws.Ec2);
        var existingVpc = WithBalancer with { VpcId = "vpc-1", SubnetIds = ["a", "b"] };
        var withFormerZone = WithBalancer.Kept with { FormerZone = new("d", HasNat: false) };

        Assert.Equal(["d"], await LeavingSubnetsAsync(WithBalancer));
        Assert.Equal(["d"], await LeavingSubnetsAsync(WithBalancer with { ZoneLetters = ["b", "c", "e"] }));
        Assert.Equal(["d"], await LeavingSubnetsAsync(existingVpc));
        Assert.Empty(await LeavingSubnetsAsync(WithBalancer with { LoadBalancer = false }));
        Assert.Empty(await LeavingSubnetsAsync(WithBalancer with { KeptSlots = withFormerZone.ToText() }));
        Assert.Empty(await LeavingSubnetsAsync(existingVpc with { SubnetIds = ["elsewhere"] }));
        Assert.Empty(await LeavingSubnetsAsync(existingVpc with { ZoneLetters = ["a", "b", "d"] }));

        async Task<string[]> LeavingSubnetsAsync(InfraConfig infra)
        {
            var previous = await ReadAsync(stack, infra);
            return previous.PreviewSettings.Infra.Kept.BalancerSubnets ?? [];
        }
    }

    [Fact]
    public async Task Subnet_WhileAnEndpointIsConnected_IsNotRemoved()
    {
        using var ec2 = new Ec2WithOneEndpoint();
        string[] networkLoadBalancerArns = ["net/any/1"];
        using var stack = await OpenAsync(ec2, Resource(AwsTypes.EndpointService, "service", new { networkLoadBalancerArns }));
        var previous = await ReadAsync(stack, WithBalancer);

        Assert.False(await previous.TryRemoveAsync(Lab.Clock));
        Assert.Empty(_noteStatesAtChange);
    }

    [Fact]
    public async Task Subnet_ThatAwsNeverRemoves_IsKeptAndTheStateIsRefreshed()
    {
        using var stack = await OpenAsync(Context.Aws.Ec2);
        var previous = await ReadAsync(stack, WithBalancer);

        Assert.False(await previous.TryRemoveAsync(Lab.Clock));
        Assert.Equal("noted", Assert.Single(_noteStatesAtChange));
        Assert.Null(stack.State.Graph.Named(BalancerGuard.Name));
    }

    [Theory]
    [FromNothing]
    [InlineData("eu-central-1d", "m7g.large", true)]
    [InlineData("eu-central-1a", "m7g.large", false)]
    [InlineData("eu-central-1d", "", false)]
    public void RemovedSlot_OfThePreviousZone_KeepsItsGroup(string zone, string type, bool expected)
    {
        var kept = WithBalancer.Kept with { FormerZone = new("d", HasNat: false) };
        var slot = WithBalancer.Slots[0] with { Zone = zone, InstanceType = type, State = SlotState.Removed };

        Assert.Equal(expected, kept.HasScalingGroup(slot));
    }

    private static GraphResource Resource(string type, string name, object inputs) =>
        new(type, name, $"urn::{name}", null, true, JsonSerializer.SerializeToElement(inputs), name, [], false);

    private static HttpClient BalancerApi(string service)
    {
        const string response = """
            <Response>
              <SetSubnetsResult/>
              <DescribeLoadBalancersResult>
                <LoadBalancerArn>arn</LoadBalancerArn>
                <AvailabilityZones>
                  <member><SubnetId>a</SubnetId><ZoneName>eu-central-1a</ZoneName></member>
                  <member><SubnetId>d</SubnetId><ZoneName>eu-central-1d</ZoneName></member>
                </AvailabilityZones>
              </DescribeLoadBalancersResult>
            </Response>
            """;
        return new(new StubHandler(_ => StubHandler.Response(response))) { BaseAddress = new($"http://{service}.test") };
    }

    private Task<PreviousSubnets> ReadAsync(ClusterStack stack, InfraConfig infra) =>
        PreviousSubnets.ReadAsync(stack, Context.Settings with { Infra = infra }, Lab.Cancellation);

    private async Task<ClusterStack> OpenAsync(IAmazonEC2 ec2, params GraphResource[] others)
    {
        string[] subnets = ["a", "d"];
        var cidrBlock = new AddressPlan(WithBalancer.VpcCidr).Private(3);
        var subnet = Resource(AwsTypes.Subnet, "private-d", new { cidrBlock }) with { Id = "d" };
        var balancer = Resource(AwsTypes.Balancer, BalancerGuard.Name, new { name = "any", subnets });
        var backend = new EmbeddedBackend(Context.Settings, Lab.Clock);
        var deployed = await backend.ReadAsync();
        await backend.SaveAsync(new(deployed.Graph with { Resources = [subnet, balancer, .. others] }, []));

        var clients = StackClients.Of(Context.Aws) with { Ec2 = ec2, CreateSignedClient = BalancerApi, CreateWriteClient = RecordAsync };
        var access = new StackAccess(Lab.Clock, () => clients);
        return await ClusterStack.OpenAsync(access, Context.Settings, canWrite: true, Lab.SilentProgress, Lab.Cancellation);

        async Task<HttpClient> RecordAsync(string service)
        {
            var saved = await backend.ReadAsync();
            _noteStatesAtChange.Add(RepairNote.ReadFrom(saved.Graph) is null ? "not noted" : "noted");
            return BalancerApi(service);
        }
    }

    private sealed class Ec2WithOneEndpoint() : AmazonEC2Client("test", "test", new AmazonEC2Config { ServiceURL = "http://ec2.test" })
    {
        public override Task<DescribeVpcEndpointConnectionsResponse> DescribeVpcEndpointConnectionsAsync(
            DescribeVpcEndpointConnectionsRequest request, CancellationToken cancellationToken = default) =>
            Task.FromResult(new DescribeVpcEndpointConnectionsResponse { VpcEndpointConnections = [new() { VpcEndpointId = "shop" }] });
    }
}
