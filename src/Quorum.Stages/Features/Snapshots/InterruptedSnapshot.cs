using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots;

/// <summary>
/// Takes a new snapshot if a roll restarted a node during a snapshot and left that snapshot partial. A roll normally waits for a running
/// snapshot, but there are three exceptions: the roll is a rollback, backups run back to back, or the snapshot starts just before the node
/// stops.
/// </summary>
internal sealed class InterruptedSnapshot(ClusterSnapshots snapshots)
{
    private const string Reason = "after-roll";

    /// <summary>Starts a replacement snapshot after a failed roll. Does not wait for it, so that the failure is reported at once.</summary>
    public async Task BeginReplacementAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (await snapshots.NewestIfPartialAsync(cancellation) is not { } partialName) return;

        var replacement = await snapshots.BeginAsync(Reason, indices: null, notes: null, cancellation);
        progress.Report(new($"snapshot {partialName}", $"did not save all shards, so the new snapshot {replacement} was started"));
    }

    /// <summary>Takes a replacement snapshot after a successful roll. If the snapshot fails, the outcome only gets a warning.</summary>
    public async Task<StageOutcome> ReplaceAsync(StageOutcome outcome, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        string? partialName = null;
        try
        {
            partialName = await snapshots.NewestIfPartialAsync(cancellation);
            if (partialName is null) return outcome;

            var complete = await snapshots.TakeOrAdoptAsync(Reason, progress, cancellation);
            return outcome.Warn($"snapshot {partialName} did not save all shards, so the complete snapshot {complete.Snapshot} was taken");
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            // A missing or unreadable repository is ignored here, because the smoke test reports it.
            return partialName is null
                ? outcome
                : outcome.Warn($"snapshot {partialName} did not save all shards, and the attempt to replace it failed too. "
                    + $"{failure.Message} Take a new snapshot: {Advice.Snapshot}");
        }
    }
}
