using Quorum.Elasticsearch;
using Quorum.Settings;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real;

/// <summary>Things that people type or paste, and that must not cost a cluster.</summary>
internal static class SlipTests
{
    private const int Documents = 20;
    private const string Index = "books", Roles = "node.roles: [ data_hot, data_content ]";
    private static readonly TimeSpan MoveLimit = TimeSpan.FromMinutes(5), MovePoll = TimeSpan.FromMilliseconds(500);

    public static readonly IReadOnlyList<ContainerTest> All =
    [
        new("slips", "--dry-run 1, node.roles without master, fewer slots with --allow: no document lost, a master throughout", RunAsync),
    ];

    private static async Task<Sight> RunAsync(TestLab lab, CancellationToken cancellation)
    {
        await RollTests.DeployedAsync(lab, cancellation);
        var client = await lab.ClientAsync();
        await ExcludeAsync("es-*1");
        await client.CreateIndexAsync(Index, shards: 1, replicas: 1, cancellation);
        await UntilOnlyOnAsync(client, '2', cancellation);
        for (var id = 1; id <= Documents; id++) await client.CreateDocumentAsync(Index, $"{id}", "{}", cancellation);
        var (tasks, election) = (await lab.TasksAsync(), await ElectionAsync(lab, cancellation));

        await Programs.BuildAsync(lab, ["Destroy", "--dry-run", "1", "--confirm", lab.Settings.ClusterName], [], cancellation);
        const string change = "indices.recovery.max_bytes_per_sec: 80mb";
        lab.Configure(change);
        await Programs.BuildAsync(lab, ["Deploy"], [("DRY_RUN", "1")], cancellation);
        lab.Unconfigure(change);
        lab.Configure(Roles);
        RequireRefused(await lab.DeployAsync(cancellation), "node.roles");
        lab.Unconfigure(Roles);
        RequireRefused(await lab.DeployAsync(cancellation, change: Fewer), $"each shard of {Index} has 2 copies");
        Require(RollTests.Same(tasks, await lab.TasksAsync()), "a task was stopped");

        await ExcludeAsync(null);
        await RollTests.DeployedAsync(lab, cancellation, Fewer);
        await client.RefreshAsync(Index, cancellation);
        var (count, nodes) = (await client.CountAsync(Index, cancellation), await client.NodesAsync(cancellation));
        Require(count == Documents, $"{count} of {Documents} documents are left");
        Require(election == await ElectionAsync(lab, cancellation), "there was an election");
        return new($"no task was stopped; without the filter the slots were drained: {nodes.Count} nodes, {count} documents, no election");

        Task ExcludeAsync(string? names) =>
            client.PutSettingsAsync(new Dictionary<string, string?> { [ElasticsearchClient.ExcludedNames] = names }, cancellation);
    }

    private static QuorumSettings Fewer(QuorumSettings settings) =>
        settings.WithInfraOptions("allow=es-a2-data+es-b2-data+es-c2-data") with { SlotsPerZone = 1 };

    private static void RequireRefused(DeployRun run, string words) => Require(
        run.Ended?.Message.Contains(words, StringComparison.Ordinal) == true, $"no refusal names {words}: {run.Ended?.Message}");

    private static async Task UntilOnlyOnAsync(ElasticsearchClient client, char number, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(MoveLimit);
        while (!(await client.ShardsAsync(limit.Token)).All(copy => copy.State == ShardState.Started && copy.NodeName!.EndsWith(number)))
            await Task.Delay(MovePoll, limit.Token);
    }

    /// <summary>Master and term. Each election begins a new term, so the same one means that there was a master throughout.</summary>
    private static async Task<string> ElectionAsync(TestLab lab, CancellationToken cancellation)
    {
        using var http = await lab.HttpAsync();
        var state = await http.GetStringAsync("/_cluster/state?filter_path=master_node,metadata.cluster_coordination.term", cancellation);
        Require(state.Contains("term", StringComparison.Ordinal), $"the cluster's state has no term: {state}");
        return state;
    }
}
