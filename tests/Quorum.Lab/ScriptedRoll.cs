using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Slots;
using Quorum.Operations.Roll.Proof;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Testing;

/// <summary>
/// Restarts one node after the other, as a team's own script would. For a fair comparison with a roll, it uses the same SDK, the same
/// polling interval and the same test writes.
/// </summary>
internal sealed class ScriptedRoll(Lab lab, ElasticsearchClient client, AwsClients aws)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);

    private readonly TimeSpan _pollInterval = RollPolicies.For(lab.Settings).Poll.Longest;

    /// <summary>https://www.elastic.co/guide/en/elasticsearch/reference/8.17/restart-cluster.html#restart-cluster-rolling</summary>
    public static Task<RollMeasurement> RunWaitingForGreenAsync(Lab lab) => RunAsync(lab, waitsForShards: true);

    /// <summary>The next one as soon as the last one is in the cluster again, whatever its shards do.</summary>
    public static Task<RollMeasurement> RunWithoutWaitingAsync(Lab lab) => RunAsync(lab, waitsForShards: false);

    private static async Task<RollMeasurement> RunAsync(Lab lab, bool waitsForShards)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var client = await lab.ClientAsync();
        var script = new ScriptedRoll(lab, client, aws);
        var before = await lab.TasksBySlotAsync();
        await using var proof = await WriterProof.StartAsync(
            client, new ProofOptions { GreenWithin = TimeLimit }, lab.Clock, lab.Cancellation,
            endpoint: await lab.EndpointClientAsync());

        List<RestartTimes> restarts = [];
        foreach (var node in await script.NodesWithMasterLastAsync())
            restarts.Add(await script.RestartAsync(node, waitsForShards));

        var proofResult = await proof.FinishAsync(lab.Cancellation);
        var after = await lab.TasksBySlotAsync();
        Require(after.Count == before.Count && after.All(task => before[task.Key] != task.Value), "the script did not restart every task");
        return new(restarts, proofResult);
    }

    /// <summary>This order causes only one master election.</summary>
    private async Task<IEnumerable<NodeInfo>> NodesWithMasterLastAsync()
    {
        var master = await client.MasterAsync(lab.Cancellation);
        var nodes = await client.NodesAsync(lab.Cancellation);
        return nodes
            .OrderBy(node => node.Name == master)
            .ThenBy(node => node.Name, StringComparer.Ordinal);
    }

    private async Task<RestartTimes> RestartAsync(NodeInfo node, bool waitsForShards)
    {
        var beganAt = lab.Clock.Now;
        if (waitsForShards)
        {
            await SetAllocationAsync("primaries");
            await client.FlushAsync(lab.Cancellation);
        }

        var stopRequestedAt = lab.Clock.Now;
        await aws.Ecs.UpdateServiceAsync(
            new() { Cluster = lab.Settings.EcsClusterName, Service = node.Name, ForceNewDeployment = true }, lab.Cancellation);
        var (leftAt, started) = await UntilRejoinedAsync(node);

        var joined = lab.Clock.Now;
        if (waitsForShards)
        {
            await SetAllocationAsync(null);
            var health = await client.WaitAsync("wait_for_status=green", TimeLimit, lab.Cancellation);
            Require(!health.TimedOut, $"the shards of {node.Name} did not recover within {TimeLimit.TotalMinutes:0} min");
        }

        var recovered = lab.Clock.Now;
        return RestartTimes.InOrder(node.Name, beganAt, stopRequestedAt, leftAt ?? stopRequestedAt, started, joined, recovered, recovered);
    }

    /// <returns>When a poll first missed the node, and when its new process started.</returns>
    private async Task<(DateTimeOffset? Left, DateTimeOffset Started)> UntilRejoinedAsync(NodeInfo node)
    {
        DateTimeOffset? leftAt = null;
        while (true)
        {
            var started = await StartTimeAsync(node.Name);
            if (started is null) leftAt ??= lab.Clock.Now;
            else if (started != node.Started) return (leftAt, started.Value);

            await lab.Clock.Delay(_pollInterval, lab.Cancellation);
        }
    }

    /// <summary>When the slot's process started; null while it is not in the cluster.</summary>
    private async Task<DateTimeOffset?> StartTimeAsync(string service)
    {
        try
        {
            return (await client.NodesAsync(default)).FirstOrDefault(node => node.Name == service)?.Started;
        }
        catch (ElasticsearchException)
        {
            return null;
        }
    }

    private Task SetAllocationAsync(string? enable) =>
        client.PutSettingsAsync(new Dictionary<string, string?> { ["cluster.routing.allocation.enable"] = enable }, default);
}
