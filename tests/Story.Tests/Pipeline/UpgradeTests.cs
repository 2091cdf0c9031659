using System.Text.Json.Nodes;
using Quorum.Commands.Deploy;
using Quorum.Commands.Local;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Settings;

namespace Quorum.Pipeline.Tests;

/// <summary>New versions, from end to end.</summary>
[Trait("Kind", "Scenario")]
public sealed class UpgradeTests
{
    /// <summary>
    /// What a newer version has opened is not given back: one slot is down, the cluster serves, and each way out that the page names is
    /// gone.
    /// </summary>
    [Fact]
    public async Task NewVersion_ThatCannotStart_HaltsAndEachWayOutIsGone()
    {
        var page = new Page("docs/runbooks/failed-upgrade.md");
        var deploy = page.Take("./build.sh Deploy --profile prod");
        await using var deployment = new Deployment(slotsPerZone: 1);
        var older = To(deployment, "8.16.4");
        await deployment.DeployAsync(older);
        var before = await deployment.TasksAsync();
        var kept = await deployment.FillAsync("kept");
        IReadOnlyList<string[]> printed = [];
        var good = await deployment.BreakAsync();

        var slot = await HaltAsync();
        Assert.Equal(Others(before), Others(await deployment.TasksAsync()));
        Assert.Contains(await (await deployment.ClientAsync()).ShardsAsync(default), IsPrimary);
        var logs = deployment.OnClusterAsync((_, cluster) => cluster.LogsAsync(slot, default));
        page.Take("./build.sh Logs --profile prod --logs-of es-a1");
        Assert.Contains(await logs, line => line.Text.Contains("no.such.setting", StringComparison.Ordinal));

        // Back, which Rollback refuses as long as the new version is the configured one.
        var refused = await Assert.ThrowsAnyAsync<StageException>(() => deployment.RollbackAsync());
        Assert.Contains("an older version cannot use its data path", refused.Message);
        Assert.Equal(page.Take("./build.sh Rollback --profile prod --allow-versions downgrade"), refused.Commands()[0]);
        await BackAsync("./build.sh Rollback --profile prod --allow-versions downgrade");

        slot = await HaltAsync();
        await RestoreElsewhereAsync();
        await WipeAsync();

        slot = await HaltAsync();
        await File.WriteAllTextAsync(deployment.ConfigFile, good);
        var (_, rolled) = await deployment.DeployAsync(deployment.By(deploy));
        Assert.Equal("completed", rolled.Report!.Outcome);
        Assert.Equal([slot], rolled.Report.Sets[0]);
        Assert.Equal(4, await deployment.StartedCopiesAsync("kept"));
        Assert.Empty(page.NotRun);

        IEnumerable<string> Others(IEnumerable<string> tasks) => tasks.Where(task => !task.Contains($":{slot} "));

        async Task<string> HaltAsync()
        {
            var ended = await Assert.ThrowsAsync<RollEndedException>(() => deployment.DeployAsync(deployment.By(deploy)));
            Assert.Equal("halted", ended.Report.Outcome);
            Assert.Contains("8.17.2", ended.Message);
            string[] ways = ["(1) forward", "(2) back, if", "(3) wipe and rebuild", "(4) restore the snapshot"];
            Assert.All(ways, way => Assert.Contains(way, ended.Report.WayOut));
            Assert.Equal(deploy, ended.Commands()[0]);
            printed = ended.Commands();
            return Assert.Single(ended.Report.Touched);
        }

        async Task WipeAsync()
        {
            var command = page.Take("./build.sh WipeSlot --profile prod --slot-to-wipe es-a1");
            Assert.Equal([.. command[..^1], slot], printed.Single(each => each[0] == "WipeSlot"));
            var running = await deployment.TasksAsync();
            var identity = Path.Combine(deployment.Copy.LocalFolder, "volumes", slot, "quorum", "node.json");
            var former = (string)JsonNode.Parse(File.ReadAllText(identity))!["NodeId"]!;

            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => deployment.WipeAsync(slot, Recovery.EndsAt(slot, "emptied")));
            var wiped = await deployment.WipeAsync(slot);

            Assert.Contains("joined with 8.16.4", wiped.Outcome.Summary);
            Assert.DoesNotContain(await (await deployment.ClientAsync()).NodesAsync(default), node => node.Id == former);
            Assert.Equal(Others(running), Others(await deployment.TasksAsync()));
            Assert.Equal((HealthStatus.Green, kept), ((await deployment.StatusAsync()).Health, await deployment.DigestAsync("kept")));
        }

