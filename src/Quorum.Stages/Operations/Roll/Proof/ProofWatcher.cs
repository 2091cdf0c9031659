using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reporting;

namespace Quorum.Operations.Roll.Proof;

/// <summary>
/// Watches the cluster independently of the roll: its health, and several times a second what each node knows about nodes and shards.
/// Ignores what a node without a master knows, because it may be outdated.
/// </summary>
/// <param name="zones">Node → zone, of all nodes that should be there.</param>
internal sealed class ProofWatcher(
    ElasticsearchClient client, IReadOnlyDictionary<string, string> zones, TimeSpan healthPause, IClock clock)
{
    private const int MaxMoments = 100;

    /// <summary>Up to this many copies, one call with the whole routing table is cheaper than two small ones.</summary>
    private const int FewCopies = 200;

    /// <summary>Time between two questions to one node. Each node is asked separately.</summary>
    internal static readonly TimeSpan ViewPause = TimeSpan.FromMilliseconds(250);

    /// <summary>An election or a busy machine is over sooner. A longer silence counts as not watched.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(15);

    private readonly List<HealthSpan> _health = [];
    private readonly Lock _lock = new();
    private volatile bool _hasFewCopies;
    private DateTimeOffset _heardAt = clock.Now;
    private TimeSpan _unwatched;
    private (DateTimeOffset At, int Nodes) _lastNames;

    /// <summary>Number of answers from single nodes.</summary>
    internal int Views { get; private set; }

    /// <summary>Largest number of zones with a missing node at one moment, as seen by a node with a master.</summary>
    internal int MostZonesDown { get; private set; }

    /// <summary>Times in which a node with a master saw a primary that had not started.</summary>
    internal List<(DateTimeOffset At, string Client)> RedMoments { get; } = [];

    internal Task RunAsync(CancellationToken stop) => Task.WhenAll(
        client.Nodes.Select(node => RepeatAsync(() => LookAsync(client.Only(node), stop), ViewPause, stop))
            .Prepend(RepeatAsync(() => HealthAsync(stop), healthPause, stop)));

    /// <summary>The last one lasts until <paramref name="end"/>.</summary>
    internal IReadOnlyList<HealthSpan> Health(DateTimeOffset end)
    {
        lock (_lock)
        {
            Heard(end);
            return _health is [.. var before, var last] ? [.. before, last with { To = end }] : [];
        }
    }

    /// <summary>The time in which no node with a master was heard: it had none, or this process stood still.</summary>
    internal TimeSpan Unwatched(DateTimeOffset end)
    {
        lock (_lock)
        {
            Heard(end);
            return _unwatched;
        }
    }

    private void Heard(DateTimeOffset now)
    {
        var since = _heardAt;
        _heardAt = now;
        if (now - since <= LongestSilence) return;

        _unwatched += now - since;
        if (_health is not [.., { Status: not HealthStatus.Unavailable } last]) return;

        _health[^1] = last with { To = since };
        _health.Add(new(HealthStatus.Unavailable, since, now));
    }

    private async Task RepeatAsync(Func<Task> ask, TimeSpan pause, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await ask();
            }
            catch (ElasticsearchException)
            {
                // The node is down or does not answer. The others show the effect.
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            await clock.PauseAsync(pause, stop);
        }
    }

    private async Task HealthAsync(CancellationToken stop)
    {
        HealthStatus status;
        try
        {
            var health = await client.HealthAsync(stop);
            status = health.Status;
            _hasFewCopies = health.ActiveShards + health.InitializingShards + health.UnassignedShards <= FewCopies;
        }
        catch (ElasticsearchException)
        {
            status = HealthStatus.Unavailable;
        }
        Saw(status);
    }

    internal void Saw(HealthStatus status)
    {
        lock (_lock)
        {
            var now = clock.Now;
            if (status != HealthStatus.Unavailable) Heard(now);
            if (_health.Count > 0) _health[^1] = _health[^1] with { To = now };
            if (_health.Count == 0 || _health[^1].Status != status) _health.Add(new(status, now, now));
        }
    }

    private async Task LookAsync(ElasticsearchClient node, CancellationToken stop) =>
        Saw(node.Nodes[0], _hasFewCopies ? await node.LocalViewAsync(stop) : await node.BriefLocalViewAsync(NeedsNames, stop));

    /// <summary>
    /// All nodes that follow the master know the same members. To read them from each node would grow with the square of the cluster.
    /// So one node is asked in each round, and any node that counts differently.
    /// </summary>
    internal bool NeedsNames(int nodes)
    {
        lock (_lock)
        {
            if (nodes == _lastNames.Nodes && clock.Now - _lastNames.At < ViewPause) return false;

            _lastNames = (clock.Now, nodes);
            return true;
        }
    }

    /// <param name="view">Null when the node has a master and every primary, and was not asked for the members.</param>
    internal void Saw(Uri node, LocalView? view)
    {
        lock (_lock)
        {
            Views++;
            if (view is { HasMaster: false }) return;
            Heard(clock.Now);
            if (view is null) return;

            MostZonesDown = Math.Max(
                MostZonesDown, zones.Where(pair => !view.Nodes.Contains(pair.Key)).Select(pair => pair.Value).Distinct().Count());
            if (view.RedShards.Count > 0 && RedMoments.Count < MaxMoments)
                RedMoments.Add((clock.Now, $"{node.Host}: {string.Join(", ", view.RedShards)}"));
        }
    }
}
