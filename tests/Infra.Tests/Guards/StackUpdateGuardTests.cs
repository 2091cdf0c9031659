using System.Text.Json.Nodes;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Balancer;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Access;
using OperationType = Pulumi.Automation.OperationType;

namespace Infra.Tests.Guards;

public sealed class StackUpdateGuardTests
{
    private static readonly QuorumSettings Settings = Configs.Local("unused");
    private static readonly GraphResource Balancer = Stack.Resource(AwsTypes.Balancer, "balancer", "'name':'search'");
    private static readonly GraphResource DataVolume = Stack.Resource(AwsTypes.Volume, "es-a1-data") with { Id = "vol-own" };

    [Theory]
    [InlineData("balancer", null, "search-2", true)]
    [InlineData("balancer", "allow=balancer", "search-2", false)]
    [InlineData("balancer", "allow=balancer", "search", true)]
    [InlineData("balancer sg-slots", null, "search-2", false)]
    [InlineData("listener", null, "search", false)]
    public void Balancer_IsReplacedOnlyWithConsentAndWithoutAService(
        string replacedNames, string? options, string servedBalancer, bool isRefused)
    {
        var service = Stack.Resource(
            AwsTypes.EndpointService, "service", $"'networkLoadBalancerArns':['net/x/1','net/{servedBalancer}/1']");
        PlannedStep[] steps =
        [
            new(Balancer.Urn, Balancer.Type, OperationType.Update),
            .. replacedNames.Split(' ').Select(name => new PlannedStep($"urn::{name}", "any", OperationType.Replace)),
        ];
        var consent = Settings.WithInfraOptions(options).Consent;

        var refusal = Record.Exception(() => BalancerGuard.RequireNoReplacement(steps, Stack.Of(Balancer, service), consent));

        Assert.Equal(isRefused ? typeof(BalancerReplacementException) : null, refusal?.GetType());
    }

    [Theory]
    [InlineData("a,b,c", "1,2,3", OperationType.Update)]
    [InlineData("a,b,d", "1,2,4", OperationType.Update)]
    [InlineData("a,b,c", "1,2,4", OperationType.Replace)]
    public void Balancer_IsReplacedOnlyForAnotherSubnetInTheSameZone(string zones, string subnets, OperationType expected)
    {
        var before = Stack.Of() with { Config = new Dictionary<string, string> { ["zoneLetters"] = "a,b,c", ["subnetIds"] = "1,2,3" } };
        var wanted = Settings.Infra with { ZoneLetters = zones.Split(','), SubnetIds = subnets.Split(',') };

        var plan = BalancerGuard.WithReplacement(PlanOf(Balancer, OperationType.Update), before, wanted);

        Assert.Equal(expected, plan.Steps[0].Operation);
    }

    [Theory]
    [InlineData(true, OperationType.DeleteReplaced, null, true)]
    [InlineData(true, OperationType.DeleteReplaced, "allow=es-a1-data", false)]
    [InlineData(true, OperationType.Update, null, false)]
    [InlineData(false, OperationType.DeleteReplaced, null, false)]
    public void Volume_OfAnUnfinishedReplacement_IsDeletedOnlyWithConsent(bool isOld, OperationType step, string? options, bool isRefused)
    {
        var stack = Stack.Of(DataVolume with { Id = "vol-new" }, DataVolume with { IsSuperseded = isOld });

        var refusal = Record.Exception(
            () => SupersededVolumes.Require(PlanOf(DataVolume, step), stack, Settings.WithInfraOptions(options)));

        Assert.Equal(isRefused ? typeof(StageException) : null, refusal?.GetType());
    }

    [Theory]
    [InlineData("available", "es-a1", true)]
    [InlineData("available", "es-a10", false)]
    [InlineData("deleting", "es-a1", false)]
    [InlineData("deleted", "es-a1", false)]
    public async Task SecondVolume_BlocksANewInstanceOnlyInItsSlot(string state, string slot, bool isRefused)
    {
        var duplicates = DuplicateVolumeCheck(VolumeOf("vol-own", "in-use"), VolumeOf("vol-copy", state));

        Assert.Equal(isRefused, await duplicates.RefusalAsync([slot]) is not null);
    }

    [Theory]
    [InlineData("available", "in-use", "es-a1", true)]
    [InlineData("available", "in-use", "es-b1", false)]
    [InlineData("available", "available", "es-a1", false)]
    [InlineData("in-use", "in-use", "es-a1", false)]
    public async Task SecondVolume_BlocksAnUpdateOnlyIfTheSlotUsesItInstead(
        string originalState, string copyState, string runningSlot, bool isRefused)
    {
        var duplicates = DuplicateVolumeCheck(VolumeOf("vol-own", originalState), VolumeOf("vol-copy", copyState));
        var stack = Stack.Of(DataVolume, Stack.Resource("any", DriftGuard.GroupOf(runningSlot)));

        var failure = await Record.ExceptionAsync(() => duplicates.CheckAsync(stack));

        Assert.Equal(isRefused ? typeof(StageException) : null, failure?.GetType());
    }

    [Theory]
    [InlineData("ELB net/search/1", false)]
    [InlineData("ELB net/search-2/1", true)]
    public async Task Interface_OfAnotherBalancer_BlocksTheDeletionOfTheNetwork(string description, bool isRefused)
    {
        var found = new DescribeNetworkInterfacesResponse { NetworkInterfaces = [new() { Description = description }] };
        var vpc = Stack.Resource("any", "vpc") with { Id = "vpc-1" };
        var stack = Stack.Of(vpc, Stack.Resource(AwsTypes.Balancer, "kibana", "'name':'kibana'"), Balancer);
        var workloads = new ForeignWorkloads(Scripted.Client<IAmazonEC2>(_ => found), stack);

        var failure = await Record.ExceptionAsync(() => workloads.RequireNoneAsync(Settings.Consent, default));

        Assert.Equal(isRefused ? typeof(StageException) : null, failure?.GetType());
    }

    [Fact]
    public void RepairNote_OmitsSecretInputs()
    {
        const string inputs = "'name':'public','value':{'4dabf18193072939515e22adb298388d':'1','plaintext':'hunter2'}";
        var outputs = new JsonObject();

        RepairNote.Write(outputs, new([Stack.Resource("any", "parameter", inputs)], [], []));

        Assert.Contains("public", outputs.ToJsonString());
        Assert.DoesNotContain("hunter2", outputs.ToJsonString());
    }

    private static StackPlan PlanOf(GraphResource resource, OperationType operation) =>
        new([new(resource.Urn, resource.Type, operation)], 0, false, []);

    private static DuplicateVolumes DuplicateVolumeCheck(params List<Volume> volumes) =>
        new(Scripted.Client<IAmazonEC2>(_ => new DescribeVolumesResponse { Volumes = volumes }), Settings, default);

    private static Volume VolumeOf(string id, string state) => new()
    {
        VolumeId = id,
        State = state,
        Tags = [new("quorum:slot", "es-a1")],
        Attachments = state == "in-use" ? [new() { State = "attached", Device = "/dev/sdf" }] : [],
    };
}
