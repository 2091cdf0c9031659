using System.Diagnostics;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Bench;

/// <summary>Measures the cost of one poll and one decision during a roll of a large cluster.</summary>
internal static class LargeCluster
{
    private const string Heading = "10,000 copies on 30 simulated nodes";
    private const int SlotsPerZone = 10, Indices = 50, ShardsPerIndex = 100, TargetMilliseconds = 50;
    private static readonly TimeSpan GreenTimeout = TimeSpan.FromMinutes(3);

    public static async Task RunAsync(Measurements bench)
    {
        await using var sandbox = new Sandbox(bench.Root, "simulated", "--slots-per-zone", $"{SlotsPerZone}");
        await sandbox.BuildAsync("Deploy");
        using var context = sandbox.Context();
        var cluster = await context.FindClusterAsync(default);
        var login = await cluster.LoginAsync(ClusterUse.Admin, default);
        var meter = new TrafficMeter(DirectAccess.Create(login?.CaPem, login?.Credentials, Redaction.Shared));
        using var http = new HttpClient(meter) { Timeout = Timeout.InfiniteTimeSpan };
        var client = new ElasticsearchClient(http, await cluster.NodesAsync(default), new() { AttemptTimeout = GreenTimeout });
        await FillAsync(client);

        var observed = await cluster.ObserveAsync(default);
        if (observed.Cluster.Shards.Length < Indices * ShardsPerIndex)
            throw new StageException($"Only {observed.Cluster.Shards.Length} shards were read. {observed.Cluster.Unread}", "");
        var fullStateKilobytes = await meter.KilobytesAsync(() => http.GetByteArrayAsync(new Uri(client.Nodes[0], "/_cluster/state")));
        var reader = new ElasticsearchAdapter(cluster.NodesAsync, _ => client, context.Clock);
        foreach (var label in (string[])["one poll, changed cluster state", "one poll, unchanged cluster state"])
        {
            var pollKilobytes = await meter.KilobytesAsync(async () =>
            {
                if ((await reader.ReadAsync(cluster.PresentGoal, observed.Ecs, default)).Unread is { } readError)
                    throw new StageException(readError, "");
            });
            bench.Add(new(Heading, label, "kB", [pollKilobytes], "the complete cluster state", [fullStateKilobytes]));
        }

        var goal = new Goal(
            cluster.PresentGoal.ClusterName,
            cluster.PresentGoal.Slots.Select((slot, index) => slot with { Target = "next", Version = observed.Ecs.Slots[index].Version }));
        var afterCanary = observed with
        {
            Record = RollRecords.For(null, goal, observed.Ecs, observed.Cluster, observed.At, 0) with { SetsDone = 1 },
        };
        // This warm-up call is not measured. In a real roll, the code is already JIT-compiled when the canary has restarted.
        Decider.Decide(afterCanary, goal, Policy.Default);
        AddDecision("decision: a whole zone", SlotsPerZone);
        AddDecision("decision: the largest set in a zone", SlotsPerZone - 1);

        void AddDecision(string label, int setSize) =>
            bench.Add(new(Heading, label, "ms", [.. Enumerable.Range(0, bench.Runs).Select(_ => TimeDecision(afterCanary, goal, setSize))])
            {
                Aim = TargetMilliseconds,
            });
    }

    private static async Task FillAsync(ElasticsearchClient client)
    {
        var unthrottled = new Dictionary<string, string?> { ["cluster.routing.allocation.node_concurrent_recoveries"] = "1000" };
        await client.PutSettingsAsync(unthrottled, default);
        await Task.WhenAll(
            Enumerable.Range(0, Indices).Select(index => client.CreateIndexAsync($"logs-{index}", ShardsPerIndex, replicas: 1, default)));
        if ((await client.WaitAsync("wait_for_status=green&wait_for_no_relocating_shards=true", GreenTimeout, default)).TimedOut)
            throw new StageException($"The cluster was not green after {GreenTimeout.TotalMinutes} minutes.", "");
    }

    private static double TimeDecision(Observation observed, Goal goal, int setSize)
    {
        var (policy, watch) = (Policy.Default with { MaxSetSize = setSize }, Stopwatch.StartNew());
        var decision = Decider.Decide(observed, goal, policy);
        // Only a decision to restart a full set of slots evaluates every rule, so no other decision is a valid measurement.
        return decision.Kind == DecisionKind.OpenSet && decision.Slots.Count == setSize
            ? watch.Elapsed.TotalMilliseconds
            : throw new StageException($"The roll did not choose a set of {setSize} slots: {decision.Explain(observed, goal, policy)}", "");
    }

    private sealed class TrafficMeter(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        private long _bytes;

        public async Task<double> KilobytesAsync(Func<Task> read)
        {
            _bytes = 0;
            await read();
            return _bytes / 1e3;
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var answer = await base.SendAsync(request, cancellationToken);
            Interlocked.Add(ref _bytes, (await answer.Content.ReadAsByteArrayAsync(cancellationToken)).Length);
            return answer;
        }
    }
}
