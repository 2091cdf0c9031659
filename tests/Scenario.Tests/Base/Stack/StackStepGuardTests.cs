using System.Text.Json;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Operations.Destroying;
using Quorum.Operations.Roll;
using Quorum.Operations.Rotation;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Base.Stack;

public sealed class StackStepGuardTests : GuardScenario
{
    private const string ProbeRecord = "/roll/test";

    private readonly List<StageProgress> _reported = [];

    private SynchronousProgress<StageProgress> Progress => new(_reported.Add);

    [Fact]
    public async Task Update_ThatReplacesAVolume_ReadsAfreshAndIsRecordedFirst()
    {
        await EditStateAsync(graph => graph with { Resources = [.. graph.Resources.Select(MoveTheFirstVolume)] });
        var context = ContextOf(Context.Settings with { Origin = null, Provision = new() { Allow = ["es-a1-data"], Refresh = false } });
        var update = new StackUpdate(context, Lab.SilentProgress) { IsPartOfDeployment = true };
        var guard = new SlotGuard(context);
        var changes = new List<(Change, bool BypassesCache)>();
        Assert.True(await BypassesCacheAsync(context, () => update.PlanAsync(Lab.Cancellation)));
        context.Aws.Changes.Listener = async change => changes.Add((change, await BypassesCacheAsync(context, () => Task.CompletedTask)));
        var runner = new Runner { DiesAfterWrite = "es-a1-data" };

        await runner.RunAsync(() => update.RunAsync(guard, (_, _) => Task.FromResult(context.Settings), Lab.Cancellation));

        Assert.Equal(["es-a1"], guard.Gone);
        Assert.Contains((Change.Prepares, true), changes);
        Assert.NotNull(context.Deployed.StepOf(StepKind.Stack));
        Assert.Equal(["volume es-a1-data (deleted)"], context.Deployed.StepOf(StepKind.Volumes)?.Actions);
    }

    [Fact]
    public async Task Preview_RepeatedAfterAVolumeWasUnprotected_IsCheckedAgain()
    {
        await EditStateAsync(graph =>
        {
            var volume = graph.Named("es-a1-data")!;
            var removed = volume with { Name = "es-a2-data", Urn = volume.Urn.Replace("es-a1-data", "es-a2-data"), Id = "vol-2" };
            return graph with { Resources = [.. graph.Resources, removed] };
        });
        var settings = Context.Settings with { Origin = null, Provision = new() { Allow = ["es-a2-data"], Refresh = false } };
        var checks = 0;
        var stage = Context.CreateProvisionStage((_, _) => ++checks == 2 ? throw new StageException("second", "any") : Task.CompletedTask);

        var refusal = await Assert.ThrowsAsync<StageException>(() => stage.RunAsync(settings, Progress, Lab.Cancellation));

        Assert.Equal("second", refusal.Message);
    }

    [Fact]
    [FromNothing]
    public async Task Key_MissingFromTheState_StopsAPlanAndIsAdoptedByAnUpdate()
    {
        Lab.SetInfraOption("kmsKey", "own");
        await Lab.MustAsync("ProvisionInfra");
        await EditStateAsync(graph => graph with { Resources = [.. graph.Resources.Where(each => each.Name != "key")] });
        var stage = Context.CreateProvisionStage();

        var refusal = await Assert.ThrowsAsync<StageException>(() => stage.PlanAsync(Context.Settings, Progress, Lab.Cancellation));
        await stage.RunAsync(Context.Settings, Progress, Lab.Cancellation);

        Assert.Contains("missing from the Pulumi state", refusal.Message);
        Assert.Contains(_reported, step => step is { Item: "key", State: "adopted" });
    }

    [Fact]
    public async Task Stack_WithAKeyThatTheAccountLacks_IsNeitherPlannedNorUpdated()
    {
        Lab.SetInfraOption("kmsKey", "arn:aws:kms:eu-central-1:000000000000:key/11111111-2222-3333-4444-555555555555");
        var stage = new ProvisionStage(Lab.Clock)
        {
            Clients = () => StackClients.Of(Context.Aws),
            Compatibility = new(Context.Settings, Context.Aws.Ec2, Context.Aws.Kms),
        };

        var planRefusal = await Assert.ThrowsAsync<StageException>(() => stage.PlanAsync(Context.Settings, Progress, Lab.Cancellation));
        var updateRefusal = await Assert.ThrowsAsync<StageException>(() => stage.RunAsync(Context.Settings, Progress, Lab.Cancellation));

        Assert.StartsWith("The cluster may not work in this account", planRefusal.Message);
        Assert.Equal(planRefusal.Message, updateRefusal.Message);
    }

    [Fact]
    public async Task Update_WithoutChangesOrARefresh_RecordsItsStackAndSeeksNoDuplicates()
    {
        await StackRecord.None.WriteAsync(Context.Aws.Ssm, Context.Settings);
        var duplicate = new ManualVolumeChanges(Lab, "es-a1").Copy();
        var settings = Context.Settings with { Provision = new() { Refresh = false } };

        var result = await Context.CreateProvisionStage().RunAsync(settings, Progress, Lab.Cancellation);

        Assert.NotNull((await StackRecord.ReadAsync(Context.Aws.Ssm, settings, Lab.Cancellation)).Home);
        Assert.DoesNotContain(duplicate, string.Join('\n', result.Outcome.Facts));
    }

