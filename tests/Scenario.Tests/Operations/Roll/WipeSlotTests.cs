using Quorum.Scenarios.Outages;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>A node's id is stored on its volume, so these tests tell by the id whether a volume was emptied.</summary>
public sealed class WipeSlotTests : LabScenario
{
    private const string Slot = "es-a1", Wipe = $"WipeSlot --slot-to-wipe {Slot}";

    internal override Shape Shape => Shape.WithBooks;

    [Fact]
    public async Task Wipe_OfAFrozenNode_StopsItAndEmptiesOnlyItsVolume()
    {
        var (frozen, other) = (Lab.NodeIdOf(Slot), Lab.NodeIdOf("es-b1"));
        await Lab.InjectFaultAsync(Slot, "pause");
        await Lab.UntilAsync(status => !Lab.Slot(status, Slot).InCluster);

        var wiped = await Lab.OutcomeOfAsync(Wipe);

        Assert.StartsWith("es-a1 was emptied and has joined", wiped.Summary);
        Assert.NotEqual(frozen, Lab.NodeIdOf(Slot));
        Assert.Equal(other, Lab.NodeIdOf("es-b1"));
        Assert.Equal(Lab.BookCount, (int)(await Lab.GetAsync($"/{Lab.Books}/_count"))["count"]!);
        Assert.Contains("volume es-a1-data (emptied)", (await Lab.MustAsync("History")).Output);
    }

    [Fact]
    public async Task Wipe_OfAWorkingMember_StopsNoNode()
    {
        var tasks = await Lab.TasksAsync();

        Assert.Contains("it is a working member", (await Lab.FailureOfAsync(Wipe)).Summary);
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Theory]
    [InlineData("")]
    [InlineData(" --dry-run")]
    [InlineData(" --new-volume --dry-run")]
    public async Task Wipe_OfAShardsOnlyCopy_IsRefused(string options)
    {
        var node = Lab.NodeIdOf(Slot);
        await Lab.SendAsync("PUT", "/notes", """{"settings":{"number_of_replicas":0,"routing.allocation.require._name":"es-a1"}}""");
        await StopSlotAsync();

        Assert.Matches("it may hold the only copy of .*notes", (await Lab.FailureOfAsync(Wipe + options)).Summary);
        Assert.Equal(node, Lab.NodeIdOf(Slot));
    }

    [Fact]
    public async Task Wipe_WhenAnotherNodeFailsAfterTheFirstCheck_KeepsTheData()
    {
        var node = Lab.NodeIdOf(Slot);
        await StopSlotAsync();
        Task? failing = null;
        var hooks = new RunHooks { OnOutput = text => failing ??= text.Contains("stopping") ? Lab.InjectFaultAsync("es-b1", "cut") : null };

        var refused = await Lab.FailureOfAsync(Wipe.Split(' '), hooks);

        await Assert.IsAssignableFrom<Task>(failing);
        Assert.StartsWith("es-a1 was not wiped", refused.Summary);
        Assert.Equal(node, Lab.NodeIdOf(Slot));
    }

    [Fact]
    public async Task Wipe_WhoseTaskFails_SaysSoAndLeavesTheSlotStopped()
    {
        await StopSlotAsync();
        new AffectedSlot(Lab, Slot).Apply(slot => slot.Faults.ImpairedResources.Add(slot.Volume.Id));

        Assert.StartsWith("The volume of es-a1 could not be emptied", (await Lab.FailureOfAsync(Wipe)).Summary);
        Assert.DoesNotContain(Slot, (await Lab.TasksBySlotAsync()).Keys);
    }

    [Theory]
    [InlineData("stopping", "so this run did not wipe it")]
    [InlineData("emptied", "was emptied and has joined")]
    public async Task Wipe_ResumedAfterTheNodeHasJoined_LeavesItAlone(string interruptAt, string summary)
    {
        await StopSlotAsync();
        Assert.False((await Lab.RunAsync(Wipe, interruptAt)).Succeeded);
        await Lab.StartSlotsAsync(Slot);
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        var node = Lab.NodeIdOf(Slot);

        Assert.Contains(summary, (await Lab.OutcomeOfAsync(Wipe)).Summary);
        Assert.Equal(node, Lab.NodeIdOf(Slot));
    }

    /// <summary>The roll has saved the stopped node's id, and would take a node with another id for a lost volume.</summary>
    [Theory]
    [InlineData("")]
    [InlineData(" --new-volume")]
    public async Task Wipe_OfASlotThatAnInterruptedRollStopped_LetsTheRollFinish(string options)
    {
        Lab.ConfigureRecovery("70mb");
        await new Runner { DiesAfterWrite = $"UpdateService {Slot}" }.RunAsync(() => Lab.RunAsync("Deploy"));
        await Lab.Clock.Delay(TimeSpan.FromMinutes(2), Lab.Cancellation);
        await StopSlotAsync();

        await Lab.MustAsync(Wipe + options);
        await Lab.MustAsync("Deploy");

        Assert.True(Lab.IsGreenAndComplete(await Lab.StatusAsync()));
    }

    [Fact]
    public async Task NewVolume_OnceCreated_StaysInTheStackAndInTheHistory()
    {
        await StopSlotAsync();

        await Lab.MustAsync($"{Wipe} --new-volume");
        await Lab.MustAsync("ProvisionInfra");

        Assert.Matches("ProvisionInfra +Unchanged", (await Lab.MustAsync("ProvisionInfra")).Output);
        Assert.Contains("(removed from es-a1)", (await Lab.MustAsync("History")).Output);
    }

    [Fact]
    public async Task Wipe_WithPartOfASlotsName_ListsTheSlots()
    {
        Assert.Contains("expected one of es-a1, es-b1, es-c1", (await Lab.FailureOfAsync("WipeSlot --slot-to-wipe es-a")).Summary);
    }

    /// <summary>Also waits for the other nodes, which may have to elect a new master.</summary>
    private async Task StopSlotAsync()
    {
        await Lab.StopAsync(Slot);
        await Lab.UntilAsync(status => Lab.Slots(status).All(slot => slot.InCluster == (slot.Name != Slot)));
    }
}
