using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Driving;

/// <summary>Asks Elasticsearch why the copies that a run waits for are unassigned.</summary>
internal sealed class RefusalTracker(IElasticsearchPort elasticsearch, Policy policy)
{
    /// <summary>The most indices that the master is asked about at a time. The indices take turns.</summary>
    private const int MaxIndices = 8;

    private LastingRefusal? _last;
    private DateTimeOffset _askedAt;
    private int _round;

    /// <summary>Asks only once a wait has lasted, and again at intervals, because most waits are short.</summary>
    public async ValueTask<LastingRefusal?> TrackAsync(Observation observation, Goal goal, Finding? why, CancellationToken cancellation)
    {
        var waitsForCopies = why?.Name == AllRules.Green.Name || why?.Name == PlacementRules.Name;
        if (!waitsForCopies || observation.At - observation.Memory.LastActionAt < policy.StaleReadWindow) return _last = null;
        if (observation.At - _askedAt < policy.StaleReadWindow) return _last;

        _askedAt = observation.At;
        return _last = await AskAsync(observation, goal, cancellation);
    }

    public async ValueTask<LastingRefusal?> AskAsync(Observation observation, Goal goal, CancellationToken cancellation)
    {
        var shards = StuckClusterCheck.AwaitedShards(new(observation, goal, policy)).ToList();
        var batches = shards.DistinctBy(shard => shard.Index).Chunk(MaxIndices).DefaultIfEmpty([]).ToList();
        var refusedBefore = shards.Where(shard => shard.IsSameShard(_last?.Shard));
        foreach (var shard in refusedBefore.Union(batches[_round++ % batches.Count]))
        {
            if (LastingRefusal.Of(shard, await ExplainAsync(shard, cancellation)) is { } refusal) return refusal;
        }

        return null;
    }

    private async ValueTask<IReadOnlyList<NodeDecision>> ExplainAsync(ShardView shard, CancellationToken cancellation)
    {
        try
        {
            return await elasticsearch.ExplainAsync(shard.Index, shard.Number, primary: shard.Placed.IsEmpty, cancellation);
        }
        catch (Exception failure) when (failure.IsPortFailure)
        {
            // The index may just have been deleted. Without an answer the run keeps waiting, and asks again.
            return [];
        }
    }
}
