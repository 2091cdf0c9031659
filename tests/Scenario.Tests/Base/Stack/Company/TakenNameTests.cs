using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.CloudWatch;
using Quorum.Models.Ecs;

namespace Quorum.Scenarios.Base.Stack.Company;

/// <summary>Another team has an ECS cluster, alarm or topic whose name the cluster would use. AWS itself reports no conflict.</summary>
public sealed class TakenNameTests : CompanyScenario
{
    private const string Provision = "ProvisionInfra", Emails = "ops@example.org";
    private const string RedAlarm = $"{Lab.ClusterName}/red", Topic = $"{Lab.ClusterName}_alarm-mails";

    private EcsModel Ecs => Lab.World.Get<EcsModel>();

    private string[] ActiveServices =>
        [.. Ecs.Cluster(Lab.ClusterName).Services.Where(each => each.Status == EcsServiceStatus.Active).Select(each => each.Name).Order()];

    [Fact]
    [FromNothing]
    public async Task Deploy_WhileAnotherTeamHasTheEcsCluster_IsRefusedAndDestroyLeavesItAlone()
    {
        await Lab.MustAsync("LocalUp");
        Lab.World.Do(() => Ecs.CreateCluster(Lab.ClusterName));
        await AddServiceAsync("shop");

        foreach (var command in (string[])["Plan", "Deploy --dry-run", "Deploy"])
            Assert.Contains("another ClusterName", await RefusalAsync(command, $"the ECS cluster {Lab.ClusterName}"));

        Assert.Empty(Account.Keys);
        await Lab.MustAsync(StackChange.Destroy);
        Assert.Equal(["shop"], ActiveServices);
    }

    [Theory]
    [FromNothing]
    [InlineData(null)]
    [InlineData($"{Lab.ClusterName}-2")]
    public async Task Provision_WhileNamesAreTaken_ListsThemAllAndContinuesOnceTheyAreTagged(string? owner)
    {
        Set("alarmEmails", Emails);
        await Lab.MustAsync("LocalUp");
        AddResource(AlarmStore.Type, $"{Lab.ClusterName}/es-a1/disk", Lab.ClusterName);
        AddTakenResources(owner);

        var refusal = await RefusalAsync(Provision, "did not create");

        Assert.Equal(
            [$"the ECS cluster {Lab.ClusterName}", $"the alarm {RedAlarm}", $"the SNS topic {Topic}"],
            refusal.Split('\n').Select(line => line.Trim()).Where(line => line.StartsWith("the ", StringComparison.Ordinal)));
        AddTakenResources(Lab.ClusterName);
        await Lab.MustAsync(Provision);

        void AddTakenResources(string? tag)
        {
            AddResource(ResourceTypes.Cluster, Lab.ClusterName, tag);
            AddResource(AlarmStore.Type, RedAlarm, tag);
            AddResource(GraphTopics.TopicType, Topic, tag);
        }
    }

    [Fact]
    [FromNothing]
    public async Task Provision_WithTheDashboardOfAnotherRegionAndSimilarNames_IsNotRefused()
    {
        Set("alarmEmails", Emails);
        await Lab.MustAsync("LocalUp");
        AddResource("aws:cloudwatch/dashboard:Dashboard", Lab.ClusterName, owner: null);
        AddResource(ResourceTypes.Cluster, $"{Lab.ClusterName}-2", owner: null);
        AddResource(AlarmStore.Type, $"{RedAlarm}-2", owner: null);
        AddResource(GraphTopics.TopicType, $"{Topic}-2", owner: null);

        await Lab.MustAsync(Provision);
    }

    [Fact]
    [FromNothing]
    public async Task Provision_OfMoreAlarmsThanOneRequestTakes_FindsTheLastOne()
    {
        const string alarm = $"{Lab.ClusterName}/es-c4/restarts";
        await Lab.MustAsync("LocalUp");
        AddResource(AlarmStore.Type, alarm, owner: null);

        await RefusalAsync($"{Provision} --slots-per-zone 4", $"the alarm {alarm}");
    }

    [Fact]
    [FromNothing]
    public async Task Provision_WhenTheLookupIsDenied_ChangesNothingAndItsDryRunSaysSo()
    {
        Set("alarmEmails", Emails);
        await Lab.MustAsync("LocalUp");
        Lab.World.Get<Provider>().Denied.All.Add(GraphTopics.TopicType);

        Assert.Matches("not checked.*sns:ListTagsForResource", (await Lab.MustAsync($"{Provision} --dry-run")).Output);
        await RefusalAsync(Provision, "sns:ListTagsForResource");

        Assert.Empty(Account.Keys);
    }

