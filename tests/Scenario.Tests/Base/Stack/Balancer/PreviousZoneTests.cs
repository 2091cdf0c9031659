using System.Text.Json.Nodes;
using Quorum.Features.Kibana;
using Quorum.LocalCloud.Apply;
using Quorum.Scenarios.Base.Stack.Company;

namespace Quorum.Scenarios.Base.Stack.Balancer;

/// <summary>Tests the load balancer and Kibana when a zone is replaced, and when the previous zone's resources are deleted.</summary>
public sealed class PreviousZoneTests : CompanyScenario
{
    private const string DeleteZone = "Deploy --allow es-c1-data", EndpointUrn = "urn:shop", Principal = "arn:aws:iam::222222222222:root";

    private static readonly string[] NewSubnets = ["private-a-id", "private-b-id", "private-d-id"];

    private static readonly Shape WithLoadBalancer = Shape.Empty
        .With(("InfraOptions", "loadBalancer=true;gitHubRepository=octo-org@1234/octo-repo@5678"))
        .Then("deployed", lab => lab.MustAsync("Deploy"));

    internal override Shape Shape => WithLoadBalancer;

    private IEnumerable<string> BalancersSubnets => LiveResource("balancer").Inputs["subnets"]!.AsArray().Select(id => $"{id}");

