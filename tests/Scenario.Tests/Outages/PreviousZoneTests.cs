using System.Text.Json.Nodes;
using Quorum.Kibana;
using Quorum.LocalCloud.Apply;
using Quorum.Scenarios.Stack.Company;

namespace Quorum.Scenarios.Outages;

/// <summary>Tests the load balancer and Kibana when a zone is replaced, and when the previous zone's resources are deleted.</summary>
public sealed class PreviousZoneTests : CompanyScenario
{
    private const string DeleteZone = "Deploy --allow es-c1-data", Endpoint = "urn:shop", Principal = "arn:aws:iam::222222222222:root";

    private static readonly string[] NewSubnets = ["private-a-id", "private-b-id", "private-d-id"];

    private static readonly Shape Balanced = Shape.Empty
        .With(("InfraOptions", "loadBalancer=true;gitHubRepository=octo-org@1234/octo-repo@5678"))
        .Then("deployed", lab => lab.MustAsync("Deploy"));

    internal override Shape Shape => Balanced;

    private IEnumerable<string> BalancersSubnets => InTheAccount("balancer").Inputs["subnets"]!.AsArray().Select(id => $"{id}");

    [Theory]
    [InlineData("yes")]
    [InlineData("no")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Balancer_WhenThePreviousZoneIsDeleted_LosesItsSubnetInPlace(string refresh)
    {
        Set("refresh", refresh);
        await ExchangeAsync();

        var planned = (await Lab.MustAsync($"{DeleteZone} --dry-run")).Output;
        Assert.Contains("private-c-id", BalancersSubnets);
        var done = await InTheWorkflowAsync(DeleteZone);

        Assert.DoesNotContain("replace: LoadBalancer", planned + done);
        Assert.Contains("would delete: Subnet private-c", planned);
        Assert.Equal(NewSubnets, BalancersSubnets);
        Assert.False(Exists("private-c"));
        Assert.DoesNotMatch("will [a-z ]+:", await InTheWorkflowAsync("ProvisionInfra"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Balancer_WithAnEndpoint_KeepsTheSubnetUntilTheEndpointIsGone()
    {
        Set("endpointPrincipals", Principal);
        await ExchangeAsync();
        Connect(InTheAccount("endpoint-service").Id!);

        var done = await InTheWorkflowAsync($"{DeleteZone}+balancer");

        Assert.Contains("private-c-id", BalancersSubnets);
        Assert.Matches("keeps the subnet private-c-id.*vpce-shop", done);
        Assert.False(Exists("es-c1-data") || Exists("nat-c"));
        Assert.Contains("nothing to change", await InTheWorkflowAsync("ProvisionInfra --dry-run"));

        Lab.World.Do(() => Account.Remove(Endpoint));
        await InTheWorkflowAsync("Deploy");

        Assert.Equal(NewSubnets, BalancersSubnets);
        Assert.False(Exists("private-c"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_WhoseRoleMayNotReadTheBalancer_SaysThatTheSubnetIsNotChecked()
    {
        await ExchangeAsync();

        var planned = await InTheWorkflowAsync("Plan --allow es-c1-data", roleName: "nightly");

        Assert.DoesNotContain("keeps the subnet", planned);
        Assert.Matches("not checked: .*private-c-id", planned);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Balancer_BehindAServiceThatTheStackLacks_KeepsTheSubnetWhenAwsRefuses()
    {
        await ExchangeAsync();
        var arns = new JsonArray(InTheAccount("balancer-listener").Text("loadBalancerArn"));
        var inputs = new JsonObject { ["networkLoadBalancerArns"] = arns };
        Lab.World.Do(() => Account.Put(new(ResourceTypes.EndpointService, "theirs", "urn:theirs", inputs, Custom: true, "vpce-svc-1")));
        Connect("vpce-svc-1");

        var done = await InTheWorkflowAsync(DeleteZone);

        Assert.Contains("private-c-id", BalancersSubnets);
        Assert.Matches("keeps the subnet private-c-id.*InvalidConfigurationRequest", done);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deletion_ThatFailsAfterTheBalancerHasLeft_IsFinishedByTheNextRun()
    {
        await ExchangeAsync();
        var failed = await Lab.WhileRefusingAsync("private-c", () => Lab.RunAsync(DeleteZone));
        Assert.False(failed.Succeeded);

        var finished = await InTheWorkflowAsync(DeleteZone);

        Assert.DoesNotContain("replace: LoadBalancer", failed.Output + finished);
        Assert.False(Exists("private-c"));
    }

    [Fact]
    [FromNothing]
    public async Task Balancer_InAGivenNetwork_ChangesItsZoneInPlace()
    {
        const string id = "subnet-0123456789abcdef";
        Set("loadBalancer", "true");
        Set("vpcId", "vpc-0123456789abcdef0");
        Set("subnetIds", $"{id}a,{id}b,{id}c");
        await Lab.MustAsync("ProvisionInfra");
        Set("zoneLetters", "a,b,d");
        Set("subnetIds", $"{id}a,{id}b,{id}d");

        var done = await Lab.MustAsync("ProvisionInfra --allow es-c1-data");

        Assert.DoesNotContain("replace: LoadBalancer", done.Output);
        Assert.Equal([$"{id}a", $"{id}b", $"{id}d"], BalancersSubnets);
    }

    [Theory]
    [FromNothing]
    [InlineData("a,b,c", true)]
    [InlineData("a,b,d", false)]
    public async Task PlanSince_OfAnotherSubnet_GuardsTheBalancerUnlessTheZoneChanges(string zones, bool isReplaced)
    {
        const string id = "subnet-0123456789abcdef";
        Set("loadBalancer", "true");
        Set("vpcId", "vpc-0123456789abcdef0");
        Set("subnetIds", $"{id}a,{id}b,{id}c");
        await Lab.MustAsync("Plan");
        File.Copy(Path.Combine(Lab.Settings.ArtifactsFolder, "plan.json"), Lab.PathOf("base.json"));
        Set("zoneLetters", zones);
        Set("subnetIds", $"{id}a,{id}b,{id}d");

        var run = await Lab.RunAsync("Plan --since base.json");

        Assert.Equal(isReplaced, run.Output.Contains("It would replace the load balancer"));
        await Lab.MustAsync($"Plan --since base.json --allow {(isReplaced ? "balancer" : "es-c1-data")}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Balancer_ThatTheProviderWouldReplace_NeedsConsentAndNoEndpointService(bool isShared)
    {
        if (isShared) Set("endpointPrincipals", Principal);
        await Lab.MustAsync("ProvisionInfra");
        ChangeOutsideStack(InTheAccount("balancer"), inputs => inputs["subnets"]!.AsArray().Add("subnet-by-hand"));

        var unasked = await Lab.RunAsync("ProvisionInfra");
        var allowed = await Lab.RunAsync("ProvisionInfra --allow balancer");

        Assert.Contains("It would replace the load balancer", unasked.Output);
        Assert.Equal(!isShared, unasked.Output.Contains("--allow balancer"));
        Assert.Equal(!isShared, allowed.Succeeded);
    }

    [Theory]
    [Trait(Tier.Name, Tier.Ci)]
    [InlineData("Deploy")]
    [InlineData(DeleteZone)]
    public async Task Kibana_WhenAZoneIsExchanged_GetsTheNewSubnets(string command)
    {
        Lab.Set("Kibana", "true");
        await Lab.MustAsync("Deploy");
        Set("zoneLetters", "a,b,d");
        var planned = await Lab.MustAsync("Plan");
        await Lab.MustAsync("ProvisionInfra");

        await InTheWorkflowAsync(command);

        var kibana = await Lab.OnClusterAsync(cluster => cluster.Kibana!.Service.ReadAsync(Lab.Cancellation));
        Assert.Equal(NewSubnets, kibana.Service!.NetworkConfiguration.AwsvpcConfiguration.Subnets);
        Assert.False(kibana.HasFormerTasks);
        Assert.Null(kibana.Problem);
        Assert.Matches("administrator.*policy-deploy-kibana|policy-deploy-kibana.*administrator", planned.Output);
        Assert.Contains("start a task in the new subnets", planned.Output);
        Assert.DoesNotContain("in the new subnets", (await Lab.MustAsync("Plan")).Output);
    }

    private bool Exists(string name) => Account.Graph.Resources.Any(resource => resource.Name == name);

    private Task<LabRun> ExchangeAsync()
    {
        Set("zoneLetters", "a,b,d");
        return Lab.MustAsync("Deploy");
    }

    private void Connect(string serviceId)
    {
        var inputs = new JsonObject { ["serviceName"] = $"com.amazonaws.vpce.eu-central-1.{serviceId}" };
        Lab.World.Do(() => Account.Put(new(ResourceTypes.Endpoint, "shop", Endpoint, inputs, Custom: true, "vpce-shop")));
    }
}
