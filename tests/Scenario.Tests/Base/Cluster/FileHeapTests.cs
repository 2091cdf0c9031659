using Quorum.Base.Clients.Aws;
using Quorum.Scenarios.Operations.Rollback;

namespace Quorum.Scenarios.Base.Cluster;

/// <summary>Tests that a heap from <c>heap.options</c> never starts in a task that is too small for it.</summary>
public sealed class FileHeapTests : IncidentScenario
{
    private const string SmallType = "m6i.large", LargeType = "r6i.xlarge";
    private const int SmallHeap = 2048, LargeHeap = 14336, HalfOfTheSmallType = 4096, TaskOfTheSmallType = 7168;
    private const int LargestForTheSmallType = 5376;

    private TaskHeaps Heaps => field ??= new(Lab);

    [Theory]
    [InlineData(LargeHeap)]
    [InlineData(TaskOfTheSmallType)]
    [InlineData(LargestForTheSmallType + 1)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Push_ThatRaisesTheTypeAndTheHeap_GivesTheHeapOnlyToTheNewInstances(int heap)
    {
        await DeploySizeAsync(LargeType, heap);

        Assert.Equal([heap], await Heaps.RequireAllFitAsync());
        Assert.Matches("RollService +Unchanged", await DeployAsync());
    }

    [Fact]
    public async Task Heap_ThatOnlyJustFits_IsNotLimited()
    {
        await DeploySizeAsync(SmallType, LargestForTheSmallType);

        Assert.Equal([LargestForTheSmallType], await Heaps.RequireAllFitAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_OfAPushThatLoweredBoth_LimitsThePreviousHeapUntilTheRevert(bool isFromAnEarlierRelease)
    {
        await DeploySizeAsync(LargeType, LargeHeap);
        if (isFromAnEarlierRelease) await KeepOnlyTheLabelsOfEarlierReleasesAsync();
        await DeploySizeAsync(SmallType, SmallHeap);

        var rollback = await OutputOfAsync("Rollback");

        Assert.Equal([HalfOfTheSmallType], await Heaps.RequireAllFitAsync());
        Assert.Matches("warning: .*heap of es-a1, es-b1, es-c1 is limited", rollback);
        Assert.Contains("no slot was restarted", await OutputOfAsync("Rollback"));

        await DeploySizeAsync(LargeType, LargeHeap);
        Assert.Equal([LargeHeap], await Heaps.RequireAllFitAsync());
    }

    [Theory]
    [InlineData(null)]
    [InlineData(SmallHeap)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_OfASmallerTypeThatThePreviousHeapFits_KeepsThatHeap(int? heap)
    {
        await DeploySizeAsync(LargeType, heap);
        await DeploySizeAsync(SmallType, SmallHeap / 2);

        await Lab.MustAsync("Rollback");

        Assert.Equal([heap], await Heaps.RequireAllFitAsync());
    }

    [Theory]
    [InlineData("Deploy")]
    [InlineData("RotateSecrets")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task SmallerType_WhileARollbackKeepsALargeHeap_LimitsThatHeap(string command)
    {
        await DeploySizeAsync(LargeType, LargeHeap);
        await DeploySizeAsync(LargeType, SmallHeap);
        await Lab.MustAsync("Rollback");
        await Team.PushAsync(() => Lab.Set("SlotInstanceType", SmallType));
        await Lab.MustAsync("ProvisionInfra");

        await Lab.MustAsync(command);

        Assert.Equal([HalfOfTheSmallType], await Heaps.RequireAllFitAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task RotateSecrets_AfterOnlyTheStackGotTheSmallerType_LimitsTheRunningHeap()
    {
        await DeploySizeAsync(LargeType, LargeHeap);
        await Team.PushAsync(() => SetSize(SmallType, SmallHeap));
        await Lab.MustAsync("ProvisionInfra");

        await Lab.MustAsync("RotateSecrets");

        Assert.Equal([HalfOfTheSmallType], await Heaps.RequireAllFitAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Revisions_OfAnEarlierRelease_RestartNoNode()
    {
        await DeploySizeAsync(SmallType, SmallHeap);
        await KeepOnlyTheLabelsOfEarlierReleasesAsync();
        var tasks = await Lab.TasksAsync();

        await DeployAsync();

        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    private async Task DeploySizeAsync(string instanceType, int? heap)
    {
        await Heaps.RequireAllFitAsync();
        await DeployAsync(() => SetSize(instanceType, heap));
        await Heaps.RequireAllFitAsync();
    }

    private void SetSize(string instanceType, int? heap)
    {
        Lab.Set("SlotInstanceType", instanceType);
        if (heap is { } size) Heaps.WriteFile(size);
    }

    private async Task KeepOnlyTheLabelsOfEarlierReleasesAsync()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var ecs = new EcsClusterReader(aws.Ecs, Lab.Settings.EcsClusterName);
        foreach (var service in await ecs.ServicesAsync(Lab.Cancellation))
        {
            var revision = (await ecs.DefinitionAsync(service.TaskDefinition, Lab.Cancellation))!;
            revision.ContainerDefinitions[0].DockerLabels.Remove("quorum.image-heap");
            var registered = await aws.Ecs.RegisterTaskDefinitionAsync(new()
            {
                Family = revision.Family,
                TaskRoleArn = revision.TaskRoleArn,
                ExecutionRoleArn = revision.ExecutionRoleArn,
                NetworkMode = revision.NetworkMode,
                RequiresCompatibilities = revision.RequiresCompatibilities,
                ContainerDefinitions = revision.ContainerDefinitions,
                Volumes = revision.Volumes,
                PlacementConstraints = revision.PlacementConstraints,
            }, Lab.Cancellation);

            await Lab.StopAsync(service.ServiceName);
            await aws.Ecs.UpdateServiceAsync(new()
            {
                Cluster = Lab.Settings.EcsClusterName,
                Service = service.ServiceName,
                TaskDefinition = registered.TaskDefinition.TaskDefinitionArn,
                DesiredCount = 1,
            }, Lab.Cancellation);
            await Lab.UntilAsync(Lab.IsGreenAndComplete);
        }
    }
}
