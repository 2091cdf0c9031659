using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Rollout;
using Quorum.Scenarios.Base.Stack;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Base.Cluster;

public sealed class InterruptedReplacementTests : LabScenario
{
    [Fact]
    public async Task SpotInstance_OfAnInterruptedRoll_IsTerminatedOnlyOnceItsSlotIsStoppedAndItsGroupSwitched()
    {
        await SpotTests.MoveToSpotAsync(Lab);
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var cluster = await context.FindClusterAsync(Lab.Cancellation);
        var (site, slots) = (cluster.Site, await cluster.Spot.FindAsync(Lab.Cancellation));
        var instances = slots.ConvertAll(slot => slot.SpotInstances.Single());
        await Lab.StopAsync("es-a1");

        // Quorum ignores an Auto Scaling group whose slot is not part of the roll's goal.
        Assert.Single(await new SpotSlots(context.Aws, new(Lab.ClusterName, site.PresentGoal.Slots.Take(1))).FindAsync(Lab.Cancellation));

        // Slot es-a1 is stopped but not yet switched to On-Demand. Slot es-b1 is switched but still running.
        await SwitchToOnDemandAsync(1);
        Assert.Equal(0, await CountTerminationsAsync(RollEnd.Running));

        // The task of es-b1 has not finished stopping.
        await site.Ecs.StopAsync(1, Lab.Cancellation);
        Assert.Equal(0, await CountTerminationsAsync(RollEnd.Running));

        await SwitchToOnDemandAsync(0);
        Assert.Equal(0, await CountTerminationsAsync(RollEnd.Completed));
        Assert.Equal(0, await CountTerminationsAsync(RollEnd.Running, replaced: [null, null, instances[2]]));

        // Somebody has started es-a1, and ECS has not placed its task yet.
        await context.Aws.Ecs.UpdateServiceAsync(new() { Cluster = Lab.ClusterName, Service = "es-a1", DesiredCount = 1 });
        Assert.Equal(0, await CountTerminationsAsync(RollEnd.Running));

        await site.Ecs.StopAsync(0, Lab.Cancellation);
        Assert.NotEqual(0, await CountTerminationsAsync(RollEnd.Running));

        var ready = (await site.Ecs.ReadAsync(site.PresentGoal, Lab.Cancellation)).Slots[0].ReadyInstance;
        Assert.NotNull(ready);
        Assert.NotEqual(instances[0], ready);

        async Task SwitchToOnDemandAsync(int slot)
        {
            using var http = context.Aws.SigningClient("autoscaling");
            await new SlotGroups(http).SwitchToOnDemandAsync(slots[slot].Group, Lab.Cancellation);
        }

        async Task<int> CountTerminationsAsync(RollEnd end, IEnumerable<string?>? replaced = null)
        {
            var record = new RollRecord { RollId = "roll-1", Fingerprint = "goal", End = end, Replaced = [.. replaced ?? instances] };
            await site.Store.WriteRecordAsync(site.PresentGoal, record, Lab.Cancellation);
            var runner = new Runner();
            await runner.RunAsync(() => cluster.InterruptedReplacement.FinishAsync(Lab.Cancellation));
            return runner.Writes.Count(write => write.Name == "TerminateInstances");
        }
    }
}
