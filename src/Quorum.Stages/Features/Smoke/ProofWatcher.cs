using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Smoke;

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

    private readonly List<HealthSpan> _health = [];
    private readonly Lock _lock = new();
    private volatile bool _hasFewCopies;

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
        lock (_lock) return _health is [.. var before, var last] ? [.. before, last with { To = end }] : [];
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
            if (_health.Count > 0) _health[^1] = _health[^1] with { To = now };
            if (_health.Count == 0 || _health[^1].Status != status) _health.Add(new(status, now, now));
        }
    }

    private async Task LookAsync(ElasticsearchClient node, CancellationToken stop) =>
        Saw(node.Nodes[0], await (_hasFewCopies ? node.LocalViewAsync(stop) : node.BriefLocalViewAsync(stop)));

    internal void Saw(Uri node, LocalView view)
    {
        lock (_lock)
        {
            Views++;
            if (!view.HasMaster) return;
            MostZonesDown = Math.Max(
                MostZonesDown, zones.Where(pair => !view.Nodes.Contains(pair.Key)).Select(pair => pair.Value).Distinct().Count());
            if (view.RedShards.Count > 0 && RedMoments.Count < MaxMoments)
                RedMoments.Add((clock.Now, $"{node.Host}: {string.Join(", ", view.RedShards)}"));
        }
    }
}
