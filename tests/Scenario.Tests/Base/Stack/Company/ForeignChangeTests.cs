using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.LocalCloud.Apply;

namespace Quorum.Scenarios.Base.Stack.Company;

/// <summary>Tags and resources that other teams add must survive a deployment, and must not make a workflow fail.</summary>
public sealed class ForeignChangeTests : CompanyScenario
{
    private const string ForeignTagKey = "Backup Plan, \"daily\"", ForeignVpc = "vpc-0fedcba9876543210";

    private List<GraphResource> TaggedResources => [.. Account.Graph.Resources.Where(resource => resource.Tags().Count > 0)];

    private string HostedZoneVpcs => LiveResource("dns-zone").Text("vpcs")!;

    [Theory]
    [InlineData("[]")]
    [InlineData("""["Backup*"]""")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task TagsAndAVpc_AddedByOthers_SurviveEveryDeployment(string ignoreTags)
    {
        foreach (var resource in TaggedResources) ChangeOutsideStack(resource, AddForeignTag);
        AssociateForeignVpc();
        Set("ignoreTags", ignoreTags);

        await RunInWorkflowAsync("Plan");
        await RunInWorkflowAsync("Deploy");
        Assert.Contains("nothing to change", await RunInWorkflowAsync("ProvisionInfra --dry-run"));
        Assert.Contains("would change nothing", await RunInWorkflowAsync("Plan"));

        // Adding and then removing a tag updates every tagged resource.
        foreach (var tags in (string[])["""{"Owner":"search"}""", "{}"])
        {
            Set("tags", tags);
            await Lab.MustAsync("ProvisionInfra");

            Assert.All(TaggedResources, resource => Assert.Equal("yes", resource.Tags().GetValueOrDefault(ForeignTagKey)));
            Assert.All(TaggedResources, resource => Assert.Equal(tags != "{}", resource.Tags().ContainsKey("Owner")));
            Assert.Contains(ForeignVpc, HostedZoneVpcs);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Tag_AddedByOthers_IsNamedByThePlanAndByOneDeployment()
    {
        foreach (var resource in TaggedResources) ChangeOutsideStack(resource, AddForeignTag);

        Assert.Equal(1, await MentionsAsync("Plan"));
        Assert.Equal(1, await MentionsAsync("ProvisionInfra"));
        Assert.Equal(0, await MentionsAsync("ProvisionInfra"));

        async Task<int> MentionsAsync(string command) =>
            (await Lab.RunAsync([command], new() { IsPlainLog = true })).Output.AsSpan().Count($"deployments ignore {ForeignTagKey}");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Tag_ThatTheTeamTakesOverFromAnotherTool_GetsTheTeamsValue()
    {
        ChangeOutsideStack(LiveResource("es-a1-data"), inputs => inputs["tags"]!["Owner"] = "unknown");
        await RunInWorkflowAsync("ProvisionInfra");
        Set("tags", """{"Owner":"search"}""");

        await Lab.MustAsync("ProvisionInfra");

        Assert.Equal("search", LiveResource("es-a1-data").Tags()["Owner"]);
        Assert.Contains("nothing to change", await RunInWorkflowAsync("ProvisionInfra --dry-run"));
    }

    [Theory]
    [InlineData("[]")]
    [InlineData("""["Backup*"]""")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task LossAndDrift_InTheRunThatFirstIgnoresATag_AreReportedAndRepaired(string ignoreTags)
    {
        ChangeOutsideStack(LiveResource("es-b1-data"), AddForeignTag);
        ChangeOutsideStack(LiveResource("sg-slots"), inputs => inputs["tags"]!["Name"] = "by hand");
        new ManualVolumeChanges(Lab, "es-a1").Delete();
        Set("ignoreTags", ignoreTags);

        Assert.Contains("the data of es-a1 is lost", await RunInWorkflowAsync("Plan"));
        foreach (var command in (string[])["ProvisionInfra --dry-run", "ProvisionInfra"])
        {
            var output = await RunInWorkflowAsync(command);

            Assert.Contains("the data of es-a1 is lost", output);
            Assert.Contains("recreate: Volume es-a1-data", output);
            Assert.Contains("repair: SecurityGroup sg-slots", output);
            Assert.DoesNotContain("1 Volume", output);
        }

        Assert.Contains(ForeignTagKey, LiveResource("es-b1-data").Tags().Keys);
        Assert.Equal(3, Account.Graph.OfType(ResourceTypes.Volume).Count());
    }

    [Fact]
    [FromNothing]
    public async Task Tag_AddedWhileARoleIsCreated_StaysAndNeedsNoAdministrator()
    {
        Lab.Set("InfraOptions", StackChange.GitHubOption);
        await Lab.MustAsync("LocalUp");
        Lab.World.Get<Provider>().TaggedAtCreation.Add("role-task");
        await Lab.MustAsync("ProvisionInfra");

        await RunInWorkflowAsync("ProvisionInfra --dry-run");
        await RunInWorkflowAsync("ProvisionInfra");

        Assert.Contains(Provider.CompanyToolTag, LiveResource("role-task").Tags().Keys);
    }

    [Fact]
    public async Task Destroy_OfAClusterThatOthersUse_NamesTheirThingsBeforeItAsks()
    {
        Assert.DoesNotContain("did not create", (await Lab.MustAsync("Destroy --dry-run")).Output);
        AssociateForeignVpc();
        var authority = LiveResource("dns-authority");
        var record = authority with { Urn = $"{authority.Urn}-2", Name = "theirs", Inputs = authority.Inputs.DeepClone().AsObject() };
        ChangeOutsideStack(record, inputs => inputs["name"] = "search.quorum-test.internal");
        await AddForeignServiceAsync();
        Lab.ConfigureRecovery("70mb");
        await RunInWorkflowAsync("Deploy");
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await aws.Ecs.DeleteServiceAsync(new() { Cluster = Lab.ClusterName, Service = "agent" });

        foreach (var command in (string[])["Destroy --dry-run", "Destroy --confirm no"])
        {
            var lines = (await Lab.RunAsync(command)).Output.Split('\n').Where(line => line.StartsWith("  the "));
            Assert.Equal(
                [$"the hosted zone's association with {ForeignVpc}", "the DNS name search.quorum-test.internal"],
                lines.Select(line => line.Trim()));
        }
    }

    /// <summary>
    /// Pulumi normally ignores changes to a hosted zone's VPCs and to an unpinned AMI. It must apply them when the cluster's VPC or the
    /// processor architecture changes.
    /// </summary>
    [Theory]
    [FromNothing]
    [InlineData("dns-zone", "--vpc-cidr 10.43.0.0/16 --allow vpc")]
    [InlineData("bastion-template", "--infra-options bastionInstanceType=t4g.small")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Resource_WhoseVpcOrProcessorChanges_IgnoresNothingThatOnce(string name, string change)
    {
        await Lab.MustAsync("ProvisionInfra");

        foreach (var isFirstRun in (bool[])[true, false])
        {
            await Lab.MustAsync($"ProvisionInfra {change}");

            var stack = await new Quorum.Base.Stack.ProvisionStage(Lab.Clock).ReadAsync(Lab.Settings, Lab.Cancellation);
            Assert.Equal(isFirstRun, stack.Graph.Named(name)!.IgnoreChanges is null);
        }
    }

    private static void AddForeignTag(JsonObject inputs)
    {
        if (inputs["tags"] is JsonArray list) list.Add(new JsonObject { ["key"] = ForeignTagKey, ["value"] = "yes" });
        else inputs["tags"]![ForeignTagKey] = "yes";
    }

    private void AssociateForeignVpc() =>
        ChangeOutsideStack(LiveResource("dns-zone"), inputs => inputs["vpcs"]!.AsArray().Add(new JsonObject { ["vpcId"] = ForeignVpc }));

    private async Task AddForeignServiceAsync()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await aws.Ecs.RegisterTaskDefinitionAsync(new()
        {
            Family = "agent",
            NetworkMode = "host",
            ContainerDefinitions = [new() { Name = "agent", Image = "registry.example.org/agent:1", Memory = 64 }],
        });
        await aws.Ecs.CreateServiceAsync(new() { Cluster = Lab.ClusterName, ServiceName = "agent", TaskDefinition = "agent" });
    }
}
