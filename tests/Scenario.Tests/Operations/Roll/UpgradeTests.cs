using Quorum.Base.Clients.Elasticsearch;
using Quorum.Rollout.Observing;
using Quorum.Scenarios.Operations.Restore;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>Tests Elasticsearch version upgrades from start to finish.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class UpgradeTests : LabScenario
{
    /// <summary>
    /// A failed upgrade is not rolled back automatically, because the newer version may have opened the data. One slot stays down while the
    /// cluster serves requests. The test follows each recovery option in the runbook.
    /// </summary>
    [Fact]
    [FromNothing]
    public async Task NewVersion_ThatCannotStart_HaltsAndEachRecoveryOptionWorks()
    {
        var page = new Page("docs/runbooks/failed-upgrade.md");
        var deploy = page.Take("./build.sh Deploy --profile prod");
        string[] older = ["--elasticsearch-version", "8.16.4"];
        await Lab.MustAsync([.. deploy, .. older]);
        var before = await Lab.TasksAsync();
        var originalDigest = await Lab.FillAsync("kept");
        IReadOnlyList<string[]> advisedCommands = [];
        var goodConfig = Lab.BreakConfiguration();

        var slot = await HaltAsync();
        Assert.Equal(TasksOfOtherSlots(before), TasksOfOtherSlots(await Lab.TasksAsync()));
        Assert.Contains(await (await Lab.ClientAsync()).ShardsAsync(default), IsPrimary);
        var logs = Lab.OnClusterAsync((_, cluster) => cluster.LogsAsync(slot, default));
        page.Take("./build.sh Logs --profile prod --logs-of es-a1");
        Assert.Contains(await logs, line => line.Text.Contains("no.such.setting", StringComparison.Ordinal));

        // Try to roll back. Rollback refuses as long as the new version is configured.
        var refused = await Lab.FailureOfAsync("Rollback");
        Assert.Contains("an older version cannot use its data path", refused.Summary);
        Assert.Equal(page.Take("./build.sh Rollback --profile prod --allow-versions downgrade"), refused.Commands()[0]);
        await RollBackAsync("./build.sh Rollback --profile prod --allow-versions downgrade");

        // A rollback stays in effect until the configuration changes, so the test deploys a different broken configuration.
        Lab.SetNodeSetting("no.such.setting: false");
        slot = await HaltAsync();
        await RestoreElsewhereAsync();
        await WipeAsync();

        slot = await HaltAsync();
        File.WriteAllText(Lab.ConfigPath, goodConfig);
        await Lab.MustAsync(deploy);
        var rolled = Lab.LastRoll;
        Assert.Equal("completed", rolled.Report!.Outcome);
        Assert.Equal([slot], rolled.Report.Sets[0]);
        Assert.Equal(4, await Lab.StartedCopiesAsync("kept"));
        Assert.Empty(page.NotRun);

        IEnumerable<string> TasksOfOtherSlots(IEnumerable<string> tasks) => tasks.Where(task => !task.Contains($":{slot} "));

        async Task<string> HaltAsync()
        {
            var ended = await Lab.FailureOfAsync(deploy);
            var roll = Lab.LastRoll.Report!;
            Assert.Equal("halted", roll.Outcome);
            Assert.Contains("8.17.2", ended.Summary);
            string[] remedies =
                ["(1) either fix forward", "(2) or try to roll back", "(3) or wipe and rebuild", "(4) or restore the snapshot"];
            Assert.All(remedies, remedy => Assert.Contains(remedy, roll.WayOut));
            Assert.Equal(deploy, ended.Commands()[0]);
            advisedCommands = ended.Commands();
            return Assert.Single(roll.Touched);
        }

        async Task WipeAsync()
        {
            var command = page.Take("./build.sh WipeSlot --profile prod --slot-to-wipe es-a1");
            Assert.Equal([.. command[..^1], slot], advisedCommands.Single(each => each[0] == "WipeSlot"));
            var running = await Lab.TasksAsync();
            var oldNodeId = Lab.NodeIdOf(slot);

            await Lab.InterruptAtAsync([.. command[..^1], slot], slot, "emptied");
            var wiped = await Lab.WipeAsync(slot);

            Assert.Contains("joined with Elasticsearch 8.16.4", wiped.Summary);
            Assert.DoesNotContain(await (await Lab.ClientAsync()).NodesAsync(default), node => node.Id == oldNodeId);
            Assert.Equal(TasksOfOtherSlots(running), TasksOfOtherSlots(await Lab.TasksAsync()));
            Assert.Equal((HealthStatus.Green, originalDigest), ((await Lab.StatusAsync()).Health, await Lab.DigestAsync("kept")));
        }

        async Task RestoreElsewhereAsync()
        {
            var brokenConfig = File.ReadAllText(Lab.ConfigPath);
            const string profile = ".nuke/parameters.restored.json";
            Lab.Copy.Write(profile, """{ "ClusterName": "quorum-restored", "ElasticsearchVersion": "8.16.4" }""");
            Lab.Set("LocalPort", $"{RepositoryCopy.FreePort()}", profile);
            var command = page.Take(
                "./build.sh RestoreData --profile restored --restore-from quorum-prod --restore-snapshot quorum-before-8.17.2");
            Assert.Equal(command.Select(word => word.Replace("prod", "test")), advisedCommands.Single(each => each[0] == "RestoreData"));
            try
            {
                File.WriteAllText(Lab.ConfigPath, goodConfig);
                await Lab.MustAsync(page.Take("./build.sh Deploy --profile restored"));
                await Lab.MustAsync(advisedCommands.Single(each => each[0] == "RestoreData"));
                await Lab.MustAsync("Smoke --profile restored");
                Assert.Equal(originalDigest, await Lab.DigestAsync("kept"));
            }
            finally
            {
                await Lab.MustAsync("LocalDown --forget --profile restored");
                // The lab keeps the profile that was named last.
                await Lab.MustAsync($"LocalUp --profile {Lab.DefaultProfile}");
                File.WriteAllText(Lab.ConfigPath, brokenConfig);
            }
        }

        async Task RollBackAsync(string command)
        {
            await Lab.MustAsync([.. page.Take(command), .. older]);
            await Lab.UntilAsync(status => Lab.Slot(status, slot).InCluster);
        }
    }

    /// <summary>Upgrades 7.17 → 8.19 → 9.5 with an index that was created by 7.17 and never changed since.</summary>
    [Fact]
    [FromNothing]
    public async Task NewMajor_WithAnIndexTooOldForIt_IsRefusedBeforeAnythingStopsAndRollsOnceTheIndexIsReadOnly()
    {
        await Lab.MustAsync("Deploy --elasticsearch-version 7.17.29");
        await Lab.CreateIndexAsync("logs-2021");
        await Lab.MustAsync("Deploy --elasticsearch-version 8.19.26");
        var before = await Lab.TasksAsync();
        Lab.Set("ElasticsearchVersion", "9.5.7");

        // The preview runs the same checks as the deployment.
        var preview = await Lab.FailureOfAsync("Deploy --dry-run");
        var plan = await Lab.PlanAsync();
        var refused = await Lab.FailureOfAsync("Deploy");

        Assert.All(
            [preview.Summary, plan.Facts.Roll, refused.Summary],
            text => Assert.Contains("index logs-2021 was created by Elasticsearch 7.x", text));
        Assert.Contains(refused.Next, line => line.Contains("PUT /<index>/_block/write"));
        Assert.Equal(before, await Lab.TasksAsync());

        using (var http = await Lab.HttpAsync())
            (await http.PutAsync("/logs-2021/_block/write", null)).EnsureSuccessStatusCode();
        var upgraded = await Lab.MustDeployAsync();

        Assert.Equal("completed", upgraded.Roll!.Outcome);
        Assert.Contains(upgraded["RollService"].Facts, fact => fact.Value == "every index is compatible with 9.x");
        Assert.Equal(2, await Lab.StartedCopiesAsync("logs-2021"));
    }

    [Fact]
    [FromNothing]
    public async Task Preview_VersionWithAKnownProblem_IsRefusedAsByDeployAlsoWhenTheEmbeddedAwsIsDown()
    {
        var refused = await Lab.FailureOfAsync("BuildImage --dry-run --elasticsearch-version 9.5.4");

        Assert.Contains("time-series-divergence-9.5", refused.Summary);
    }

    private static bool IsPrimary(ShardCopy copy) => copy is { Index: "kept", Primary: true, State: ShardState.Started };
}
