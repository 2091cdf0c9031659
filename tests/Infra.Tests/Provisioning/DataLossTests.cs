using Pulumi.Automation;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Infra.Tests.Provisioning;

/// <summary>Checks which data an update or a Destroy deletes, and that similar resources are not mistaken for that data.</summary>
public sealed class DataLossTests
{
    [Theory]
    [InlineData("es-a1-data", AwsTypes.Volume, OperationType.Replace, true, "es-a1")]
    [InlineData("es-a1-data", AwsTypes.Volume, OperationType.Update, true, "")]
    [InlineData("es-a1-data", AwsTypes.Volume, OperationType.Refresh, false, "")]
    [InlineData("es-a1-data", AwsTypes.Bucket, OperationType.Delete, false, "")]
    [InlineData("es-a1-logs", AwsTypes.Volume, OperationType.Delete, true, "")]
    public void Slot_InAPlan_LosesItsDataOnlyWithItsOwnVolume(
        string name, string type, OperationType operation, bool changesVolumes, string slotsLosingData)
    {
        PlannedStep[] plan = [new($"urn:x::{name}", type, operation)];
        Assert.Equal(
            (changesVolumes, slotsLosingData),
            (DriftGuard.ChangesVolumes(plan), string.Join(' ', DriftGuard.SlotsLosingData(plan))));
    }

    [Fact]
    public void Volume_Named_TakesNothingButItsGroupAlong()
    {
        PlannedStep[] plan =
        [
            new("urn:x::es-a1-data", AwsTypes.Volume, OperationType.Delete),
            new("urn:x::es-a1-store", AwsTypes.Bucket, OperationType.Delete),
        ];
        Assert.Equal("es-a1-store", Assert.Single(DriftGuard.Check(plan, ["es-a1-data"])).Step.Name);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Cluster_WithVolumesNamedByUrn_IsLostOnlyWithItsMastersVolumes(bool isMasterEligible)
    {
        var graph = await Configs.Full.GraphAsync();
        var slots = Configs.Full.Slots.Where(slot => slot.MasterEligible == isMasterEligible);
        var urns = slots.Select(slot => graph.Named(DriftGuard.VolumeOf(slot.Name))!.Urn).ToList();

        var plan = DestroyPlan.Of(graph, urns);

        Assert.Equal(isMasterEligible, plan.EndsTheCluster);
        Assert.Equal(urns.Order(), plan.Deleted.Intersect(graph.OfType(AwsTypes.Volume).Select(volume => volume.Urn)).Order());
    }

    [Fact]
    public async Task Destroy_WithOneMastersVolumeLeftAndNothingNamed_KeepsIt()
    {
        var graph = await Configs.Small.GraphAsync();
        var withoutTwoVolumes = graph with
        {
            Resources = [.. graph.Resources.Where(each => each.Name is not ("es-a1-data" or "es-b1-data"))]
        };

        Assert.Contains("es-c1-data", DestroyPlan.Of(withoutTwoVolumes, []).KeptNames);
    }

    [Fact]
    public async Task Key_NamedWhileDataThatItEncryptsStays_StaysProtected()
    {
        var graph = await Configs.Full.GraphAsync();

        var plan = DestroyPlan.Of(graph, ["key"]);

        Assert.Contains("key", plan.KeptNames);
        Assert.DoesNotContain(plan.Deleted, urn => urn.EndsWith("::key", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Bucket_Kept_KeepsNeitherItsUsersNorThePartsOfAnother()
    {
        var graph = await Configs.Small.GraphAsync();
        var part = graph.Named("snapshot-bucket-closed")!;
        GraphResource[] others = [part with { Urn = "of another", Dependencies = [] }, part with { Urn = "user", Type = "aws:iam/x:X" }];

        var plan = DestroyPlan.Of(graph with { Resources = [.. graph.Resources, .. others] }, []);

        Assert.Contains(part.Urn, plan.Kept);
        Assert.Superset(others.Select(other => other.Urn).ToHashSet(), plan.Deleted.ToHashSet());
    }

    [Fact]
    public async Task DeployRole_InADestroy_IsRefusedOnlyWhatAPersonMustDelete()
    {
        var graph = await Configs.Small.GraphAsync();
        var settings = Configs.Local("root") with { Provision = new() { AsDeployRole = true } };

        Teardown.RequirePermissions(settings, graph, new([], [graph.Named("vpc")!.Urn]));
        Assert.Throws<StageException>(() => Teardown.RequirePermissions(settings, graph, DestroyPlan.Of(graph, [])));
    }
}
