using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout;

namespace Quorum.Rehearsal.Tests;

/// <summary>The driver replaces instances. That each is replaced once, whoever kills the runner, is in <see cref="KillTests"/>.</summary>
public sealed class RefreshDriverTests
{
    private const int A2 = 1;

    private static ModelRoll Behind(int perZone) => new(ModelRoll.Cluster(perZone, ChangeKind.NewInstances));

    private static void AssertRefreshed(ModelRoll roll)
    {
        for (var slot = 0; slot < roll.World.Scenario.Slots.Length; slot++)
        {
            Assert.False(roll.World.Machines.IsBehind(slot));
            Assert.Equal(SimWorld.OldRevision, roll.World.Service(slot)!.Primary.Definition.Revision);
        }
        roll.AssertClean();
    }

    [Fact]
    public void Refresh_AllBehind_ReplacesEachOnceInTheOrderOfARoll()
    {
        var roll = Behind(2);
        var elected = roll.World.SlotOf(roll.ElectedMaster);
        var delays = new HashSet<TimeSpan?>();
        var result = roll.Run(roll.World.InstancesGoal(), afterEach: () =>
            delays.UnionWith(roll.World.Search.Cluster!.Shutdowns.Values.Select(record => record.AllocationDelay)));
        Assert.Equal(RollEnd.Completed, result.End);
        var zones = Enumerable.Range(1, 3).Select(after => (elected / 2 + after) % 3).SelectMany(zone => new[] { 2 * zone, 2 * zone + 1 });
        var expected = zones.Where(slot => slot != 1).Prepend(1).ToList();
        // Within a zone, whichever slot is down first.
        var ended = roll.Ended.Select(id => expected.Single(slot => id == $"i-{slot}-0")).ToList();
        Assert.Equal(1, ended[0]);
        Assert.Equal(expected.Select(slot => slot / 2), ended.Select(slot => slot / 2));
        Assert.Equal(expected.Order(), ended.Order());
        // The node is away for as long as in a roll, and for an instance's start.
        Assert.Equal([ModelRoll.Quick.AllocationDelay + ModelRoll.Quick.InstanceBudget], delays);
        roll.AssertEachStoppedOnce();
        AssertRefreshed(roll);

        Assert.True(roll.Run(roll.World.InstancesGoal()).ChangedNothing);
        Assert.Equal(6, roll.Ended.Count());
    }

    [Fact]
    public void Refresh_TheGroupStartsTheFormerVersion_HaltsAfterOneAndWithAWholeCluster()
    {
        var roll = Behind(2);
        var goal = roll.World.InstancesGoal();
        roll.World.Machines.GroupVersion = SimMachines.OldVersion;
        var halted = roll.Run(goal);
        Assert.Equal((RollEnd.Halted, "instance-came-behind"), (halted.End, halted.Decision.Why!.Name));
        Assert.Contains("ProvisionInfra", halted.WayOut, StringComparison.Ordinal);
        Assert.Equal(goal.All, roll.Joined);
        Assert.Single(roll.Ended);

        roll.World.Machines.GroupVersion = SimMachines.NewVersion;
        Assert.Equal(RollEnd.Completed, roll.Run(goal).End);
        AssertRefreshed(roll);
    }

    /// <summary>
    /// What the halt says: the former AMI as another version. The slot that is down on the bad instance comes first, and that instance
    /// goes.
    /// </summary>
    [Fact]
    public void Refresh_ToTheFormerAmiAfterABadOne_TakesTheSlotThatIsDownFirst()
    {
        var roll = Behind(2);
        var machines = roll.World.Machines;
        var halted = roll.Run(roll.World.InstancesGoal(), afterEach: KeepNewInstanceUnregistered);
        Assert.Equal("instance-late", halted.Decision.Why!.Name);

        (machines.TemplateVersion, machines.GroupVersion) = (3, 3);
        var result = roll.Run(roll.World.InstancesGoal());
        Assert.True(result.End == RollEnd.Completed, result.Reason);
        Assert.Equal(
            ["i-1-0", roll.Ended.First(id => id.StartsWith("i-1-", StringComparison.Ordinal) && id != "i-1-0")],
            roll.Ended.Take(2));
        AssertRefreshed(roll);

        void KeepNewInstanceUnregistered()
        {
            if (roll.World.Instances[A2] is { AgentConnected: true } instance && instance.Spec.Ec2InstanceId != "i-1-0")
            {
                roll.World.Ecs.SetAgentConnected(instance, false);
            }
        }
    }
}
