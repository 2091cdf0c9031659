using Build.Tests.Documents;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Settings;

namespace Quorum.Pipeline.Tests;

/// <summary>New versions, from end to end.</summary>
public sealed class UpgradeTests
{
    /// <summary>
    /// What a newer version has opened is not given back: one slot is down, the cluster serves, and each way out that the page names is
    /// gone.
    /// </summary>
    [Fact]
    public async Task NewVersion_ThatCannotStart_HaltsAndEachWayOutIsGone()
    {
        var page = new Page("docs/runbooks/class-b-failure.md");
        var deploy = page.Take("./build.sh Deploy --profile prod");
        await using var deployment = new Deployment(slotsPerZone: 1);
        var older = To(deployment, "8.16.4");
        await deployment.DeployAsync(older);
        var before = await deployment.TasksAsync();
        await deployment.CreateIndexAsync("kept", shards: 2);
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

        // The volume's folder is its mount point: what a person deletes there, the test deletes here.
        slot = await HaltAsync();
        foreach (var entry in Directory.GetDirectories(Path.Combine(deployment.Copy.LocalFolder, "volumes", slot)))
            Directory.Delete(entry, recursive: true);
        await BackAsync("./build.sh Rollback --profile prod --allow-versions downgrade --skip-rules same-node");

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
            return Assert.Single(ended.Report.Touched);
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
            () => deployment.OnClusterAsync((context, _) => RollService.PreviewAsync(context, new BuildImage(context), default), next));
        var plan = await deployment.OnClusterAsync(
            (context, _) => new Plan(context).RunAsync(null, default), next);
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

        var refused = await Assert.ThrowsAsync<StageException>(() => new BuildImage(context).PreviewAsync(default));

        Assert.Contains("time-series-divergence-9.5", refused.Message);
    }

    internal static QuorumSettings To(Deployment deployment, string version) => deployment.Settings with
    {
        ElasticsearchVersion = version,
        BaseImage = $"docker.elastic.co/elasticsearch/elasticsearch:{version}",
    };

    private static bool IsPrimary(ShardCopy copy) => copy is { Index: "kept", Primary: true, State: ShardState.Started };
}
