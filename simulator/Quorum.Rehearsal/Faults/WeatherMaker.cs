using Quorum.Models.Elasticsearch;
using Quorum.Models.Kernel;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;

namespace Quorum.Rehearsal.Faults;

/// <summary>Keeps copies moving, indices rolling over and snapshots running, as the scenario's weather says.</summary>
internal sealed class WeatherMaker(SimWorld world, Weather weather)
{
    /// <summary>The fastest volume copies this many times as fast as the slowest.</summary>
    private const int RateSpread = 16;

    private static readonly TimeSpan MoveEvery = TimeSpan.FromSeconds(5);

    private readonly SeededRandom _random = world.Random.Fork("weather");
    private bool _hasEnded;

    public void Begin()
    {
        foreach (var volume in world.Nodes.Volumes)
            volume.BytesPerSecond = (long)(weather.SlowestBytesPerSecond * Math.Pow(RateSpread, _random.NextDouble()));

        Repeat(TimeSpan.Zero, MoveEvery, KeepCopiesMoving);
        if (weather.RolloverEverySeconds > 0)
        {
            // ILM would have to choose another node for a shrink when one leaves for good, and that is not modelled.
            var keepsItsNodes = world.Scenario is { Reshaping: null, Change: not ChangeKind.MovedData };
            var rollovers = new Rollovers(world, weather.HasLifecycle && keepsItsNodes);

            // Where recoveries are slow, even an empty copy takes that long in the model. The cluster must get green in between.
            Repeat(MoveEvery, TimeSpan.FromSeconds(weather.RolloverEverySeconds + 5 * world.Scenario.RecoverySeconds), rollovers.RollOver);
        }

        if (weather.SnapshotEverySeconds == 0) return;

        var every = TimeSpan.FromSeconds(weather.SnapshotEverySeconds);
        var first = TimeSpan.FromSeconds(weather.FirstSnapshotWithinSeconds) * _random.NextDouble();
        Repeat(first, every, () => world.StartSnapshot(TimeSpan.FromSeconds(weather.SnapshotSeconds)));
    }

    public void End() => _hasEnded = true;

    private void Repeat(TimeSpan first, TimeSpan every, Action action) => world.Queue.After(first, () =>
    {
        if (_hasEnded) return;

        action();
        Repeat(every, every, action);
    });

    private void KeepCopiesMoving()
    {
        if (world.Search.Cluster is not { Master: not null, Indices.Count: > 0 } state) return;

        for (var moves = world.Search.Health(state).Relocating; moves < weather.Moves; moves++)
        {
            var shard = OneOf(OneOf(state.Indices).Shards);

            // Each move of a primary starts its replicas' recoveries again. If it went on moving, those would never end.
            if (shard.Copies.Exists(each => each.State is CopyState.Initializing or CopyState.Relocating)) continue;

            var copy = OneOf(shard.Copies);
            if (!Move(state, copy, OneOf(state.Nodes))) continue;

            // Awareness counts a moving copy at its target, so another copy may enter the zone that this one has not left yet.
            var sameZone = state.Nodes.FindAll(node => node.Zone == copy.Node!.Zone);
            Move(state, OneOf(shard.Copies), OneOf(sameZone));
        }
    }

    private bool Move(ClusterState state, ShardCopy copy, ElasticsearchNode target)
    {
        if (world.Search.Move(state.Master!, copy, target) != UpdateOutcome.Done) return false;

        world.Trace?.Line($"weather: {copy} moves to {target.Name}");
        return true;
    }

    private T OneOf<T>(IReadOnlyList<T> all) => all[_random.Next(all.Count)];
}
