using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Driving;

/// <summary>
/// Tracks the progress of the recoveries and snapshots that were running when a wait began. Work that starts later is ignored, because a
/// busy cluster always has new work, which would keep a stuck wait from timing out.
/// </summary>
internal sealed class TransferTracker(RollWorld world)
{
    /// <summary>
    /// How often to poll for progress. The interval is long because the request goes to every data node. Most waits finish before the first
    /// poll.
    /// </summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Identifies the current wait. When this value changes, progress tracking starts again. It changes when the roll performs an action or
    /// begins to wait for something else, but not when a poll fails.
    /// </summary>
    private (string Reason, DateTimeOffset LastActionAt, string? Backup, bool FoundNoGap) _waitKey;
    private Dictionary<string, WorkDone>? _trackedProgress;
    private DateTimeOffset _polledAt;
    private CopyMeter _meter = new(world.Clock);

    /// <returns>The roll's in-memory state. Its time of last progress is updated if a recovery or snapshot has advanced.</returns>
    public async ValueTask<RollMemory> TrackAsync(Finding why, RollMemory memory, ClusterSnapshot cluster, CancellationToken cancellation)
    {
        var now = world.Clock.Now;
        var waitKey = (why.Name, memory.LastActionAt, memory.AwaitedBackup, memory.FoundNoGap);
        if (_waitKey != waitKey) (_waitKey, _trackedProgress, _polledAt, _meter) = (waitKey, null, now, new(world.Clock));
        if (now - _polledAt < PollInterval) return memory;

        var progress = await ReadAsync(cluster, cancellation);
        var before = _trackedProgress ?? progress;
        _trackedProgress = progress.Where(work => before.ContainsKey(work.Key)).ToDictionary();
        _polledAt = now;

        var sum = _trackedProgress.Values.Aggregate(default(WorkDone), (all, work) => all.Plus(work));
        if (sum.Total > 0) world.Events.Progressed(_meter.Describe(new("Elasticsearch", "copying"), sum.Copied, sum.Total));

        var anyFinished = _trackedProgress.Count < before.Count;
        var anyAdvanced = _trackedProgress.Any(work => work.Value != before[work.Key]);
        return anyFinished || anyAdvanced ? memory with { ProgressAt = now } : memory;
    }

    private async ValueTask<Dictionary<string, WorkDone>> ReadAsync(ClusterSnapshot cluster, CancellationToken cancellation)
    {
        Dictionary<string, WorkDone> progress = [];
        try
        {
            progress = new(await world.Elasticsearch.WorkDoneAsync(cancellation));
        }
        catch (RefusedPortException refusal)
        {
            // Elasticsearch refused to report the bytes copied. Measure progress only by the shards that finish recovering.
            world.Events.Troubled(world.Clock.Now, refusal.Message);
        }

        // Also track shards with missing copies, because most of their recoveries are still queued and not yet reported.
        var underReplicated = cluster.Shards.Where(shard => shard.StartedOutside(SlotSet.Empty) < shard.Copies.Length);
        foreach (var shard in underReplicated) progress.TryAdd($"{shard}", default);
        return progress;
    }
}
