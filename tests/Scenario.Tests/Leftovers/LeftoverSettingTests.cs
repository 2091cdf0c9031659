using Quorum.Scenarios.EndToEnd;

namespace Quorum.Scenarios.Leftovers;

/// <summary>Runs commands on a cluster in which somebody has left a setting behind.</summary>
public sealed class LeftoverSettingTests : LeftoverScenario
{
    private const string IndexAllocation = "index.routing.allocation.", IndexEnable = IndexAllocation + "enable";
    private const string Upgrade = $"--elasticsearch-version {Lab.NextMajor} --allow-versions time-series-divergence-9.5";
    private static readonly TimeSpan Minutes = TimeSpan.FromMinutes(10);

    internal static readonly EndToEndTest[] EndToEndCases =
    [
        EndToEndTest.Of<LeftoverSettingTests>(
            "leftover-cluster", "three nodes start, and get an index", scenario => scenario.DeployWithBooksAsync()),
        EndToEndTest.Of<LeftoverSettingTests>(
            "leftover-none", "Status, Plan and Smoke name allocation.enable: none",
            scenario => scenario.DisablingSetting_IsNamedUntilItsRequestIsSent("persistent", Enable, "none")),
        EndToEndTest.Of<LeftoverSettingTests>(
            "leftover-index", "an index whose allocation is off halts the roll before its first stop",
            scenario => scenario.RefuseAndFollowAsync(Lab.Books, IndexEnable, "none")),
        EndToEndTest.Of<LeftoverSettingTests>(
            "leftover-replicas", "a roll does not wait for replicas that no node can take",
            scenario => scenario.RefuseAndFollowAsync(Lab.Books, "index.number_of_replicas", "4")),
        EndToEndTest.Of<LeftoverSettingTests>(
            "leftover-transient", "a transient allocation.enable halts an upgrade to 9 before its first stop",
            scenario => scenario.UpgradeUnderATransientValueAsync()),
    ];

    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Upgrade_UnderATransientAllocationSetting_HaltsBeforeTheFirstStopAndThenFinishes()
    {
        Lab.Set("ElasticsearchVersion", Lab.DefaultVersion);
        await DeployWithBooksAsync();

        await UpgradeUnderATransientValueAsync();
    }

    [Fact]
    public async Task Restart_UnderATransientValueThatChangesNothing_Finishes()
    {
        await SetAsync("transient", Enable, "all");

        await Lab.MustAsync(Restart);
        await Lab.MustAsync(Smoke);
    }

    [Theory]
    [InlineData("persistent", Enable, "none")]
    [InlineData("transient", Enable, "primaries")]
    [InlineData("persistent", "cluster.blocks.read_only_allow_delete", "true")]
    [InlineData("transient", Allocation + "node_concurrent_recoveries", "0")]
    [InlineData("persistent", Allocation + "awareness.attributes", "zone,rack")]
    [InlineData("transient", Allocation + "require.rack", "r1")]
    [InlineData("persistent", Allocation + "disk.threshold_enabled", "false")]
    [InlineData("persistent", "cluster.persistent_tasks.allocation.enable", "none")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task DisablingSetting_IsNamedUntilItsRequestIsSent(string scope, string name, string value)
    {
        await SetAsync(scope, name, value);

        var (status, plan, smoke) = (await Lab.RunAsync("Status"), await Lab.RunAsync("Plan"), await Lab.RunAsync(Smoke));
        Assert.All([status, plan, smoke], run => Assert.Contains($"{scope} {name} = {value}", run.Output));
        Assert.False(smoke.Succeeded, smoke.Output);

        await FollowAsync(status.Output);
        await Lab.MustAsync(Smoke);
        Assert.DoesNotContain(name, (await Lab.MustAsync("Status")).Output);
    }

    [Theory]
    [InlineData(Lab.Books, IndexEnable, "none")]
    [InlineData(Lab.Books, IndexEnable, "primaries")]
    [InlineData(Lab.Books, "index.number_of_replicas", "4")]
    [InlineData(Lab.Books, IndexAllocation + "total_shards_per_node", "1")]
    [InlineData(Lab.Books, IndexAllocation + "require._name", "es-a1")]
    [InlineData("transient", Allocation + "total_shards_per_node", "1")]
    [InlineData("transient", Allocation + "node_concurrent_recoveries", "0")]
    [InlineData("persistent", Allocation + "awareness.attributes", "zone,rack")]
    [InlineData("transient", "cluster.blocks.read_only", "true")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_UnderASettingThatKeepsCopiesAway_StopsNoNodeAndFinishesAfterTheAdvice(string scope, string name, string value)
    {
        await RefuseAndFollowAsync(scope, name, value);

        await Lab.MustAsync("Deploy --write-proof false");
    }

    [Theory]
    [InlineData(Lab.Books, IndexEnable, "none")]
    [InlineData(Lab.Books, "index.number_of_replicas", "4")]
    [InlineData("transient", Enable, "none")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Setting_ThatIsSetWhileANodeIsDown_HaltsTheRollWithinMinutes(string scope, string name, string value)
    {
        await Lab.RunAsync(Restart, interruptAt: "to be STOPPED");
        await SetAsync(scope, name, value);
        var setAt = Lab.Clock.Now;

        var halted = await Lab.RunAsync(Restart);
        Assert.False(halted.Succeeded, halted.Output);
        Assert.InRange(Lab.Clock.Now - setAt, TimeSpan.Zero, Minutes);

        await FollowAsync(halted.Output);
        await Lab.MustAsync(Restart);
    }

    [Theory]
    [InlineData("persistent", "cluster.routing.rebalance.enable", "none")]
    [InlineData("persistent", Allocation + "exclude._name", "es-old-*")]
    [InlineData(Lab.Books, "index.blocks.write", "true")]
    [InlineData(Lab.Books, "index.unassigned.node_left.delayed_timeout", "7d")]
    [InlineData(Lab.Books, IndexEnable, "all")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Setting_ThatKeepsNoCopyAway_HaltsNothing(string scope, string name, string value)
    {
        await SetAsync(scope, name, value);

        await Lab.MustAsync(Restart);
        await Lab.MustAsync(Smoke);
    }

    private async Task DeployWithBooksAsync()
    {
        await Lab.MustDeployAsync();
        await Lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
    }

    private async Task RefuseAndFollowAsync(string scope, string name, string value)
    {
        await SetAsync(scope, name, value);
        await Lab.UntilAsync(async () => (int)(await Lab.GetAsync("/_cluster/health"))["initializing_shards"]! == 0);
        Lab.ConfigureRecovery("70mb");

        var plan = await RefusedAsync("Plan");
        var deploy = await RefusedAsync("Deploy --write-proof false");

        Assert.All([plan, deploy], output => Assert.Contains(name, output));
        await FollowAsync(deploy);
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
    }

    private async Task UpgradeUnderATransientValueAsync()
    {
        await SetAsync("transient", Enable, "all");

        var plan = await RefusedAsync($"Plan {Upgrade}");
        var deploy = await RefusedAsync($"Deploy {Upgrade}");
        Assert.All([plan, deploy], output => Assert.Contains($"transient {Enable} = all", output));

        await FollowAsync(deploy);
        var upgraded = await Lab.MustDeployAsync(Upgrade.Split(' '));
        Assert.True(upgraded.Proof?.Proved, upgraded.Output);
        Assert.Null(await PersistentAsync(Enable));
    }
}
