using System.Text.Json;
using Pulumi.Automation;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Balancer;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Scenarios.Base.Stack.Balancer;

public sealed class BalancerZoneExitTests : GuardScenario
{
    [Fact]
    public async Task Update_ThatLeavesAZone_DeletesItsSubnetAndPlansTheBalancerOnce()
    {
        var infra = Context.Settings.Infra with { LoadBalancer = true };
        var kept = infra.Kept with { FormerZone = new("d", HasNat: false) };
        var stage = new ProvisionStage(Lab.Clock) { Clients = () => StackClients.Of(Context.Aws) };
        await stage.RunAsync(SettingsWith(infra with { KeptSlots = kept.ToText() }), Lab.SilentProgress, Lab.Cancellation);
        using var stack = await OpenAsync();
        var balancer = stack.State.Graph.Named(BalancerGuard.Name)!;
        var previous = await PreviousSubnets.ReadAsync(stack, SettingsWith(infra), Lab.Cancellation);
        var balancerStep = new PlannedStep(balancer.Urn, balancer.Type, OperationType.Update);
        var otherStep = balancerStep with { Urn = "urn::other" };

        await stage.RunAsync(SettingsWith(infra), Lab.SilentProgress, Lab.Cancellation);

        Assert.NotNull(stack.State.Graph.Named("private-d"));
        Assert.Null(AppliedGraph.Read(Context.Settings)!.Graph.Named("private-d"));
        Assert.Equal([otherStep, balancerStep], previous.AddTo(new([otherStep], 1, false, [])).Steps);
        Assert.Equal([otherStep, balancerStep], previous.AddTo(new([otherStep, balancerStep], 0, false, [])).Steps);
    }

    [Fact]
    public async Task Subnet_ThatTheBalancerHasAlreadyLeft_NeedsNoCheckOfEndpoints()
    {
        var balancer = Resource(AwsTypes.Balancer, BalancerGuard.Name, """{"name":"gone","subnets":["a","d"]}""");
        var service = Resource(AwsTypes.EndpointService, "service", """{"networkLoadBalancerArns":["net/gone/1"]}""");
        var backend = new EmbeddedBackend(Context.Settings, Lab.Clock);
        var deployed = await backend.ReadAsync();
        await backend.SaveAsync(new(deployed.Graph with { Resources = [balancer, service] }, []));
        using var stack = await OpenAsync();
        var infra = Context.Settings.Infra with { LoadBalancer = true, VpcId = "vpc-1", SubnetIds = ["a", "b"] };
        Invocation.Current = new(Lab.Profile, [], []);
        Lab.Conditions.Exchanges = [];

        await PreviousSubnets.ReadAsync(stack, SettingsWith(infra), Lab.Cancellation);

        Assert.Contains("DescribeLoadBalancers", Assert.Single(Lab.Conditions.Exchanges).Call);
    }

    private static GraphResource Resource(string type, string name, string inputs) =>
        new(type, name, $"urn::{name}", null, true, JsonElement.Parse(inputs), name, [], false);

    private QuorumSettings SettingsWith(InfraConfig infra) => Context.Settings with { Infra = infra };

    private Task<ClusterStack> OpenAsync() => ClusterStack.OpenAsync(
        new(Lab.Clock, () => StackClients.Of(Context.Aws)), Context.Settings, canWrite: false, Lab.SilentProgress, Lab.Cancellation);
}