        async Task RestoreElsewhereAsync()
        {
            var broken = await File.ReadAllTextAsync(deployment.ConfigFile);
            var second = older with { Profile = "restored", ClusterName = "quorum-restored", LocalPort = RepositoryCopy.FreePort() };
            page.Take("./build.sh Deploy --profile restored");
            var command = page.Take(
                "./build.sh RestoreData --profile restored --restore-from quorum-prod --restore-snapshot quorum-before-8.17.2");
            Assert.Equal(command.Select(word => word.Replace("prod", "test")), printed.Single(each => each[0] == "RestoreData"));
            try
            {
                await File.WriteAllTextAsync(deployment.ConfigFile, good);
                await deployment.DeployAsync(second);
                await deployment.RestoreAsync(printed.Single(each => each[0] == "RestoreData"), second);
                await deployment.SmokeAsync(second);
                Assert.Equal(kept, await deployment.DigestAsync("kept", second));
            }
            finally
            {
                await new LocalDownCommand(Forget: true).RunOnAsync(second);
                await File.WriteAllTextAsync(deployment.ConfigFile, broken);
            }
        }

        async Task BackAsync(string command)
        {
            var given = deployment.By(page.Take(command));
            await deployment.RollbackAsync(older with { AllowVersions = given.AllowVersions, SkipRules = given.SkipRules });
            await deployment.UntilAsync(status => Deployment.Slot(status, slot).InCluster);
        }
    }

    /// <summary>7.17 → 8.19 → 9.5, with an index that 7.17 made and nobody touched since.</summary>
    [Fact]
    public async Task NewMajor_WithAnIndexTooOldForIt_IsRefusedBeforeAnythingStopsAndRollsOnceTheIndexIsReadOnly()
    {
        await using var deployment = new Deployment(slotsPerZone: 1);
        await deployment.DeployAsync(To(deployment, "7.17.29"));
        await deployment.CreateIndexAsync("logs-2021");
        await deployment.DeployAsync(To(deployment, "8.19.26"));
        var before = await deployment.TasksAsync();
        var next = To(deployment, "9.5.7");

        // The preview asks what the deployment asks.
        var preview = await Assert.ThrowsAsync<StageException>(
            () => deployment.OnClusterAsync((context, _) => new RollServiceCommand().PreviewOnAsync(context), next));
        var plan = await deployment.OnClusterAsync(
            (context, _) => new DeploymentPlanner(context).MakeAsync(null, default), next);
        var refused = await Assert.ThrowsAsync<StageException>(() => deployment.DeployAsync(next));

        Assert.All(
            [preview.Message, plan.Roll, refused.Message], text => Assert.Contains("index logs-2021 was made by 7.x", text));
        Assert.Contains("PUT /<index>/_block/write", refused.WayOut);
        Assert.Equal(before, await deployment.TasksAsync());

        using (var person = await deployment.HttpAsync())
            (await person.PutAsync("/logs-2021/_block/write", null)).EnsureSuccessStatusCode();
        var (outcomes, rolled) = await deployment.DeployAsync(next);

        Assert.Equal("completed", rolled.Report!.Outcome);
        Assert.Contains(outcomes["RollService"].Facts, fact => fact.Value == "every index starts with 9.x");
        Assert.Equal(2, await deployment.StartedCopiesAsync("logs-2021"));
    }

    [Fact]
    public async Task Preview_VersionWithAKnownProblem_IsRefusedAsByDeployAlsoWhenTheEmbeddedAwsIsDown()
    {
        await using var deployment = new Deployment(slotsPerZone: 1);
        using var context = new StageContext(To(deployment, "9.5.4"), SystemClock.Instance);

        var refused = await Assert.ThrowsAsync<StageException>(() => new BuildImageCommand().PreviewOnAsync(context));

        Assert.Contains("time-series-divergence-9.5", refused.Message);
    }

    internal static QuorumSettings To(Deployment deployment, string version) => deployment.Settings with
    {
        ElasticsearchVersion = version,
        BaseImage = $"docker.elastic.co/elasticsearch/elasticsearch:{version}",
    };

    private static bool IsPrimary(ShardCopy copy) => copy is { Index: "kept", Primary: true, State: ShardState.Started };
}
