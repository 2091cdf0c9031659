using Amazon.ECS.Model;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Operations.Rollback;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Operations.Rollback;

public sealed class RollbackPlanContentTests
{
    private const string Slot = "es-b1", Master = "master-a1", NewSlot = "es-a1";

    private static readonly InfraOutputs Outputs = new()
    {
        ClusterName = "search",
        Region = "eu-central-1",
        AccountId = "000000000000",
        Slots = [SlotOf(Master, "master"), SlotOf(NewSlot, "data"), SlotOf(Slot, "data")],
        LogGroup = "logs",
        ExecutionRoleArn = "execution",
        TaskRoleArn = "task",
        ParameterPath = "/search",
        DiscoveryZone = "search.internal",
        SnapshotBucket = "snapshots",
        VpcId = "vpc-1",
    };

    [Fact]
    public void Secrets_ThatAreUnchangedOrRemoved_CountAsNeitherChangedNorAdded()
    {
        var previous = RevisionOf("old").WithSecrets(Versions("same=1,changed=1,removed=1"), Outputs);
        var current = RevisionOf("new").WithSecrets(Versions("same=1,changed=2,added=1,added-then-removed=1"), Outputs);

        var plan = PlanOf(new() { [Slot] = previous }, new() { [Slot] = current }, stored: "same=1,changed=2,added=1");

        Assert.Equal("added", Assert.Single(plan.AddedSecrets).Key);
        Assert.Equal("changed", Assert.Single(plan.ChangedSecrets).Key);
    }

    [Fact]
    public void Secret_ThatWasTheOnlyChange_IsTakenOffTheSlot()
    {
        var previous = RevisionOf("same");
        var current = previous.WithSecrets(Versions("added=1"), Outputs);

        var plan = PlanOf(new() { [Slot] = previous }, new() { [Slot] = current }, stored: "added=1");

        Assert.Empty(plan.Targets()[Slot].Secrets);
    }

    [Fact]
    public void Secret_OfADeploymentThatNoSlotRunsNow_CountsAsAdded()
    {
        var revisions = new Dictionary<string, Revision> { [Slot] = RevisionOf("same") };

        var plan = PlanOf(revisions, revisions, stored: "added=1", deployed: "added=1");

        Assert.Equal("added", Assert.Single(plan.AddedSecrets).Key);
    }

    [Fact]
    public void Rollback_ToADeletedRevision_IsRefused()
    {
        var plan = PlanOf(new() { [Master] = RevisionOf("old") }, new() { [Slot] = RevisionOf("new") }, deleted: Slot);

        var refusal = Assert.Throws<StageException>(plan.Targets);

        Assert.Contains($"{Slot}:1 does not exist any more", refusal.Message);
    }

    [Fact]
    public void Slot_WithoutAPreviousRevision_GetsTheAttributesOfItsOwnGroup()
    {
        var previous = new Dictionary<string, Revision> { [Master] = RevisionOf("old", box: "small"), [Slot] = RevisionOf("old", "hot") };

        var target = PlanOf(previous, new() { [NewSlot] = RevisionOf("new", box: "cold") }).Targets()[NewSlot];

        Assert.Equal("old", target.Image);
        Assert.Equal("hot", Assert.Single(ContainerOf(target).Environment, variable => variable.Name == "node.attr.box").Value);
    }

    [Fact]
    public void Rollback_WithoutATlsState_IsNotRefusedBecauseOfCertificates()
    {
        var previous = RevisionOf("old");
        ContainerOf(previous).Secrets = [new() { Name = TaskSecrets.CertificateVariable, ValueFrom = $"/search/tls/1/{Slot}/certificate" }];

        var plan = PlanOf(new() { [Slot] = previous }, new() { [Slot] = RevisionOf("new") });

        Assert.Equal("old", plan.Targets()[Slot].Image);
    }

    private static IReadOnlyDictionary<string, long> Versions(string text) => SecureSettings.Parse(text).Versions;

    private static ContainerDefinition ContainerOf(Revision revision) => revision.Definition.ContainerDefinitions[0];

    private static Revision RevisionOf(string image, string box = "any")
    {
        var container = new ContainerDefinition
        {
            Name = TaskDefinitionSpec.ContainerName,
            Image = image,
            DockerLabels = new() { [TaskDefinitionSpec.VersionLabel] = "8.17.2" },
            Environment = [new() { Name = "node.attr.box", Value = box }],
        };
        return new(new() { ContainerDefinitions = [container] });
    }

    private static SlotOutputs SlotOf(string name, string role) => new()
    {
        Name = name,
        Zone = "eu-central-1a",
        MasterEligible = role == "master",
        Roles = [role],
        InstanceType = "m6i.large",
        VolumeId = $"vol-{name}",
        AutoScalingGroup = name,
        HostName = name,
    };

    /// <summary>Returns a plan for a cluster without a TLS state.</summary>
    private static RollbackPlan PlanOf(
        Dictionary<string, Revision> previous,
        Dictionary<string, Revision> current,
        string stored = "",
        string deployed = "",
        params string[] deleted)
    {
        return new()
        {
            Infra = Outputs,
            Change = new()
            {
                Revisions = previous.Keys.Concat(deleted).ToDictionary(slot => slot, slot => $"{slot}:1"),
                Secrets = Versions(deployed),
            },
            PreviousRevisions = previous,
            CurrentRevisions = current,
            Services = Outputs.Slots.ToDictionary(slot => slot.Name, _ => SlotService.Absent),
            InstanceTypes = Outputs.Slots.ToLookup(slot => slot.Name, slot => slot.InstanceType),
            StoredSecrets = Versions(stored),
            Tls = null,
            PreviousPlatforms = null,
            AllowsDowngrade = false,
        };
    }
}
