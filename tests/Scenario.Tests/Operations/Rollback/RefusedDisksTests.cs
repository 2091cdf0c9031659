namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>A cluster that refuses to report its disks halts a roll, but does not prevent a rollback.</summary>
[Trait(Tier.Name, Tier.EveryCommit)]
public sealed class RefusedDisksTests : LabScenario
{
    [Fact]
    public async Task Rollback_WhileTheDisksAreRefused_StopsNoNodeUntilTheRuleIsSkipped()
    {
        const string withoutTheRule = "Rollback --skip-rules disk-low-watermark";
        var goodDigest = Lab.Slot(await Lab.StatusAsync(), "es-a1").Digest;
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");
        var tasks = await Lab.TasksAsync();
        Lab.Conditions.DeniedPath = "/_nodes/stats/fs,jvm";

        var halted = await Lab.RunAsync("Rollback");

        Assert.Contains("the disks cannot be read: GET /_nodes/stats/fs,jvm", halted.Output);
        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.Contains($"./build.sh {withoutTheRule}", halted.Output);

        // The smoke test after the rollback still fails, because it needs the disks too.
        Assert.Contains("the nodes were rolled back", (await Lab.RunAsync(withoutTheRule)).Output);
        Assert.All(Lab.Slots(await Lab.StatusAsync()), slot => Assert.Equal(goodDigest, slot.Digest));
    }
}
