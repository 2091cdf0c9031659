using Quorum.Rollout.Cases;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Driving;

/// <summary>Tracks the recoveries, relocations and snapshots that the roll waits for.</summary>
internal sealed partial class RollActions
{
    /// <summary>
    /// How often to measure recovery progress. The request goes to every data node, so it is too expensive for every poll.
    /// </summary>
    private static readonly TimeSpan MeasureEvery = TimeSpan.FromSeconds(15);

    private readonly WorkWatch _work = new(world);
    private DateTimeOffset _measuredAt;

    public async ValueTask WatchWorkAsync(Observation observation, Decision wait, CancellationToken cancellation)
    {
        if (Memory.BytesLeft is not null) Memory = Memory with { BytesLeft = null };
        if (wait.Why?.Name == WorkRules.SnapshotName) Memory = WorkRules.NoteBackups(Memory, _cluster);
        if (wait.Why is { AwaitsWork: true } why) Memory = await _work.NoteAsync(why, Memory, _cluster, cancellation);

        var isDue = wait.MayWaitForMoves && observation.At - _measuredAt >= MeasureEvery;
        if (!isDue || !BlockingMoves.Of(new RollView(observation, Goal, policy)).Any()) return;

        _measuredAt = observation.At;
        Memory = Memory with { BytesLeft = await BytesLeftAsync(cancellation) };
    }

    private async ValueTask CancelMovesAsync(Observation observation)
    {
        // Check again that the relocations are far from finished. Cancelling one that has just finished would remove a started replica.
        var view = new RollView(observation, Goal, policy);
        var left = view.Memory.BytesLeft is null ? [] : await BytesLeftAsync(CancellationToken.None);
        foreach (var move in MovesDuringAStop.OfLastCopies(view).Union(BlockingMoves.LongMoves(view, left)))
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

    private async ValueTask<Dictionary<string, long>> BytesLeftAsync(CancellationToken cancellation)
    {
        try
        {
            var work = await world.Elasticsearch.WorkDoneAsync(cancellation);
            return work.ToDictionary(each => each.Key, each => each.Value.Total - each.Value.Copied);
        }
        catch (RefusedPortException refusal)
        {
            world.Events.Troubled(world.Clock.Now, refusal.Message);
            return [];
        }
    }
}
