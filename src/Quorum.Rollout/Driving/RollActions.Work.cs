using Quorum.Rollout.Cases;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Driving;

/// <summary>Tracks the recoveries, relocations and snapshots that the roll waits for.</summary>
internal sealed partial class RollActions
{
    /// <summary>The most replicas that the master is asked to explain in one measurement.</summary>
    private const int MaxExplained = 8;

    /// <summary>
    /// How often to measure recovery progress. The request goes to every data node, so it is too expensive for every poll.
    /// </summary>
    private static readonly TimeSpan MeasureInterval = TimeSpan.FromSeconds(15);

    private readonly TransferTracker _work = new(world);
    private DateTimeOffset _measuredAt;
    private int _measurements;

    public async ValueTask TrackProgressAsync(Observation observation, Decision wait, CancellationToken cancellation)
    {
        if (Memory.Recoveries is not null) Memory = Memory with { Recoveries = null };
        if (wait.Why?.Name == WorkRules.SnapshotName) Memory = WorkRules.RecordBackups(Memory, _cluster);
        if (wait.Why is { AwaitsWork: true } why) Memory = await _work.TrackAsync(why, Memory, _cluster, cancellation);

        var isDue = wait.MayWaitForMoves && observation.At - _measuredAt >= MeasureInterval;
        if (!isDue) return;

        var view = new RollView(observation, Goal, policy);
        if (!BlockingMoves.AreSuspected(view)) return;

        _measuredAt = observation.At;
        Memory = Memory with { Recoveries = await MeasureAsync(view, cancellation) };
    }

    private async ValueTask CancelMovesAsync(Observation observation)
    {
        // Check again that the relocations are far from finished. Cancelling one that has just finished would remove a started replica.
        var view = new RollView(observation, Goal, policy);
        var longOnes = view.Memory.Recoveries is { } measured
            ? BlockingMoves.LongMoves(view, measured with { RemainingBytes = await ReadRunningWorkAsync(CancellationToken.None) })
            : [];
        foreach (var move in MovesDuringAStop.OfLastCopies(view).Union(longOnes))
        {
            RequireFresh(observation);
            try
            {
                var target = observation.Cluster.Nodes[move.Slot]!.Id;
                await world.Elasticsearch.CancelArrivalAsync(move.Index, move.Shard, target, CancellationToken.None);
            }
            catch (RefusedPortException refusal)
            {
                // Elasticsearch refused to cancel this relocation, perhaps because it just finished. Still cancel the remaining ones.
                world.Events.Troubled(world.Clock.Now, refusal.Message);
            }
        }

        Memory = Memory with { HasCancelled = true };
    }

    private async ValueTask<Recoveries> MeasureAsync(RollView view, CancellationToken cancellation)
    {
        // The shards take turns, so that those which can never be assigned do not hide the others.
        var bySender = BlockingMoves.AwaitedShards(view).GroupBy(shard => shard.PrimarySlot);
        var eachSenderFirst = bySender.SelectMany(shards => shards.Index()).OrderBy(each => each.Index).Select(each => each.Item);
        var batches = eachSenderFirst.Chunk(MaxExplained).DefaultIfEmpty([]).ToList();
        var throttledOn = new Dictionary<string, SlotSet>();
        foreach (var shard in batches[_measurements++ % batches.Count])
        {
            var names = await UnlessRefusedAsync(world.Elasticsearch.ThrottledOnAsync(shard.Index, shard.Number, cancellation)) ?? [];
            throttledOn[$"{shard}"] = SlotSet.Of(names.Select(Goal.IndexOf).Where(slot => slot >= 0));
        }

        return new(await ReadRunningWorkAsync(cancellation), throttledOn);
    }

    private async ValueTask<Dictionary<string, long>> ReadRunningWorkAsync(CancellationToken cancellation)
    {
        var running = await UnlessRefusedAsync(world.Elasticsearch.RecoveriesAsync(cancellation)) ?? [];
        return running.ToDictionary(each => each.Key, each => each.Value.Total - each.Value.Copied);
    }

    private async ValueTask<T?> UnlessRefusedAsync<T>(ValueTask<T> reading) where T : class
    {
        try
        {
            return await reading;
        }
        catch (RefusedPortException refusal)
        {
            world.Events.Troubled(world.Clock.Now, refusal.Message);
            return null;
        }
    }
}