    [Fact]
    public async Task RemovalOrRoleChange_WhileALeavingSlotHasPinnedData_IsRefused()
    {
        await Lab.SendAsync("PUT", "/pinned", """{"settings":{"number_of_replicas":0,"index.routing.allocation.require._name":"es-c1"}}""");
        var currentInfra = (await Context.FindClusterAsync(Lab.Cancellation)).Infra;
        var otherZone = Context.Settings.Infra with { ZoneLetters = ["a", "b", "d"] };
        var slots = new LeavingSlots(ContextOf(Context.Settings with { Infra = otherZone }));
        var withOtherRoles = currentInfra.Slots.Select(slot => slot with { Leaving = slot.Name == "es-c1", Roles = ["master", "data"] });

        var kept = await slots.SettingsWithLeavingAsync(currentInfra, Lab.Cancellation);

        Assert.Equal("es-c1", Assert.Single(kept.Infra.Kept.Leaving).Name);
        foreach (var outputs in new[] { currentInfra, currentInfra with { Slots = [.. withOtherRoles] } })
        {
            var refusal = await Assert.ThrowsAsync<StageException>(() => slots.CheckedSettingsAsync(outputs, Lab.Cancellation));
            Assert.StartsWith(ShapeChange.RefusalMessage, refusal.Message);
        }
    }

    [Fact]
    public async Task Checks_BeforeACaOrASlotIsDropped_ReadAfresh()
    {
        var context = ContextOf(Context.Settings);
        var cluster = await context.FindClusterAsync(Lab.Cancellation);
        var cancelOnProgress = new SynchronousProgress<StageProgress>(_ => throw new OperationCanceledException());

        Assert.True(await BypassesCacheAsync(context, () => new CertificatesInEcs(cluster).OutdatedSlotsAsync(TlsState.First, default)));
        Assert.True(await BypassesCacheAsync(context, BeginRemovalAsync));

        Task BeginRemovalAsync() =>
            Assert.ThrowsAsync<OperationCanceledException>(
                () => new LeavingSlots(context).RemoveAsync(cluster, cancelOnProgress, Lab.Cancellation));
    }

    [Fact]
    public async Task Destroy_ThatResumesAnotherCommandLine_ChecksItsNames()
    {
        var earlier = new WorkRecord("Destroy", "ada", Lab.Clock.Now);
        var run = NewRun() with { Work = new(Context.UnfinishedWorkStore, earlier, [earlier], _ => WorkHandling.Resumes) };

        var refusal = await Assert.ThrowsAnyAsync<StageException>(() => new DestroyCommand("misspelt", Confirm: null).RunAsync(run));

        Assert.Contains("misspelt", refusal.Message);
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData("es-a1-data+es-b1-data+es-c1-data", WorkConditions.DeletingDataMarker)]
    public async Task Destroy_BeforeItDeletesAResource_HasRecordedItsIntent(string? data, string? goal)
    {
        var run = NewDestroyRun();
        var runner = new Runner { DiesAfterWrite = "delete a resource" };

        await runner.RunAsync(() => new DestroyCommand(data, Lab.ClusterName).RunAsync(run));

        Assert.EndsWith(RecordName.UnfinishedWork, runner.Writes[0].Name);
        Assert.True(run.Work.HasChanged);
        Assert.Equal(goal, Assert.Single((await Context.UnfinishedWorkStore.ReadAsync(Lab.Cancellation))!).Goal);
        Assert.Equal(data is null, Context.Deployed.StepOf(StepKind.Volumes) is null);
    }

    [Fact]
    public async Task Destroy_ThatKeepsTheVolumes_KeepsTheRecordThatTheClusterHasFormed()
    {
        await new DestroyCommand(DeleteData: null, Lab.ClusterName).RunAsync(NewDestroyRun());

        Assert.NotNull(await Context.Store.ReadBootstrappedAsync(Lab.Cancellation));
    }

    private static GraphResource MoveTheFirstVolume(GraphResource resource) => resource.Name == "es-a1-data"
        ? resource with { Inputs = JsonElement.Parse(resource.Inputs.GetRawText().Replace("central-1a", "central-1b")) }
        : resource;

    private CommandRun NewDestroyRun() =>
        NewRun() with
        {
            Work = new(Context.UnfinishedWorkStore, new("Destroy", "ada", Lab.Clock.Now), [], _ => WorkHandling.LeavesUnfinished)
        };

    /// <summary>Returns whether the context sees, after the action, what another run wrote before it.</summary>
    private async Task<bool> BypassesCacheAsync(StageContext context, Func<Task> action)
    {
        context.Facts.IsCaching = true;
        var cached = await context.Records.ReadAsync(ProbeRecord, Lab.Cancellation);
        await Context.Records.WriteAsync(ProbeRecord, $"{cached}+", Lab.Cancellation);
        await action();
        return await context.Records.ReadAsync(ProbeRecord, Lab.Cancellation) != cached;
    }

    private async Task EditStateAsync(Func<ResourceGraph, ResourceGraph> edit)
    {
        var backend = new EmbeddedBackend(Context.Settings, Lab.Clock);
        var state = await backend.ReadAsync();
        await backend.SaveAsync(new(edit(state.Graph), []));
    }
}
