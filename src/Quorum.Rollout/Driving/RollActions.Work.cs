using Quorum.Rollout.Cases;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Driving;

/// <summary>Tracks the recoveries, relocations and snapshots that the roll waits for.</summary>
internal sealed partial class RollActions
{
    /// <summary>The most replicas that the master is asked to explain in one measurement.</summary>
    private const int MaxShardsToExplain = 8;

    /// <summary>
    /// How often to measure recovery progress. The request goes to every data node, so it is too expensive for every poll.
    /// </summary>
    private static readonly TimeSpan MeasureInterval = TimeSpan.FromSeconds(15);

    private readonly TransferTracker _transferTracker = new(world);
    private readonly RefusalTracker _refusalTracker = new(world.Elasticsearch, policy);
    private DateTimeOffset _measuredAt;
    private int _measurementCount;

    public async ValueTask TrackProgressAsync(Observation observation, Decision wait, CancellationToken cancellation)
    {
        var refusal = await _refusalTracker.TrackAsync(observation, Goal, wait.Why, cancellation);
        if (Memory.Recoveries is not null || Memory.Refusal != refusal) Memory = Memory with { Recoveries = null, Refusal = refusal };
        if (wait.Why?.Name == WorkRules.SnapshotRuleName) Memory = WorkRules.TrackAwaitedBackup(Memory, _cluster);
        if (wait.Why is { AwaitsWork: true } finding) Memory = await _transferTracker.TrackAsync(finding, Memory, _cluster, cancellation);

        var isDue = wait.MayWaitForMoves && observation.At - _measuredAt >= MeasureInterval;
        if (!isDue) return;

        var view = new RollView(observation, Goal, policy);
        if (!BlockingMoves.MayExist(view)) return;

        _measuredAt = observation.At;
        Memory = Memory with { Recoveries = await MeasureRecoveriesAsync(view, cancellation) };
    }

    private async ValueTask CancelRelocationsAsync(Observation observation)
    {
        // Check again that the relocations are far from finished. Cancelling one that has just finished would remove a started replica.
        var view = new RollView(observation, Goal, policy);
        var longRelocations = view.Memory.Recoveries is { } measured
            ? BlockingMoves.LongRelocations(view, measured with { RemainingBytes = await ReadRemainingBytesAsync(CancellationToken.None) })
            : [];
        foreach (var move in MovesDuringAStop.FindLastCopyRelocations(view).Union(longRelocations))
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

    private async ValueTask<Recoveries> MeasureRecoveriesAsync(RollView view, CancellationToken cancellation)
    {
        // The shards take turns, so that those which can never be assigned do not hide the others.
        var bySender = BlockingMoves.AwaitedShards(view).GroupBy(shard => shard.PrimarySlot);
        var interleavedShards = bySender.SelectMany(shards => shards.Index()).OrderBy(each => each.Index).Select(each => each.Item);
        var batches = interleavedShards.Chunk(MaxShardsToExplain).DefaultIfEmpty([]).ToList();
        var throttledOn = new Dictionary<string, SlotSet>();
        foreach (var shard in batches[_measurementCount++ % batches.Count])
        {
            var nodes = await NullIfRefusedAsync(world.Elasticsearch.ExplainAsync(shard.Index, shard.Number, primary: false, cancellation));
            var names = (nodes ?? []).Where(node => node.IsThrottled).Select(node => node.Node);
            throttledOn[$"{shard}"] = SlotSet.Of(names.Select(Goal.IndexOf).Where(slot => slot >= 0));
        }

        return new(await ReadRemainingBytesAsync(cancellation), throttledOn);
    }

    private async ValueTask<Dictionary<string, long>> ReadRemainingBytesAsync(CancellationToken cancellation)
    {
        var running = await NullIfRefusedAsync(world.Elasticsearch.RecoveriesAsync(cancellation)) ?? [];
        return running.ToDictionary(each => each.Key, each => each.Value.Total - each.Value.Copied);
    }

    private async ValueTask<T?> NullIfRefusedAsync<T>(ValueTask<T> request) where T : class
    {
        try
        {
            return await request;
        }
        catch (RefusedPortException refusal)
        {
            world.Events.Troubled(world.Clock.Now, refusal.Message);
            return null;
        }
    }
}
