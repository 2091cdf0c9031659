using Pulumi.Automation;
using Quorum.Aws;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.Pipeline.Tests;

/// <summary>Slips that could cost a cluster, on six slots that hold documents.</summary>
public sealed class SlipTests : IAsyncDisposable
{
    private const int Documents = 20;
    private const string Index = "books", Allowed = "es-a2-data+es-b2-data+es-c2-data";
    private static readonly string[] Fewer = ["Deploy", "--slots-per-zone", "1"];
    private readonly Deployment _deployment = new(slotsPerZone: 2);

    public ValueTask DisposeAsync() => _deployment.DisposeAsync();

    [Fact]
    public async Task Slips_OneAfterTheOther_StopNoNodeAndTheWayOutLosesNoDocument()
    {
        await _deployment.DeployAsync();
        var client = await _deployment.ClientAsync();
        await FillSecondSlotsAsync(client);
        var (tasks, election) = (await _deployment.TasksAsync(), await ElectionAsync());

        await PlansAsync();
        await DryRunsAndRolesAsync();
        await MastersStayAsync();
        await RefusedAsync("books[0] on es-", _deployment.By(Fewer).WithInfraOptions($"allow={Allowed}"));
        var refused = await RefusedAsync("books[0] on es-", _deployment.By(Fewer));
        Assert.DoesNotContain("--allow", refused.WayOut, StringComparison.Ordinal);
        await _deployment.FollowAsync(refused, Fewer);
        Assert.Equal(tasks, await _deployment.TasksAsync());

        await _deployment.SendAsync(refused);
        await UntilOnlyOnAsync(client, '1');
        await _deployment.FollowAsync(await RefusedAsync("es-a2-data", _deployment.By(Fewer)), Fewer);

        Assert.Equal(3, (await _deployment.InstancesAsync("running")).Count);
        using var aws = new AwsClients(_deployment.Settings);
        var services = await new EcsClusterReader(aws.Ecs, _deployment.Settings.EcsClusterName).ServicesAsync(default);
        Assert.Equal(["es-a1", "es-b1", "es-c1"], services.Where(each => each.Status == "ACTIVE").Select(each => each.ServiceName).Order());
        Assert.Equal(Rollout.HealthStatus.Green, (await client.HealthAsync(default)).Status);
        await client.RefreshAsync(Index, default);
        Assert.Equal(Documents, await client.CountAsync(Index, default));
        Assert.Equal(election, await ElectionAsync());
    }

    private async Task PlansAsync()
    {
        var good = await File.ReadAllTextAsync(_deployment.ConfigFile);
        await _deployment.ConfigureAsync("80mb");
        var fewer = await PlanAsync(Fewer);
        var smaller = await PlanAsync(["--volume-size", "50", "--slots-per-zone", "3"]);
        await File.WriteAllTextAsync(_deployment.ConfigFile, good);

        Assert.Multiple(
            () => Assert.Contains($" {fewer.Infra.Split("\n  - ").Length - 1} to remove", fewer.Infra),
            () => Assert.Contains("takes about 10 s: 3 sets", fewer.Roll),
            () => Assert.DoesNotMatch("es-.2|blocked", fewer.Roll),
            () => Assert.Contains("books[0] on es-", fewer.Refusal?.Message),
            () => Assert.Contains("A volume cannot shrink", smaller.Refusal?.Message),
            () => Assert.Contains("new slots to start: es-a3, es-b3, es-c3", smaller.Roll));

        Task<DeploymentPlan> PlanAsync(string[] arguments) =>
            _deployment.OnClusterAsync((context, _) => new Plan(context).RunAsync(null, default), _deployment.By(arguments));
    }

    private async Task DryRunsAndRolesAsync()
    {
        await _deployment.RunAsync("Destroy", "--dry-run", "1", "--confirm", _deployment.Settings.ClusterName);
        var good = await File.ReadAllTextAsync(_deployment.ConfigFile);
        await _deployment.ConfigureAsync("80mb");
        var dry = await _deployment.Copy.RunWithAsync(new Dictionary<string, string?> { ["DRY_RUN"] = "1" }, ["Deploy"]);
        Assert.Contains("would build", dry.All, StringComparison.Ordinal);
        await File.WriteAllTextAsync(_deployment.ConfigFile, $"{good}\nnode.roles: [ data_hot, data_content ]\n");
        await RefusedAsync("node.roles", _deployment.Settings);
        await File.WriteAllTextAsync(_deployment.ConfigFile, good);
    }

    private async Task MastersStayAsync()
    {
        await RefusedAsync("0 of 3 votes", _deployment.Settings.WithInfraOptions("dedicatedMasters=true"));
        await RefusedAsync("1 of 3 votes", _deployment.Settings.WithInfraOptions("zoneLetters=a,d,e"));
        using var context = new StageContext(_deployment.Settings, SystemClock.Instance);
        var replaced = await Assert.ThrowsAsync<StageException>(
            () => new SlotGuard(context).RequireAsync([Replace("es-a1"), Replace("es-b1")], default));
        Assert.Contains("es-a1, es-b1 would no longer vote", replaced.Message, StringComparison.Ordinal);
        await new SlotGuard(context).RequireAsync([Replace("es-a1")], default);

        static PlannedStep Replace(string slot) => new($"urn::{slot}-data", "aws:ebs/volume:Volume", OperationType.Replace);
    }

    private async Task<StageException> RefusedAsync(string words, QuorumSettings settings)
    {
        var refused = await Assert.ThrowsAnyAsync<StageException>(() => _deployment.DeployAsync(settings));
        Assert.Contains(words, refused.Message, StringComparison.Ordinal);
        return refused;
    }

    /// <summary>A shard with both copies on slots that fewer slots would remove.</summary>
    private async Task FillSecondSlotsAsync(ElasticsearchClient client)
    {
        await ExcludeAsync("es-*1");
        await _deployment.CreateIndexAsync(Index);
        await UntilOnlyOnAsync(client, '2');
        // No node has two copies more than another, so none of them moves back.
        await ExcludeAsync(null);
        for (var id = 1; id <= Documents; id++) await client.CreateDocumentAsync(Index, $"{id}", """{ "title": "a book" }""", default);

        Task ExcludeAsync(string? names) =>
            client.PutSettingsAsync(new Dictionary<string, string?> { [SlotChange.Exclusion] = names }, default);
    }

    private static async Task UntilOnlyOnAsync(ElasticsearchClient client, char number)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (!(await client.ShardsAsync(limit.Token)).All(copy => copy.State == ShardState.Started && copy.NodeName!.EndsWith(number)))
            await Task.Delay(100, limit.Token);
    }

    /// <summary>Master and term. Each election begins a new term, so the same one means that there was a master throughout.</summary>
    private async Task<string> ElectionAsync()
    {
        using var http = await _deployment.HttpAsync();
        var state = await http.GetStringAsync("/_cluster/state?filter_path=master_node,metadata.cluster_coordination.term");
        Assert.Matches("master_node.*term", state);
        return state;
    }
}
