using Quorum.Foundation;

namespace Quorum.Rollout.Driving;

/// <summary>
/// Notices whether the recoveries and snapshots that a wait began with make progress. Later ones do not count: a busy cluster always
/// has new work, and that must not keep a hopeless wait alive.
/// </summary>
internal sealed class WorkWatch(RollWorld world)
{
    /// <summary>The question goes to every data node, and most waits are over before it is asked.</summary>
    private static readonly TimeSpan LookEvery = TimeSpan.FromMinutes(1);

    /// <summary>A failed read in between begins no new wait. Another reason does, and so do an action and an awaited backup.</summary>
    private (string Reason, DateTimeOffset LastActionAt, string? Backup, bool FoundNoGap) _wait;
    private Dictionary<string, WorkDone>? _done;
    private DateTimeOffset _lookedAt;
    private CopyMeter _meter = new(world.Clock);

    /// <returns>The memory, with the time of the progress if there was any.</returns>
    public async ValueTask<RollMemory> NoteAsync(Finding why, RollMemory memory, ClusterSnapshot cluster, CancellationToken cancellation)
    {
        var now = world.Clock.Now;
        var wait = (why.Name, memory.LastActionAt, memory.AwaitedBackup, memory.FoundNoGap);
        if (_wait != wait) (_wait, _done, _lookedAt, _meter) = (wait, null, now, new(world.Clock));
        if (now - _lookedAt < LookEvery) return memory;

        var done = await ReadAsync(cluster, cancellation);
        var before = _done ?? done;
        _done = done.Where(work => before.ContainsKey(work.Key)).ToDictionary();
        _lookedAt = now;

        var sum = _done.Values.Aggregate(default(WorkDone), (all, work) => all.Plus(work));
        if (sum.Total > 0) world.Events.Progressed(_meter.Describe(new("Elasticsearch", "copying"), sum.Copied, sum.Total));

        var hasEnded = _done.Count < before.Count;
        var hasCopied = _done.Any(work => work.Value != before[work.Key]);
        return hasEnded || hasCopied ? memory with { ProgressAt = now } : memory;
    }

    private async ValueTask<Dictionary<string, WorkDone>> ReadAsync(ClusterSnapshot cluster, CancellationToken cancellation)
    {
        Dictionary<string, WorkDone> done = [];
        try
        {
            done = new(await world.Elasticsearch.WorkDoneAsync(cancellation));
        }
        catch (RefusedPortException refusal)
        {
            // Without the bytes, each copy that starts still counts.
            world.Events.Troubled(world.Clock.Now, refusal.Message);
        }

        // Most missing copies are still waiting for their turn.
        var lacking = cluster.Shards.Where(shard => shard.StartedOutside(SlotSet.Empty) < shard.Copies.Length);
        foreach (var shard in lacking) done.TryAdd($"{shard}", default);
        return done;
    }
}
