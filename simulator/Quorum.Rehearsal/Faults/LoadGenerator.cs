using Quorum.Models.Elasticsearch;
using Quorum.Models.Kernel;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;

namespace Quorum.Rehearsal.Faults;

/// <summary>Generates the scenario's background load: shard relocations, index rollovers and snapshots.</summary>
internal sealed class LoadGenerator(SimWorld world, BackgroundLoad load)
{
    /// <summary>The ratio between the copy speeds of the fastest and the slowest volume.</summary>
    private const int MaxSpeedRatio = 16;

    private static readonly TimeSpan MoveInterval = TimeSpan.FromSeconds(5);

    /// <summary>The first snapshot starts early, so that even a short roll overlaps with a snapshot.</summary>
    private static readonly TimeSpan FirstSnapshotWithin = TimeSpan.FromMinutes(5);

    private readonly SeededRandom _random = world.Random.Fork("weather");
    private bool _hasEnded;

    public void Begin()
    {
        foreach (var volume in world.Nodes.Volumes)
            volume.BytesPerSecond = (long)(load.SlowestBytesPerSecond * Math.Pow(MaxSpeedRatio, _random.NextDouble()));

        Repeat(TimeSpan.Zero, MoveInterval, KeepCopiesMoving);
        if (load.RolloverEverySeconds > 0)
        {
            // The stream has a policy only if all nodes stay. A reshaping gets its shrinks from the class Shrinks.
            var keepsItsNodes = world.Scenario is { Reshaping: null, Change: not ChangeKind.MovedData };
            var rollovers = new Rollovers(world, load.HasLifecycle && keepsItsNodes);

            // With slow recoveries, even an empty copy is slow in the model. Leave time for the cluster to turn green between rollovers.
            Repeat(MoveInterval, TimeSpan.FromSeconds(load.RolloverEverySeconds + 5 * world.Scenario.RecoverySeconds), rollovers.RollOver);
        }

        if (load.SnapshotEverySeconds == 0) return;

        var interval = TimeSpan.FromSeconds(load.SnapshotEverySeconds);
        var firstDelay = FirstSnapshotWithin * _random.NextDouble();
        Repeat(firstDelay, interval, () => world.StartSnapshot(TimeSpan.FromSeconds(load.SnapshotSeconds)));
    }

    public void End() => _hasEnded = true;

    private void Repeat(TimeSpan firstDelay, TimeSpan interval, Action action) => world.Queue.After(firstDelay, () =>
    {
        if (_hasEnded) return;

        action();
        Repeat(interval, interval, action);
    });

    private void KeepCopiesMoving()
    {
        if (world.Search.Cluster is not { Master: not null, Indices.Count: > 0 } state) return;

        for (var moves = world.Search.Health(state).Relocating; moves < load.Moves; moves++)
        {
            var shard = PickRandom(PickRandom(state.Indices).Shards);

            // Relocating a primary restarts the recoveries of its replicas. They would never finish if the primary kept moving.
            if (shard.Copies.Exists(each => each.State is CopyState.Initializing or CopyState.Relocating)) continue;

            var copy = PickRandom(shard.Copies);
            if (!Move(state, copy, PickRandom(state.Nodes))) continue;

            // Allocation awareness counts a relocating copy in its target zone, so a second copy may already move into the source zone.
            var sameZone = state.Nodes.FindAll(node => node.Zone == copy.Node!.Zone);
            Move(state, PickRandom(shard.Copies), PickRandom(sameZone));
        }
    }

    private bool Move(ClusterState state, ShardCopy copy, ElasticsearchNode target)
    {
        if (world.Search.Move(state.Master!, copy, target) != UpdateOutcome.Done) return false;

        world.Trace?.Line($"background load: {copy} moves to {target.Name}");
        return true;
    }

    private T PickRandom<T>(IReadOnlyList<T> all) => all[_random.Next(all.Count)];
}