    [Theory]
    [InlineData("yes")]
    [InlineData("no")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Balancer_WhenThePreviousZoneIsDeleted_LosesItsSubnetInPlace(string refresh)
    {
        Set("refresh", refresh);
        await ReplaceZoneAsync();

        var planned = (await Lab.MustAsync($"{DeleteZone} --dry-run")).Output;
        Assert.Contains("private-c-id", BalancersSubnets);
        var result = await RunInWorkflowAsync(DeleteZone);

        Assert.DoesNotContain("replace: LoadBalancer", planned + result);
        Assert.Contains("would delete: Subnet private-c", planned);
        Assert.Equal(NewSubnets, BalancersSubnets);
        Assert.False(Exists("private-c"));
        Assert.DoesNotMatch("will [a-z ]+:", await RunInWorkflowAsync("ProvisionInfra"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Balancer_WithAnEndpoint_KeepsTheSubnetUntilTheEndpointIsGone()
    {
        Set("endpointPrincipals", Principal);
        await ReplaceZoneAsync();
        ConnectEndpoint(LiveResource("endpoint-service").Id!);

        var result = await RunInWorkflowAsync($"{DeleteZone}+balancer");

        Assert.Contains("private-c-id", BalancersSubnets);
        Assert.Matches("keeps the subnet private-c-id.*vpce-shop", result);
        Assert.False(Exists("es-c1-data") || Exists("nat-c"));
        Assert.Contains("nothing to change", await RunInWorkflowAsync("ProvisionInfra --dry-run"));

        Lab.World.Do(() => Account.Remove(EndpointUrn));
        await RunInWorkflowAsync("Deploy");

        Assert.Equal(NewSubnets, BalancersSubnets);
        Assert.False(Exists("private-c"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_WhoseRoleMayNotReadTheBalancer_SaysThatTheSubnetIsNotChecked()
    {
        await ReplaceZoneAsync();

        var planned = await RunInWorkflowAsync("Plan --allow es-c1-data", roleName: "nightly");

        Assert.DoesNotContain("keeps the subnet", planned);
        Assert.Matches("not checked: .*private-c-id", planned);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Balancer_BehindAServiceThatTheStackLacks_KeepsTheSubnetWhenAwsRefuses()
    {
        await ReplaceZoneAsync();
        var arns = new JsonArray(LiveResource("balancer-listener").Text("loadBalancerArn"));
        var inputs = new JsonObject { ["networkLoadBalancerArns"] = arns };
        Lab.World.Do(() => Account.Put(new(ResourceTypes.EndpointService, "theirs", "urn:theirs", inputs, Custom: true, "vpce-svc-1")));
        ConnectEndpoint("vpce-svc-1");

        var result = await RunInWorkflowAsync(DeleteZone);

        Assert.Contains("private-c-id", BalancersSubnets);
        Assert.Matches("keeps the subnet private-c-id.*InvalidConfigurationRequest", result);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deletion_ThatFailsAfterTheBalancerHasLeft_IsFinishedByTheNextRun()
    {
        await ReplaceZoneAsync();
        var failed = await Lab.WhileRefusingAsync("private-c", () => Lab.RunAsync(DeleteZone));
        Assert.False(failed.Succeeded);

        var finished = await RunInWorkflowAsync(DeleteZone);

        Assert.DoesNotContain("replace: LoadBalancer", failed.Output + finished);
        Assert.False(Exists("private-c"));
    }

    [Fact]
    [FromNothing]
    public async Task Balancer_InAGivenNetwork_ChangesItsZoneInPlace()
    {
        const string subnetPrefix = "subnet-0123456789abcdef";
        Set("loadBalancer", "true");
        Set("vpcId", "vpc-0123456789abcdef0");
        Set("subnetIds", $"{subnetPrefix}a,{subnetPrefix}b,{subnetPrefix}c");
        await Lab.MustAsync("ProvisionInfra");
        Set("zoneLetters", "a,b,d");
        Set("subnetIds", $"{subnetPrefix}a,{subnetPrefix}b,{subnetPrefix}d");

        var result = await Lab.MustAsync("ProvisionInfra --allow es-c1-data");

        Assert.DoesNotContain("replace: LoadBalancer", result.Output);
        Assert.Equal([$"{subnetPrefix}a", $"{subnetPrefix}b", $"{subnetPrefix}d"], BalancersSubnets);
    }

    [Theory]
    [FromNothing]
    [InlineData("a,b,c", true)]
    [InlineData("a,b,d", false)]
    public async Task PlanSince_OfAnotherSubnet_GuardsTheBalancerUnlessTheZoneChanges(string zones, bool isReplaced)
    {
        const string subnetPrefix = "subnet-0123456789abcdef";
        Set("loadBalancer", "true");
        Set("vpcId", "vpc-0123456789abcdef0");
        Set("subnetIds", $"{subnetPrefix}a,{subnetPrefix}b,{subnetPrefix}c");
        await Lab.MustAsync("Plan");
        File.Copy(Path.Combine(Lab.Settings.ArtifactsFolder, "plan.json"), Lab.PathOf("base.json"));
        Set("zoneLetters", zones);
        Set("subnetIds", $"{subnetPrefix}a,{subnetPrefix}b,{subnetPrefix}d");

        var run = await Lab.RunAsync("Plan --since base.json");

        Assert.Equal(isReplaced, run.Output.Contains("It would replace the load balancer"));
        await Lab.MustAsync($"Plan --since base.json --allow {(isReplaced ? "balancer" : "es-c1-data")}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Balancer_ThatTheProviderWouldReplace_NeedsConsentAndNoEndpointService(bool hasEndpointService)
    {
        if (hasEndpointService) Set("endpointPrincipals", Principal);
        await Lab.MustAsync("ProvisionInfra");
        ChangeOutsideStack(LiveResource("balancer"), inputs => inputs["subnets"]!.AsArray().Add("subnet-by-hand"));

        var runWithoutAllow = await Lab.RunAsync("ProvisionInfra");
        var allowed = await Lab.RunAsync("ProvisionInfra --allow balancer");

        Assert.Contains("It would replace the load balancer", runWithoutAllow.Output);
        Assert.Equal(!hasEndpointService, runWithoutAllow.Output.Contains("--allow balancer"));
        Assert.Equal(!hasEndpointService, allowed.Succeeded);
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

        await RunInWorkflowAsync(command);

        var kibana = await Lab.OnClusterAsync(cluster => cluster.Kibana!.Service.ReadAsync(Lab.Cancellation));
        Assert.Equal(NewSubnets, kibana.Service!.NetworkConfiguration.AwsvpcConfiguration.Subnets);
        Assert.False(kibana.HasOutdatedTasks);
        Assert.Null(kibana.Problem);
        Assert.Matches("administrator.*policy-deploy-kibana|policy-deploy-kibana.*administrator", planned.Output);
        Assert.Contains("start a task in the new subnets", planned.Output);
        Assert.DoesNotContain("in the new subnets", (await Lab.MustAsync("Plan")).Output);
    }

    private bool Exists(string name) => Account.Graph.Resources.Any(resource => resource.Name == name);

    private Task<LabRun> ReplaceZoneAsync()
    {
        Set("zoneLetters", "a,b,d");
        return Lab.MustAsync("Deploy");
    }

    private void ConnectEndpoint(string serviceId)
    {
        var inputs = new JsonObject { ["serviceName"] = $"com.amazonaws.vpce.eu-central-1.{serviceId}" };
        Lab.World.Do(() => Account.Put(new(ResourceTypes.Endpoint, "shop", EndpointUrn, inputs, Custom: true, "vpce-shop")));
    }
}
