namespace Quorum.Scenarios.Leftovers;

/// <summary>Tests the settings that disable a cluster when they come from a file.</summary>
public sealed class FileSettingTests : LeftoverScenario
{
    [Theory]
    [InlineData(Enable, "primaries")]
    [InlineData("cluster.blocks.read_only", "true")]
    [InlineData(Allocation + "node_concurrent_recoveries", "0")]
    [InlineData(Allocation + "require.rack", "r1")]
    [InlineData("cluster.max_shards_per_node", "1")]
    public async Task DisablingSetting_InEitherFile_IsRefused(string name, string value)
    {
        Lab.SetNodeSetting($"{name}: {value}");
        Assert.Matches($"elasticsearch.yml line \\d+: {name}", await RefusedAsync("Deploy"));

        Lab.RemoveNodeSetting(name);
        Lab.Copy.Write("cluster/settings.json", $$"""{"{{name}}":"{{value}}"}""");
        Assert.Matches($"settings.json.*{name}", await RefusedAsync("Deploy"));
    }

    [Fact]
    public async Task Heap_AboveThreeQuartersOfTheTask_IsRefused()
    {
        Lab.Copy.Write("images/elasticsearch/config/jvm.options.d/heap.options", "-Xms7000m\n-Xmx7000m\n");

        Assert.Contains("-Xmx7000m does not fit the 7168 MiB", await RefusedAsync("Deploy"));
    }

    [Theory]
    [InlineData("Deploy")]
    [InlineData("Rollback")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Roll_ThatRemovesTheSettingFromTheNodes_OverridesItUntilTheEnd(string command)
    {
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy --write-proof false");
        await GiveTheNodesAsync("primaries");
        if (command == "Deploy") Lab.ConfigureRecovery("80mb");
        Assert.Contains($"{Enable} = primaries in elasticsearch.yml", (await Lab.RunAsync("Status")).Output);
        if (command == "Deploy") Assert.Contains("overrides", (await Lab.MustAsync("Plan")).Output);

        await Lab.RunAsync(command, interruptAt: "rejoined and recovered");
        Assert.Equal("all", await PersistentAsync(Enable));
        var finished = await Lab.MustAsync(command);

        Assert.DoesNotContain("WITHOUT A WRITE PROOF", finished.Output);
        Assert.DoesNotContain(Enable, await Lab.SendAsync("GET", "/_cluster/settings?flat_settings=true"));
    }

    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Upgrade_ThatRestrictsAllocationAndHalts_ResetsTheSettingToTheOverride()
    {
        Lab.Set("ElasticsearchVersion", Lab.DefaultVersion);
        await Lab.MustAsync("Deploy");
        await Lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        await GiveTheNodesAsync("none");
        const string upgrade = $"Deploy --elasticsearch-version {Lab.NextMajor} --allow-versions time-series-divergence-9.5";

        // With mixed major versions, the second restart sets "primaries". A transient value then halts the roll.
        var isRestricted = false;
        var hooks = new RunHooks { OnOutput = text => isRestricted |= text.Contains("allocation.enable: primaries") };
        var upgrading = Lab.RunAsync(upgrade.Split(' '), hooks);
        await Lab.UntilAsync(() => Task.FromResult(isRestricted || upgrading.IsCompleted));
        await SetAsync("transient", Enable, "all");
        var halted = await upgrading;
        Assert.Equal((false, "all"), (halted.Succeeded, await PersistentAsync(Enable)));

        await FollowAsync(halted.Output);
        await Lab.MustAsync(upgrade);
        Assert.Null(await PersistentAsync(Enable));
    }

    /// <summary>
    /// Only an earlier release deploys such a file. A node treats the variable as it treats the line, and the persistent value keeps the
    /// cluster green while the nodes get it.
    /// </summary>
    private async Task GiveTheNodesAsync(string value)
    {
        await SetAsync("persistent", Enable, "all");
        foreach (var slot in Slots) await EditServiceAsync(slot, node => node.Environment.Add(new() { Name = Enable, Value = value }));
        await SetAsync("persistent", Enable, null);
    }
}