    [Fact]
    public async Task Provision_OfWhatTheStackHasUnderAnotherPulumiName_IsNotRefusedWithoutTheTag()
    {
        foreach (var name in (string[])["ecs-cluster", "alarm-red"])
            ChangeOutsideStack(LiveResource(name), inputs => inputs.Remove("tags"));
        EditResources(resources =>
        {
            var alarm = resources.Single(resource => $"{resource!["name"]}" == "alarm-red")!;
            (alarm["name"], alarm["urn"]) = ("alarm-red-before", $"{alarm["urn"]}-before");
        });

        await Lab.MustAsync($"{Provision} --infra-options refresh=false");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Workflow_ThatAddsSlots_ChecksTheirAlarmsWithItsOwnRole()
    {
        const string alarm = $"{Lab.ClusterName}/es-b2/disk";
        Lab.Set("SlotsPerZone", "2");
        AddResource(AlarmStore.Type, alarm, owner: null);

        await RunInWorkflowAsync("Plan", "nightly");
        var refused = await TryInWorkflowAsync(Provision);

        Assert.False(refused.Succeeded);
        Assert.Contains($"the alarm {alarm}", refused.Output);
        AddResource(AlarmStore.Type, alarm, Lab.ClusterName);
        await RunInWorkflowAsync(Provision);
    }

    [Fact]
    public async Task Destroy_WhileTheEcsClusterHasOthersServices_IsRefusedUntilTheyAreGone()
    {
        await AddServiceAsync("agent");
        await AddServiceAsync("agent-2");
        EditResources(resources =>
        {
            var service = resources.Single(resource => $"{resource!["name"]}" == "alarm-red")!.DeepClone();
            (service["type"], service["name"], service["urn"]) = ("aws:ecs/service:Service", "own-agent", $"{service["urn"]}-agent");
            service["inputs"] = new JsonObject { ["name"] = "agent" };
            resources.Add(service);
            var inputs = new JsonObject { ["name"] = "agent" };
            Lab.World.Do(() => Account.Put(new($"{service["type"]}", "own-agent", $"{service["urn"]}", inputs, Custom: true)));
        });

        foreach (var command in (string[])["Destroy --dry-run", "Destroy", StackChange.Destroy])
            await RefusalAsync(command, "did not create: agent-2.");

        Assert.Equal(["agent", "agent-2", "es-a1", "es-b1", "es-c1"], ActiveServices);
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await aws.Ecs.DeleteServiceAsync(new() { Cluster = Lab.ClusterName, Service = "agent-2" });
        await Lab.MustAsync(StackChange.Destroy);
        Assert.Null(Ecs.FindCluster(Lab.ClusterName));
    }

    [Fact]
    public async Task Destroy_WhenAServiceAppearsWhileItAsks_DeletesNoService()
    {
        await AddServiceAsync("agent");
        var services = Ecs.Cluster(Lab.ClusterName).Services;
        var agent = services.Single(service => service.Name == "agent");
        services.Remove(agent);

        var run = await Lab.RunAsync(["Destroy"], new() { Prompt = new(AddServiceAndConfirm, IsAtATerminal: true) });

        Assert.Contains("did not create: agent.", run.Output);
        Assert.Equal(["agent", "es-a1", "es-b1", "es-c1"], ActiveServices);

        string AddServiceAndConfirm(string question)
        {
            services.Add(agent);
            return Lab.ClusterName;
        }
    }

    private async Task<string> RefusalAsync(string command, string expectedText)
    {
        var run = await Lab.RunAsync(command);
        Assert.True(!run.Succeeded && run.Output.Contains(expectedText), $"{command} was to fail with '{expectedText}':\n{run.Output}");
        return run.Output;
    }

    private void AddResource(string type, string name, string? owner)
    {
        var inputs = new JsonObject { ["name"] = name, ["threshold"] = 1.0, ["period"] = 300.0, ["evaluationPeriods"] = 1.0 };
        inputs["dashboardName"] = name;
        inputs["tags"] = new JsonObject { [owner is null ? "Team" : GraphResource.ClusterTag] = owner ?? Lab.ClusterName };
        Lab.World.Do(() =>
        {
            Lab.World.SettleRegion(Lab.Settings.Region);
            Lab.World.Get<Provider>().Put(new(type, "theirs", $"theirs-{type}-{name}", inputs, Custom: true, name));
        });
    }

    private async Task AddServiceAsync(string name)
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await aws.Ecs.RegisterTaskDefinitionAsync(new()
        {
            Family = name,
            NetworkMode = "host",
            ContainerDefinitions = [new() { Name = name, Image = "registry.example.org/agent:1", Memory = 64 }],
        });
        await aws.Ecs.CreateServiceAsync(new() { Cluster = Lab.ClusterName, ServiceName = name, TaskDefinition = name });
    }
}
