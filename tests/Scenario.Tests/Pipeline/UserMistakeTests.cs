using Pulumi.Automation;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Scenarios.EndToEnd;
using Quorum.Scenarios.Operations.Roll;

namespace Quorum.Scenarios.Pipeline;

/// <summary>Tests user mistakes that could destroy a cluster. The cluster has six slots and contains documents.</summary>
[FromNothing(slotsPerZone: 2)]
public sealed class UserMistakeTests : LabScenario
{
    private const int Documents = 20;
    private const string Index = "books", LeavingVolumes = "es-a2-data+es-b2-data+es-c2-data";
    private static readonly string[] ShrinkCommand = ["Deploy", "--slots-per-zone", "1"];
    private static readonly string[] ShrinkAndDeleteCommand = [.. ShrinkCommand, "--allow", LeavingVolumes];

    internal static readonly EndToEndTest UserMistakes = EndToEndTest.Of<UserMistakeTests>(
        "slips", "--dry-run 1, node.roles without master, fewer slots with --allow: no document lost, a master throughout",
        scenario => scenario.Mistakes_OneAfterTheOther_StopNoNodeAndTheAdviceLosesNoDocument());

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Mistakes_OneAfterTheOther_StopNoNodeAndTheAdviceLosesNoDocument()
    {
        await Lab.MustDeployAsync();
        var client = await Lab.ClientAsync();
        await FillSecondSlotsAsync(client);
        var (tasks, masterAndTerm) = (await Lab.TasksAsync(), await MasterAndTermAsync());

        // The expected plans contain durations and sizes that apply only to simulated nodes.
        if (!Lab.IsReal) await CheckPlansAsync();
        await CheckDryRunsAndRolesAsync();
        await CheckMasterLossIsRefusedAsync();
        await CheckTooFewSlotsAreRefusedAsync();
        await CheckRevertedDrainAsync(client);

        await client.DeleteIndexAsync("wide", default);
        await ExcludeAsync(client, "es-*1");
        await UntilShardsOnlyOnAsync(client, '2');
        var primary = (await client.ShardsAsync(default)).First(copy => copy.Index == Index);
        Assert.Matches(
            "cannot move to es-.1: [^;]*filters", await client.WhyStuckAsync(Index, 0, primary: true, primary.NodeName!, default));
        await ExpectRefusalAsync($"each shard of {Index} has 2 copies", ShrinkAndDeleteCommand);
        Assert.Equal(tasks, await Lab.TasksAsync());

        // Users drained slots with such an allocation exclusion before Deploy could drain them.
        await ExcludeAsync(client, "es-c2");
        var shrunk = await Lab.MustAsync(ShrinkCommand);
        Assert.Equal(LeavingVolumes.Split('+'), (await Lab.StatusAsync()).KeptVolumes);
        await Lab.MustAsync(PrintedAdvice.AllCommands(shrunk.Output).First(command => command.Contains(LeavingVolumes)));

        Assert.Equal(3, Directory.GetDirectories(Path.Combine(Lab.Settings.LocalFolder, "volumes")).Length);
        Assert.Equal(3, (await Lab.InstancesAsync("running")).Count);
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var services = await new EcsClusterReader(aws.Ecs, Lab.Settings.EcsClusterName).ServicesAsync(default);
        Assert.Equal(["es-a1", "es-b1", "es-c1"], services.Where(each => each.Status == "ACTIVE").Select(each => each.ServiceName).Order());
        Assert.Equal(Quorum.Rollout.Observing.HealthStatus.Green, (await client.HealthAsync(default)).Status);
        await client.RefreshAsync(Index, default);
        Assert.Equal(Documents, await client.CountAsync(Index, default));
        Assert.Equal(masterAndTerm, await MasterAndTermAsync());
        var next = await Lab.MustAsync("Deploy", "--dry-run", "--node-groups", """{"other":{"Roles":"master data","PerZone":1}}""");

        // Real nodes also have the two copies of the security index.
        Assert.Matches($@"(?s)drain es-a1, es-b1, es-c1: {(Lab.IsReal ? 4 : 2)} shard copies.*last\s+time", next.Output);
    }

    private async Task CheckPlansAsync()
    {
        var originalConfig = File.ReadAllText(Lab.ConfigPath);
        Lab.ConfigureRecovery("80mb");
        var fewer = await Lab.PlanAsync(Lab.Settings with { SlotsPerZone = 1 });
        var smallerVolumes = await Lab.PlanAsync(Lab.Settings with { VolumeSizeGiB = 50, SlotsPerZone = 3 });
        File.WriteAllText(Lab.ConfigPath, originalConfig);

        Assert.Multiple(
            () => Assert.DoesNotContain("\n  - ", fewer.Facts.ResourcesText),
            // The data volumes are kept, and the root volumes are deleted.
            () => Assert.Matches(
                "\n- 210 USD a month: 3 × m6i.large\n(?s).*- 7.20 USD a month: 90 GiB of gp3 volumes\n", fewer.Facts.ResourcesText),
            () => Assert.Contains("takes about 10 s: 3 restarts of data nodes", fewer.Facts.Roll),
            () => Assert.DoesNotMatch("(canary|restart) .*es-.2|blocked", fewer.Facts.Roll),
            () => Assert.Matches(
                @"1\. drain es-a2, es-b2, es-c2: \d shard copies, .*\n.*stop .*\n.*remove .*keep the volumes", fewer.Facts.Roll),
            () => Assert.Null(fewer.Refusal),
            () => Assert.Contains("A volume cannot shrink", smallerVolumes.Refusal?.Message),
            () => Assert.Contains("1. start es-a3, es-b3, es-c3", smallerVolumes.Facts.Roll));
    }

