using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots;

/// <summary>Follows a snapshot to its end. It waits as long as bytes are copied, because a first snapshot may take a day.</summary>
internal sealed class SnapshotWatch(ElasticsearchClient client, IClock clock, IProgress<StageProgress> progress)
{
    private static readonly TimeSpan StallLimit = TimeSpan.FromHours(2);
    private static readonly TimeSpan ShortestLook = TimeSpan.FromMilliseconds(250), LongestLook = TimeSpan.FromSeconds(10);

    /// <summary>The question for the bytes goes to every data node, and most snapshots have ended before it is asked.</summary>
    private static readonly TimeSpan CountAfter = TimeSpan.FromSeconds(10);

    /// <exception cref="StageException">It has copied nothing for a long time.</exception>
    public async Task<SnapshotInfo> EndOfAsync(string repository, string name, CancellationToken cancellation)
    {
        SnapshotInfo? seen = null;
        Count? first = null, last = null;
        var wait = new Wait($"the snapshot {name}", Wait.NoLimit, Wait.Growing(ShortestLook, LongestLook), clock);
        await foreach (var waited in wait.LooksAsync(cancellation))
        {
            seen = (await client.SnapshotsAsync(repository, name, cancellation)).FirstOrDefault(each => each.Snapshot == name);
            var step = new StageProgress($"snapshot {name}", seen?.State.ToLowerInvariant() ?? "starting");
            if (seen is { State: not ("IN_PROGRESS" or "STARTED") })
            {
                progress.Report(step);
                return seen;
            }

            if (waited >= CountAfter && await RunningAsync(name, cancellation) is { } running)
            {
                var now = new Count(waited, running.Copied, running.Unsaved?.Count);
                first ??= now;
                if (last is null || !now.IsSameAs(last)) last = now;
                step = WithBytes(step, running, first, now);
            }

            progress.Report(step);
            if (waited - (last?.At ?? TimeSpan.Zero) >= StallLimit) break;
        }

        throw new StageException(
            $"Snapshot {repository}/{name} is {seen?.State ?? "not listed"}, and has copied nothing for {Words.Span(StallLimit)}.",
            $"GET /_snapshot/{repository}/{name}/_status shows which shards; then {Advice.Snapshot}");
    }

    private static StageProgress WithBytes(StageProgress step, RunningSnapshot running, Count first, Count now)
    {
        var copiedSince = now.Copied - first.Copied;
        var left = copiedSince > 0 ? (now.At - first.At) * ((double)(running.Bytes - now.Copied) / copiedSince) : TimeSpan.Zero;
        return step with
        {
            Fraction = running.Bytes > 0 ? (double)now.Copied / running.Bytes : null,
            Detail = $"{Words.Size(now.Copied)} of {Words.Size(running.Bytes)}",
            Left = left > TimeSpan.Zero ? $"about {Words.Span(left)} left" : null,
        };
    }

    private async Task<RunningSnapshot?> RunningAsync(string name, CancellationToken cancellation)
    {
        try
        {
            return (await client.RunningSnapshotsAsync(cancellation)).FirstOrDefault(each => each.Name == name);
        }
        catch (ElasticsearchException busy) when (busy.IsTemporary)
        {
            // One slow data node fails this question, but not the snapshot.
            return null;
        }
    }

    /// <param name="At">From the start of the wait.</param>
    private sealed record Count(TimeSpan At, long Copied, int? UnsavedShards)
    {
        public bool IsSameAs(Count other) => this with { At = other.At } == other;
    }
}
