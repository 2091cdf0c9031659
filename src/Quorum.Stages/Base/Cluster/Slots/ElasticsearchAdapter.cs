using System.Collections.Concurrent;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Cluster.Slots;

/// <summary>Implements <see cref="IElasticsearchPort"/> with the typed Elasticsearch client.</summary>
/// <param name="addresses">
/// Returns the base address of each slot, in slot order. It is called before each read, because instances can be replaced.
/// </param>
/// <param name="connect">Creates a client for the given nodes, with the appropriate access method.</param>
internal sealed class ElasticsearchAdapter(
    Func<CancellationToken, ValueTask<IReadOnlyList<Uri>>> addresses,
    Func<IReadOnlyList<Uri>, ElasticsearchClient> connect,
    IClock clock
) : IElasticsearchPort
{
    private static readonly TimeSpan SnapshotStatusBackoff = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, int> _slotOfId = new(StringComparer.Ordinal);
    private readonly ShardTable _table = new();
    private readonly PolledSettings _settings = new();
    private IReadOnlyList<Uri> _nodes = [];
    private ElasticsearchClient? _client;
    private DateTimeOffset _statusFailedAt;

    /// <summary>Reads shard sizes and tiers while slots are being removed or change roles. Null for an ordinary roll.</summary>
    internal ShardSizeReader? SizeReader { get; init; }

    /// <summary>
    /// An optional function that returns a slot's address from its name, or null if the slot has no address. Without this function, the
    /// first node address is assumed to belong to the first slot, and so on.
    /// </summary>
    internal Func<string, CancellationToken, Task<Uri?>>? AddressOf { get; init; }

    public async ValueTask<ClusterSnapshot> ReadAsync(Goal goal, EcsSnapshot ecs, CancellationToken cancellation)
    {
        var at = clock.Now;
        try
        {
            var nodes = await addresses(cancellation);
            if (nodes.Count == 0) return ClusterSnapshot.Unreachable(at, "no slot has an instance with an IP address", goal.Slots.Length);
            if (_client is null || !nodes.SequenceEqual(_nodes)) (_nodes, _client) = (nodes, connect(nodes));
            var cluster = await ReadAsync(_client, goal, at, cancellation);
            return SizeReader is null ? cluster : await SizeReader.AddAsync(cluster, ecs, _client, cancellation);
        }
        catch (Exception e) when (e is ElasticsearchException or TransientPortException)
        {
            // The roll waits for a cluster that is unreachable. It must not wait after a refusal by AWS or a missing login.
            return ClusterSnapshot.Unreachable(at, e.Message, goal.Slots.Length);
        }
    }

    /// <summary>
    /// Reads the cluster, and checks for an elected master if the read is slow. This reports a missing master within seconds. Otherwise
    /// each call would have to time out on every node in turn.
    /// </summary>
    private async Task<ClusterSnapshot> ReadAsync(ElasticsearchClient client, Goal goal, DateTimeOffset at, CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            var reading = new ClusterReader(client, goal, _slotOfId, _table, at) { Settings = _settings }.ReadAsync(stop.Token);
            await Task.WhenAny(reading, clock.Delay(client.ShortTime, stop.Token));
            return reading.IsCompletedSuccessfully || await client.WhyAwayAsync(cancellation) is not { } why
                ? await reading
                : ClusterSnapshot.Unreachable(at, why, goal.Slots.Length);
        }
        finally
        {
            await stop.CancelAsync();
        }
    }

    async ValueTask<bool> IElasticsearchPort.IsUnchangedAsync(CancellationToken cancellation)
    {
        if (_client is null) return false;

        using var timeout = new CancellationTokenSource(_client.ShortTime, clock.Timers());
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            return await _table.IsUnchangedAsync(_client, limit.Token);
        }
        catch (Exception e) when (e is ElasticsearchException || (e is OperationCanceledException && timeout.IsCancellationRequested))
        {
            // After an error or a timeout, assume that the cluster state has changed. The roll then reads the full state again, and reports
            // the error if it persists.
            return false;
        }
    }

    async ValueTask<ClusterSnapshot> IElasticsearchPort.ReadSuppressionAsync(
        Goal goal, ClusterSnapshot unread, bool withAllocation, CancellationToken cancellation)
    {
        if (_client is null) return unread;

        var reader = new ClusterReader(_client, goal, _slotOfId, _table, unread.At);
        return await AskAsync(_ => reader.ReadSuppressionAsync(unread, withAllocation, cancellation));
    }

    public async ValueTask<string?> ClusterOfAsync(Goal goal, int slot, CancellationToken cancellation)
    {
        var node = AddressOf is null
            ? (await addresses(cancellation)).ElementAtOrDefault(slot)
            : await AddressOf(goal.Slots[slot].Name, cancellation);
        return node is null ? null : await connect([node]).ClusterOfAsync(node, cancellation);
    }

    public ValueTask PutRestartRecordAsync(string nodeId, string reason, TimeSpan allocationDelay, CancellationToken cancellation) =>
        CallAsync(client => client.PutRestartAsync(nodeId, reason, allocationDelay, cancellation));

    public ValueTask DeleteShutdownRecordAsync(string nodeId, CancellationToken cancellation) =>
        CallAsync(client => client.DeleteShutdownAsync(nodeId, cancellation));

    public ValueTask PutSettingsAsync(IReadOnlyDictionary<string, string?> values, CancellationToken cancellation) =>
        CallAsync(client => client.PutSettingsAsync(values, cancellation));

    public ValueTask FlushAsync(CancellationToken cancellation) => CallAsync(client => client.FlushAsync(cancellation));

    public ValueTask RetryFailedCopiesAsync(CancellationToken cancellation) =>
        CallAsync(client => client.RetryFailedCopiesAsync(cancellation));

    ValueTask IElasticsearchPort.CancelArrivalAsync(string index, int shard, string nodeId, CancellationToken cancellation) =>
        CallAsync(client => client.CancelArrivalAsync(index, shard, nodeId, cancellation));

    async ValueTask<IReadOnlyDictionary<string, WorkDone>> IElasticsearchPort.WorkDoneAsync(CancellationToken cancellation)
    {
        List<(string Name, WorkDone Done)> work = [];
        await CallAsync(async client =>
        {
            var (recoveries, snapshots) = await Concurrently.BothAsync(
                client.RecoveriesAsync(cancellation), client.RunningSnapshotsAsync(cancellation));
            foreach (var each in recoveries) work.Add((each.ShardName, new(each.BytesRecovered, each.Bytes, each.TranslogOpsRecovered)));
            foreach (var each in snapshots) work.Add((each.Name, new(0, 0, each.SavedShardCount)));
            foreach (var each in await ProgressOfAsync(snapshots, client, cancellation))
                work.Add((each.Name, new(each.CopiedBytes, each.Bytes)));
        });
        return work.AggregateBy(each => each.Name, default(WorkDone), (sum, each) => sum.Plus(each.Done)).ToDictionary();
    }

    async ValueTask<Dictionary<string, WorkDone>> IElasticsearchPort.RecoveriesAsync(CancellationToken cancellation)
    {
        Dictionary<string, WorkDone> running = [];
        foreach (var each in await AskAsync(client => client.RecoveriesAsync(cancellation)))
            running[Recoveries.NameOf(each.Index, each.Shard, each.TargetNode)] = new(each.BytesRecovered, each.Bytes);
        return running;
    }

    ValueTask<NodeDecision[]> IElasticsearchPort.ExplainAsync(string index, int shard, bool primary, CancellationToken cancellation) =>
        AskAsync(client => client.NodeDecisionsAsync(index, shard, primary, cancellation));

    /// <summary>
    /// Reads how many bytes the running snapshots have copied. If the request times out, it is not sent again for ten minutes. During that
    /// time, progress is measured only by the number of finished shards.
    /// </summary>
    private async Task<IReadOnlyList<SnapshotProgress>> ProgressOfAsync(
        IReadOnlyList<RunningSnapshot> running, ElasticsearchClient client, CancellationToken cancellation)
    {
        if (running is [] || clock.Now - _statusFailedAt < SnapshotStatusBackoff) return [];

        try
        {
            return await client.SnapshotProgressAsync(cancellation);
        }
        catch (ElasticsearchException slow) when (slow.IsTemporary)
        {
            _statusFailedAt = clock.Now;
            return [];
        }
    }

    /// <summary>Like <see cref="CallAsync"/>, for a call with a result.</summary>
    internal async ValueTask<T> AskAsync<T>(Func<ElasticsearchClient, Task<T>> question)
    {
        T answer = default!;
        await CallAsync(async client => answer = await question(client));
        return answer;
    }

    /// <summary>
    /// Calls Elasticsearch at the node addresses of the last poll, and rethrows a failure as either transient or permanent.
    /// </summary>
    internal async ValueTask CallAsync(Func<ElasticsearchClient, Task> call)
    {
        var client = _client
            ?? throw new TransientPortException("Quorum cannot call Elasticsearch yet, because it has not found the nodes' addresses");
        try
        {
            await call(client);
        }
        catch (ElasticsearchException e)
        {
            throw e.IsTemporary ? new TransientPortException(e.Message, e) : new RefusedPortException(e.Message, e);
        }
    }
}
