using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.LocalCloud.Apply;

namespace Quorum.Scenarios.Base.Stack;

public sealed class ProvisionStageTests : GuardScenario
{
    private const string Role = "role-task", Fallback = "planning from Pulumi's saved state";

    private readonly List<StageProgress> _reported = [];

    private SynchronousProgress<StageProgress> Progress => new(_reported.Add);

    private EmbeddedBackend Backend => new(Context.Settings, Lab.Clock);

    private ResourceGraph SavedGraph => AppliedGraph.Read(Context.Settings)!.Graph;

    [Fact]
    public async Task Volume_ThatWasTakenOutOfUse_LeavesTheStateBeforeThePlan()
    {
        var volumes = await Context.Aws.Ec2.SlotVolumesAsync(Lab.ClusterName, Lab.Cancellation);
        var volume = volumes.Single(each => each.Tags.Value(TaggedInstances.SlotTag) == "es-a1");
        await new ReplacedVolumes(() => Context.Aws.Ec2, Context.Settings).MarkAsync(volume.VolumeId, "es-a1", Lab.Cancellation);

        await RunUntilStoppedAsync(Context.CreateProvisionStage(adjustSettings: (_, _) => throw new OperationCanceledException()));

        Assert.Null(SavedGraph.Named("es-a1-data"));
        Assert.NotNull(SavedGraph.Named("es-b1-data"));
    }

    [Fact]
    public async Task Update_ThatBeginsToIgnoreATag_StillFindsADeletedVolume()
    {
        Lab.SetInfraOption("ignoreTags", """["Backup"]""");
        new ManualVolumeChanges(Lab, "es-a1").Delete();

        await RunUntilStoppedAsync(new(Lab.Clock, check: Stop) { Clients = () => StackClients.Of(Context.Aws) });

        Assert.Null(SavedGraph.Named("es-a1-data"));
    }

    [Fact]
    public async Task Preview_ThatStaysBlockedByAProtection_IsNotRepeatedForever()
    {
        string[] names = ["es-a2-data", "es-a3-data"];
        var volume = SavedGraph.Named("es-a1-data")!;
        var removed = names.Select(name => volume with { Name = name, Urn = volume.Urn.Replace(volume.Name, name), Id = name });
        await Backend.SaveAsync(new(SavedGraph with { Resources = [.. SavedGraph.Resources, .. removed] }, []));
        var allProtected = AppliedGraph.Read(Context.Settings)!;
        var protectAgain = new SynchronousProgress<StageProgress>(_ => AppliedGraph.Save(Context.Settings, allProtected));
        var settings = Context.Settings with { Origin = null, Provision = new() { Allow = names, Refresh = false } };
        var previews = 0;
        var stage = Context.CreateProvisionStage(CountAsync, beforeUpdate: Stop);

        await Assert.ThrowsAsync<OperationCanceledException>(() => stage.RunAsync(settings, protectAgain, Lab.Cancellation));

        Assert.Equal(2, previews);

        Task CountAsync(IReadOnlyCollection<PlannedStep> steps, CancellationToken cancellation) =>
            ++previews > 2 ? Stop(steps, cancellation) : Task.CompletedTask;
    }

    [Fact]
    public async Task DryRun_ThatCannotReadAResource_UsesTheSavedStateOnlyForADenialOrAGuessedImport()
    {
        var provider = Lab.World.Get<Provider>();
        var stage = new ProvisionStage(Lab.Clock) { Clients = () => StackClients.Of(Context.Aws) };
        provider.UnreadableResources.Add(Role);
        await Assert.ThrowsAnyAsync<StackException>(() => stage.PlanAsync(Context.Settings, Progress, Lab.Cancellation));
        Assert.DoesNotContain(_reported, step => step.State == Fallback);

        provider.Denied.All.Add(AwsTypes.Role);
        await stage.PlanAsync(Context.Settings, Progress, Lab.Cancellation);
        Assert.Single(_reported, step => step.State == Fallback);

        provider.Denied.All.Clear();
        var resources = SavedGraph.Resources.Select(each => each with { IsAdopted = each.Name == Role });
        await Backend.SaveAsync(new(SavedGraph with { Resources = [.. resources] }, []));
        var plan = await stage.PlanAsync(Context.Settings, Progress, Lab.Cancellation);
        Assert.Contains(plan.Warnings, warning => warning.Contains($"whether a failed update has created {Role}"));
    }

    [Fact]
    public async Task Plan_WithoutAVolumeFinder_DoesNotAskEc2ForDuplicates()
    {
        var duplicate = new ManualVolumeChanges(Lab, "es-a1").Copy();
        var stage = new ProvisionStage(Lab.Clock) { Clients = () => StackClients.Of(Context.Aws) };

        var plan = await stage.PlanAsync(Context.Settings, Progress, Lab.Cancellation);

        Assert.DoesNotContain(plan.Warnings, warning => warning.Contains(duplicate));
    }

    private static Task Stop(IReadOnlyCollection<PlannedStep> steps, CancellationToken cancellation) =>
        throw new OperationCanceledException();

    private Task<OperationCanceledException> RunUntilStoppedAsync(ProvisionStage stage) =>
        Assert.ThrowsAsync<OperationCanceledException>(() => stage.RunAsync(Context.Settings, Progress, Lab.Cancellation));
}
