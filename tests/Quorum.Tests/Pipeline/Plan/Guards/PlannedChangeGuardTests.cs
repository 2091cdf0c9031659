using System.Text.Json;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Pipeline.Plan;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Tests.Pipeline.Plan.Guards;

public sealed class PlannedChangeGuardTests
{
    private static readonly QuorumSettings Settings = new()
    {
        Root = "unused",
        Profile = "local",
        Cloud = CloudKind.Local,
        ClusterName = "quorum-local",
        Region = "us-east-1",
        AccountId = "000000000000",
        LocalPort = 4599,
        LocalRuntime = "auto",
        ZoneCount = 3,
        SlotsPerZone = 1,
        InstanceType = "m6i.large",
        VolumeSizeGiB = 100,
        VpcCidr = "10.42.0.0/16",
        RepositoryName = "quorum/elasticsearch",
        ElasticsearchVersion = "8.17.2",
        BaseImage = "docker.elastic.co/elasticsearch/elasticsearch:8.17.2",
        Platform = "linux/amd64",
        Access = "direct",
        WriteProbe = true,
    };

    private static readonly ResourceGraph EmptyStack = StackState.Missing.Graph with
    {
        Config = new Dictionary<string, string>
        {
            ["clusterName"] = Settings.ClusterName,
            ["accountId"] = Settings.AccountId,
            ["region"] = Settings.Region,
        },
    };

    [Theory]
    [InlineData("on", "off", true)]
    [InlineData("on", "on", false)]
    [InlineData("off", "off", false)]
    public void Security_ThatWasOn_MustStayOn(string before, string now, bool isRefused)
    {
        var change = ChangeOf(PlanOf(EmptyStack) with { Security = before }, Settings with { Security = now });

        Assert.Equal(isRefused, AllGuards.Problems(change).Exists(problem => problem.What.Contains("was formed with TLS")));
    }

    [Theory]
    [InlineData("another-check", false)]
    [InlineData("downgrade", true)]
    public void Downgrade_EvenIfAllowed_IsRefusedOnce(string allowed, bool isRefusedByTheRoll)
    {
        var change = ChangeOf(PlanOf(EmptyStack) with { Version = "8.17.3" }, Settings with { AllowVersions = [allowed] });

        var refusal = Assert.Single(AllGuards.Problems(change));

        Assert.Contains("a newer version has written", refusal.What);
        Assert.Equal(isRefusedByTheRoll, refusal.What.Contains(RollPreview.ImpossibleVersionChange));
    }

    [Theory]
    [InlineData(8, false)]
    [InlineData(9, true)]
    public void LeavingSlots_BesideTheNewOnes_MustFitTheSlotLimit(int leaving, bool isRefused)
    {
        var change = ChangeOf(PlanOf(StackWithOldSlots(leaving)), Settings with { SlotsPerZone = 40 });

        Assert.Equal(isRefused, AllGuards.Problems(change).Exists(problem => problem.What.Contains("at most 128 slots")));
    }

    [Fact]
    public void BootScript_InASavedPlan_IsMaskedOnlyIfItHasCommandsOfTheTeam()
    {
        var stack = EmptyStack with { Resources = [Resource("any", "template", new { userData = "echo hello" })] };
        var withCommands = stack with { Config = new Dictionary<string, string> { ["bootCommands"] = "echo hello" } };

        Assert.Contains("echo hello", PlanMasking.Mask(PlanOf(stack)).Graph.GetRawText());
        Assert.DoesNotContain("echo hello", PlanMasking.Mask(PlanOf(withCommands)).Graph.GetRawText());
    }

    private static PlannedChange ChangeOf(KeptPlan before, QuorumSettings settings) =>
        new(settings, new(settings, before), before, new([], 0, false, []), settings);

    private static KeptPlan PlanOf(ResourceGraph stack) => new("tag", JsonSerializer.SerializeToElement(stack, JsonFormats.Strict));

    private static GraphResource Resource(string type, string name, object inputs) =>
        new(type, name, $"urn::{name}", null, true, JsonSerializer.SerializeToElement(inputs), name, [], false);

    private static ResourceGraph StackWithOldSlots(int count)
    {
        var names = Enumerable.Range(1, count).Select(number => $"es-old-a{number}").ToList();
        var outputs = new InfraOutputs
        {
            ClusterName = Settings.ClusterName,
            Region = Settings.Region,
            AccountId = Settings.AccountId,
            Slots = names.ConvertAll(SlotOf),
            LogGroup = "any",
            ExecutionRoleArn = "any",
            TaskRoleArn = "any",
            ParameterPath = "any",
            DiscoveryZone = "any",
            SnapshotBucket = "any",
            VpcId = "any",
        };
        return EmptyStack with
        {
            Resources = names.ConvertAll(GroupOf),
            Outputs = JsonSerializer.SerializeToElement(outputs, JsonSerializerOptions.Web),
        };
    }

    private static GraphResource GroupOf(string slot) =>
        Resource(AwsTypes.Group, DriftGuard.GroupOf(slot), new { tags = new Dictionary<string, string> { ["quorum:slot"] = slot } });

    private static SlotOutputs SlotOf(string name) => new()
    {
        Name = name,
        Zone = "us-east-1a",
        MasterEligible = false,
        Roles = ["data"],
        InstanceType = Settings.InstanceType,
        VolumeId = $"vol-{name}",
        AutoScalingGroup = name,
        HostName = name,
    };
}