    private async Task CheckTooFewSlotsAreRefusedAsync()
    {
        await Lab.PutAsync("/wide", """{"settings":{"number_of_replicas":3}}""");
        const string phrase = "each shard of wide has 4 copies";
        var fewer = (Lab.Settings with { SlotsPerZone = 1 }).WithInfraOptions($"allow={LeavingVolumes}");
        Assert.Contains(phrase, (await Lab.PlanAsync(fewer)).Refusal?.Message);
        var refused = await ExpectRefusalAsync(phrase, ShrinkAndDeleteCommand);
        Assert.Empty((await Lab.StatusAsync()).Reshaping);
        await Lab.SendAsync(refused);
    }

    private async Task CheckRevertedDrainAsync(ElasticsearchClient client)
    {
        await Lab.InterruptRollAsync(ShrinkAndDeleteCommand, "drain es-a2");
        Assert.Empty((await client.ShutdownsAsync(default))!);
        Assert.EndsWith(
            "es-a2,es-a2.by-quorum,es-b2,es-b2.by-quorum,es-c2,es-c2.by-quorum",
            (await client.SettingsAsync(default)).Given(ElasticsearchClient.ExcludedNames));
        var outcomes = await Lab.MustDeployAsync();
        Assert.Equal("cleared the allocation or voting exclusions left by an interrupted deployment", outcomes["RollService"].Summary);
    }

    private async Task CheckDryRunsAndRolesAsync()
    {
        await Lab.MustAsync("Destroy", "--dry-run", "1", "--confirm", Lab.Settings.ClusterName);
        var originalConfig = File.ReadAllText(Lab.ConfigPath);
        Lab.ConfigureRecovery("80mb");
        var dryRun = await Lab.RunAsync(["Deploy"], new() { Variables = { ["DRY_RUN"] = "1" } });
        Assert.Contains("would build", dryRun.Output, StringComparison.Ordinal);
        File.WriteAllText(Lab.ConfigPath, $"{originalConfig}\nnode.roles: [ data_hot, data_content ]\n");
        await ExpectRefusalAsync("node.roles", ["Deploy"]);
        File.WriteAllText(Lab.ConfigPath, originalConfig);
    }

    private async Task CheckMasterLossIsRefusedAsync()
    {
        await ExpectRefusalAsync("1 of 3 votes", ["Deploy", "--infra-options", "zoneLetters=a,d,e"]);
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var replaced = await Assert.ThrowsAsync<StageException>(
            () => new SlotGuard(context).RequireAsync([VolumeReplacement("es-a1"), VolumeReplacement("es-b1")], default));
        Assert.Contains("es-a1, es-b1 would no longer vote", replaced.Message, StringComparison.Ordinal);
        await new SlotGuard(context).RequireAsync([VolumeReplacement("es-a1")], default);

        static PlannedStep VolumeReplacement(string slot) => new($"urn::{slot}-data", "aws:ebs/volume:Volume", OperationType.Replace);
    }

    private async Task<StageOutcome> ExpectRefusalAsync(string phrase, string[] command)
    {
        var refused = await Lab.FailureOfAsync(command);
        Assert.Contains(phrase, refused.Summary, StringComparison.Ordinal);
        return refused;
    }

    /// <summary>Creates a shard with both copies on slots that are removed when the cluster shrinks to one slot per zone.</summary>
    private async Task FillSecondSlotsAsync(ElasticsearchClient client)
    {
        await ExcludeAsync(client, "es-*1");
        await Lab.CreateIndexAsync(Index);
        await UntilShardsOnlyOnAsync(client, '2');
        // The nodes' shard counts differ by at most one, so Elasticsearch does not rebalance.
        await ExcludeAsync(client, null);
        for (var id = 1; id <= Documents; id++) await client.CreateDocumentAsync(Index, $"{id}", """{ "title": "a book" }""", default);
    }

    private static Task ExcludeAsync(ElasticsearchClient client, string? names) =>
        client.PutSettingsAsync(new Dictionary<string, string?> { [ElasticsearchClient.ExcludedNames] = names }, default);

    private async Task UntilShardsOnlyOnAsync(ElasticsearchClient client, char slotNumber)
    {
        while (!(await client.ShardsAsync(default)).All(copy => copy.State == ShardState.Started && copy.NodeName!.EndsWith(slotNumber)))
            await Lab.PauseAsync();
    }

    /// <summary>
    /// Returns the elected master and its term. Each election starts a new term, so an unchanged term proves that the cluster never lost
    /// its master.
    /// </summary>
    private async Task<string> MasterAndTermAsync()
    {
        using var http = await Lab.HttpAsync();
        var state = await http.GetStringAsync("/_cluster/state?filter_path=master_node,metadata.cluster_coordination.term");
        Assert.Matches("master_node.*term", state);
        return state;
    }
}
