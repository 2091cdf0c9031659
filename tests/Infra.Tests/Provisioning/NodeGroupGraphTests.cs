using Amazon.ECS.Model;
using Infra.Tests.Policies;
using Quorum.Base.Clients.Pricing;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Stack.Costs;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Export;
using Task = System.Threading.Tasks.Task;

namespace Infra.Tests.Provisioning;

/// <summary>Checks how node groups, and changes to them, affect resources and task definitions.</summary>
public sealed class NodeGroupGraphTests
{
    [Fact]
    public async Task Graph_OfGroups_HasTheirVolumesTargetsAndPermissions()
    {
        var graph = await Configs.Tiered.GraphAsync();
        var (hot, roles) = (FindByName(graph, "es-hot-c2-data"), new RolePolicies(graph));

        Assert.Empty(GraphPolicies.Check(graph));
        Assert.Equal("500 6000 500", $"{hot.Number("size")} {hot.Number("iops")} {hot.Number("throughput")}");
        Assert.Contains("6 × r7g.xlarge", Bill.Render(graph, Prices.BuiltIn));
        Assert.Equal(["front", "hot", "ingest-with-longname"], BalancedGroups(graph));
        Assert.All(Outputs(graph).Slots, slot =>
        {
            var group = Configs.Tiered.Arn("autoscaling", $"autoScalingGroup:1:autoScalingGroupName/{slot.AutoScalingGroup}");
            Assert.True(roles.Allows("deploy", "autoscaling:CreateAutoScalingGroup", group));
            var family = Configs.Tiered.Arn("ecs", $"task-definition/{Definition(Outputs(graph), slot).Family}:1");
            Assert.True(roles.Allows("deploy", "ecs:RegisterTaskDefinition", family, "ecs:compute-compatibility", "EC2"));
            Assert.Equal(slot.AutoScalingGroup, FindByName(graph, $"alarm-{slot.Name}-down").Text("dimensions", "AutoScalingGroupName"));
        });
    }

