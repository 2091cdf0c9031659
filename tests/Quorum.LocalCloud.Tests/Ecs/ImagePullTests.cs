using Quorum.Base.Cluster.Slots;
using Quorum.Foundation;
using Quorum.LocalCloud.Tests.Host;
using Quorum.Models.Ecs;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Task = System.Threading.Tasks.Task;

namespace Quorum.LocalCloud.Tests.Ecs;

/// <summary>What a roll does before its first set, on three slots with the first image.</summary>
public sealed class ImagePullTests
{
    private const string Image = "r/es@";
    private static readonly string[] Slots = ["es-a1", "es-b1", "es-c1"];

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Pull_NewImage_RunsOnceOnEachInstanceBesideItsSlot()
    {
        await using var ecs = await StartAsync();
        var goal = await GoalAsync(ecs, Image + EcsFixture.Digest2);

        Assert.Equal(["image: being pulled by the slots' instances"], await PullAsync(ecs, goal));

        var pulls = ecs.Runtime.Launches[Slots.Length..];
        Assert.Equal(Slots, pulls.Select(launch => launch.Slot).Order());
        Assert.All(pulls, launch => Assert.Equal(Image + EcsFixture.Digest2, launch.Image));
        foreach (var slot in Slots) Assert.Single(await ecs.TasksAsync(slot));
        // A second run finds the definition again.
        await PullAsync(ecs, goal);
        Assert.Equal(1, ecs.Runtime.Launches[^1].Revision);
    }

    [Fact]
    public async Task Pull_ImageThatTheSlotsHave_StartsNothing()
    {
        await using var ecs = await StartAsync();
        Assert.Empty(await PullAsync(ecs, await GoalAsync(ecs, Image + EcsFixture.Digest1)));
        Assert.Equal(Slots.Length, ecs.Runtime.Launches.Count);
    }

    [Fact]
    public async Task Pull_InstanceIsAwayOrFull_SaysSoAndGoesOn()
    {
        await using var ecs = await StartAsync();
        var goal = await GoalAsync(ecs, Image + EcsFixture.Digest2);
        ecs.Cloud.World.Do(() =>
        {
            var model = ecs.Cloud.World.Get<EcsModel>();
            EcsInstance Of(string slot) => model.Cluster(Graphs.Cluster).Instances.Single(instance => instance.Slot == slot);
            model.SetAgentConnected(Of("es-a1"), false);
            model.DeregisterInstance(Of("es-b1"));
            var (cpu, memory) = Of("es-c1").Remaining();
            var rest = new EcsContainerSpec { Name = "rest", Image = "r/rest", Cpu = cpu, Memory = memory };
            Assert.NotNull(model.StartTask(
                Of("es-c1"), model.RegisterTaskDefinition(new() { Family = "rest", Containers = [rest] }), "").Task);
        });

        Assert.Equal(
            [
                "image: being pulled by the slots' instances",
                "es-a1: could not pull the image in advance, and will pull it at start-up (AGENT)",
                "es-b1: could not pull the image in advance, and will pull it at start-up (it has no ACTIVE ECS container instance)",
                "es-c1: could not pull the image in advance, and will pull it at start-up (RESOURCE:MEMORY)",
            ],
            await PullAsync(ecs, goal));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Pull_ImageThatIsNotThere_IsRefusedForEachSlotWithTheReason()
    {
        await using var ecs = await StartAsync();
        var goal = await GoalAsync(ecs, $"127.0.0.1:{ecs.Cloud.Host.Address.Port}/quorum/es@{EcsFixture.Digest2}");
        var refused = await Assert.ThrowsAsync<RefusedPortException>(() => PullAsync(ecs, goal));
        Assert.Contains(
            "stopped no slot. The pull failed on the EC2 instances of es-a1, es-b1, es-c1: CannotPullContainerError: ", refused.Message);
    }

    private static async Task<EcsFixture> StartAsync()
    {
        var ecs = await EcsFixture.StartAsync(Slots);
        foreach (var slot in Slots) await ecs.CreateServiceAsync(slot, EcsFixture.Definition(slot));
        foreach (var slot in Slots) await ecs.CompletedAsync(slot);
        return ecs;
    }

    private static async Task<Goal> GoalAsync(EcsFixture ecs, string image)
    {
        var slots = new List<RollSlot>();
        foreach (var slot in Slots)
        {
            var next = (await ecs.Client.RegisterTaskDefinitionAsync(EcsFixture.Definition(slot, image))).TaskDefinition.TaskDefinitionArn;
            slots.Add(new(slot, Graphs.Region + slot[3], Roles.Parse([]), next, "", ElasticsearchVersion.Unknown));
        }
        return new(Graphs.Cluster, slots);
    }

    /// <returns>What it said.</returns>
    private static async Task<IReadOnlyList<string>> PullAsync(EcsFixture ecs, Goal goal)
    {
        var said = new List<string>();
        var progress = new SynchronousProgress<StageProgress>(step =>
            said.Add($"{step.Item}: {step.State}{(step.Detail is { } detail ? $" ({detail})" : "")}"));
        await new ImagePull(ecs.Client, Graphs.Cluster, SystemClock.Instance).RunAsync(goal, progress, default);
        return said;
    }
}