    [Theory]
    [InlineData("es-hot-a1", "r7g.xlarge", "ES_JAVA_OPTS", "-Xms12288m -Xmx12288m")]
    [InlineData("es-hot-a1", "m7g.large", "ES_JAVA_OPTS", "-Xms4096m -Xmx4096m")]
    [InlineData("es-hot-a1", "r7g.xlarge", "node.attr.storage", "fast")]
    [InlineData("es-warm-a1", "m6i.large", "ES_JAVA_OPTS", null)]
    [InlineData("es-front-a1", "m6i.large", "node.roles", "[]")]
    public async Task TaskDefinition_OnAnInstance_HasItsGroupsSettings(string slot, string type, string name, string? value)
    {
        var infra = Outputs(await Configs.Tiered.GraphAsync());
        var definition = Definition(infra, infra.Slots.Single(each => each.Name == slot) with { InstanceType = type });
        Assert.Equal(value, definition.ContainerDefinitions[0].Environment.Find(each => each.Name == name)?.Value);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task OneSlot_AddedToNinety_TouchesOne()
    {
        var ninetySlots = Configs.Full with { DedicatedMasters = false, SlotsPerZone = 30 };
        var before = await ninetySlots.GraphAsync();
        var after = await NextGraphAsync(before, ninetySlots with { NodeGroups = """{ "data": { "Count": 91 } }""" });

        Assert.All(Changes(before, after), change => Assert.Matches("^create (alarm-)?es-a31-", change));
        Assert.Equal(["es-a31"], SlotsToStart(before, after));
    }

    [Fact]
    public async Task Masters_Added_ChangeTwoParametersAndRestartNobody()
    {
        var before = await Configs.Full.GraphAsync();
        var after = await NextGraphAsync(before, Configs.Full with { NodeGroups = """{ "data": {}, "master": { "Count": 5 } }""" });

        Assert.Equal(["update parameter-initial-masters", "update parameter-seed-hosts"], Changes(before, after).Where(IsNotCreate));
        Assert.Equal(["es-master-a2", "es-master-b2"], SlotsToStart(before, after));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Slots_NoLongerDeclared_StayUntilEmptiedAndTheirVolumesUntilNamed()
    {
        var (before, declared) = (await Configs.Tiered.GraphAsync(), Configs.Full with { MasterInstanceType = "m7g.large" });
        declared = declared with { NodeGroups = """{ "master": {}, "data": { "Count": 2 } }""" };
        string[] allowedVolumes = ["es-hot-a1-data"];

        var leaving = await NextGraphAsync(before, declared, new() { Allow = allowedVolumes });
        Assert.DoesNotContain(Changes(before, leaving), IsNotCreate);
        Assert.Equal(["es-a1", "es-b1"], SlotsToStart(before, leaving));
        Assert.Equal(10, Outputs(leaving).Slots.Count(slot => slot.Leaving));

        var emptied = await NextGraphAsync(leaving, declared, new() { Slots = ["es-hot-a1", "es-hot-b1"] });
        Assert.Contains("delete es-hot-a1-group", Changes(leaving, emptied));
        Assert.All(Changes(leaving, emptied), change => Assert.Matches("^delete (alarm-)?es-hot-[ab]1-(?!data)", change));

        var deleted = await NextGraphAsync(emptied, declared, new() { Allow = allowedVolumes });
        Assert.Equal(["delete es-hot-a1-data"], Changes(emptied, deleted));
        Assert.Equal("es-hot-b1", Assert.Single(Outputs(deleted).KeptVolumes).Name);

        var restored = await NextGraphAsync(deleted, Configs.Tiered);
        Assert.All(Changes(before, restored), change => Assert.Matches("^create (alarm-)?es-[ab]1-", change));
    }

    [Fact]
    public async Task Slots_TooManyWithTheLeavingOnes_AreRefused()
    {
        var (current, declared) = (await Configs.Tiered.GraphAsync(), Configs.Small with { NodeGroups = """{"data":{"Count":116}}""" });
        var refusal = await Assert.ThrowsAsync<StageException>(() => NextGraphAsync(current, declared));
        Assert.Contains("116 slots in your settings would run alongside 13 old slots", refusal.Message);
    }

    [Fact]
    public async Task PreviousMastersAndTargets_UntilSettled_StaySeedHostsAndBehindTheBalancer()
    {
        var declared = Configs.Small with
        {
            NodeGroups = """{ "master": {}, "data": { "LoadBalancer": false }, "front": { "Roles": "" } }""",
        };
        var repeated = await NextGraphAsync(await NextGraphAsync(await Configs.Small.GraphAsync(), declared), declared);
        var settled = await NextGraphAsync(repeated, declared, new() { Settled = true });

        Assert.Equal((true, "es-a0,es-a1,es-b0,es-b1,es-c0,es-c1", "data front"), Summarize(repeated));
        Assert.Equal((false, "es-a0,es-b0,es-c0", "front"), Summarize(settled));

        (bool, string, string) Summarize(ResourceGraph graph) => (
            Outputs(graph).Unsettled,
            FindByName(graph, "parameter-seed-hosts").Text("insecureValue")!.Replace($".{declared.DnsZone}", ""),
            string.Join(' ', BalancedGroups(graph)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Ami_OfMixedProcessors_IsPinnedForTheContentTierAndFollowsANewProcessor()
    {
        const string ami = "ami-0123456789abcdef0";
        var graph = await (Configs.Tiered with { AmiId = ami }).GraphAsync();
        Assert.Equal(ami, FindByName(graph, "es-hot-a1-template").Text("imageId"));
        Assert.NotEqual(ami, FindByName(graph, "es-warm-a1-template").Text("imageId"));

        var changed = SlotKeeping.Keep(Configs.Full, Outputs(graph), new());
        var templatesWithNewAmi = new List<string>();
        await GraphExport.ExportAsync(changed, "dev", options =>
        {
            options.ResourceTransformations.Add(created =>
            {
                if (created is { Resource: Pulumi.Aws.Ec2.LaunchTemplate, Options.IgnoreChanges: [] })
                    templatesWithNewAmi.Add(created.Resource.GetResourceName());
                return null;
            });
            return InfraProgram.DefineAsync(changed, options);
        });
        Assert.Equal(["es-a0-template", "es-b0-template", "es-c0-template"], templatesWithNewAmi.Where(name => name.StartsWith("es-")));
    }

    private static Task<ResourceGraph> NextGraphAsync(ResourceGraph current, InfraConfig declared, Released? released = null) =>
        SlotKeeping.Keep(declared, Outputs(current), released ?? new()).GraphAsync();

    private static InfraOutputs Outputs(ResourceGraph graph) => OutputsReader.Read(graph.Outputs);

    private static GraphResource FindByName(ResourceGraph graph, string name) => graph.Resources.Single(resource => resource.Name == name);

    private static IEnumerable<string> BalancedGroups(ResourceGraph graph) => Outputs(graph).Slots
        .Where(slot => FindByName(graph, $"{slot.Name}-group").Texts("targetGroupArns").Any()).Select(slot => slot.Group).Distinct();

    private static IEnumerable<string> Changes(ResourceGraph before, ResourceGraph after) =>
        GraphDiff.Between(before, after).Changes.Select(change => $"{change.Change} {change.Name}");

    private static bool IsNotCreate(string change) => !change.StartsWith("create");

    /// <summary>Returns the slots whose task definition is new or has changed.</summary>
    private static IEnumerable<string> SlotsToStart(ResourceGraph before, ResourceGraph after)
    {
        return DefinitionsOf(Outputs(after)).Except(DefinitionsOf(Outputs(before))).Select(slot => slot.Name);

        static IEnumerable<(string Name, string)> DefinitionsOf(InfraOutputs infra) =>
            infra.Slots.Select(slot => (slot.Name, TaskDefinitionContent.Of(Definition(infra, slot))));
    }

    private static RegisterTaskDefinitionRequest Definition(InfraOutputs infra, SlotOutputs slot) =>
        new TaskDefinitionSpec(Configs.Local("."), infra, new("registry/image", "tag", "sha256:1"), new TaskSecrets(infra, TlsState.First))
            .For(slot, null);
}
