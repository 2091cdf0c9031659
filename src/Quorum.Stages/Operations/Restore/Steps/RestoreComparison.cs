using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;

namespace Quorum.Operations.Restore.Steps;

/// <summary>
/// Restores an index from the newest full snapshot, and compares the copy with the original, document by document. If the original has
/// changed since that snapshot, the comparison is repeated with a new snapshot.
/// </summary>
internal sealed class RestoreComparison(
    ElasticsearchClient client, ClusterSnapshots snapshots, RepositoryGoal goal, IClock clock)
{
    /// <summary>The name prefix of the indices that a restore drill creates. The next drill uses it to find leftover indices.</summary>
    public const string Prefix = "quorum-restored-";

    private const int MaxAttempts = 3;

    /// <param name="requestedName">The index or data stream to test, or null to let <see cref="DrillChoice"/> choose.</param>
    /// <param name="allowsEmptyCluster">True to return an empty result instead of failing if the cluster has no data.</param>
    /// <exception cref="StageException">There is nothing to restore, or a restored index differs.</exception>
    public async Task<List<Result>> RunAllAsync(
        string? requestedName, bool allowsEmptyCluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        try
        {
            await RemoveLeftoversAsync(progress, cancellation);
            var choice = await DrillChoice.ReadAsync(client, cancellation);
            if (allowsEmptyCluster && !await choice.HasDataAsync(cancellation)) return [];

            var newest = await snapshots.NewestAsync(cancellation)
                ?? await snapshots.TakeAsync("first", null, progress, cancellation);
            var results = new List<Result>();
            foreach (var kind in (await choice.ChooseAsync(newest, requestedName, cancellation)).GroupBy(each => each.Stream is null))
            {
                if (await VerifyOneOfAsync(newest, kind, choice, progress, cancellation) is { } result) results.Add(result);
            }

            if (results is [])
                throw new StageException(
                    "The drill verified nothing, because something else deleted, closed or replaced the indices that it was testing.",
                    $"repeat the drill, which chooses its indices again: {Advice.Rerun}");
            if (requestedName is null || results.Find(result => !result.IsCompared) is not { } uncompared) return results;

            throw new StageException(
                $"Index {uncompared.Index} was written to during each of {MaxAttempts} snapshots, "
                + $"so it cannot be compared with its restored copy.",
                $"choose an index that nobody writes to: {Advice.To("RestoreDrill").With("--drill-index", "NAME")}");
        }
        catch (ElasticsearchException e)
        {
            throw new StageException(
                $"The restore drill stopped: {e.Message}",
                $"repeat the drill, which first removes leftover {Prefix}* indices: {Advice.Rerun}",
                e);
        }
    }

    private async Task RemoveLeftoversAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        const string why = "left by an interrupted drill";
        var (indices, drillSnapshots) = await Concurrently.BothAsync(
            client.IndexSettingsAsync(Prefix, cancellation),
            client.SnapshotHeadsAsync(goal.Name, "quorum-drill-*", cancellation).ToListAsync(cancellation).AsTask());

        foreach (var leftover in indices)
        {
            progress.Report(new(leftover.Name, "removing", Detail: why));
            await client.DeleteIndexAsync(leftover.Name, cancellation);
        }

        // Keep a drill snapshot that includes the global state, because it may be the cluster's only full snapshot.
        foreach (var leftover in drillSnapshots.Where(each => each.LacksGlobalState))
        {
            progress.Report(new(leftover.Snapshot, "removing", Detail: why));
            await client.DeleteSnapshotAsync(goal.Name, leftover.Snapshot, cancellation);
        }
    }

    /// <summary>
    /// Restores and verifies one of the candidate indices. Tries the next candidate if an index disappears during the drill or is written
    /// to constantly.
    /// </summary>
    /// <returns>Null if all candidates have disappeared.</returns>
    private async Task<Result?> VerifyOneOfAsync(
        SnapshotInfo newest,
        IEnumerable<DrillCandidate> candidates,
        DrillChoice choice,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        Result? uncompared = null;
        foreach (var candidate in candidates)
        {
            try
            {
                var result = await VerifyAsync(newest, candidate, progress, cancellation) with { Stream = candidate.Stream };
                if (result.IsCompared) return result;

                uncompared ??= result;
            }
            catch (Exception failure) when (failure.IsClusterFailure)
            {
                if (await choice.IsUnchangedAsync(candidate.Index, cancellation)) throw;

                progress.Report(new(candidate.Index, "skipped", Detail: "it was deleted, closed or replaced during the drill"));
            }
        }

        return uncompared;
    }

    private async Task<Result> VerifyAsync(
        SnapshotInfo newest, DrillCandidate candidate, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var index = candidate.Index;
        if (candidate.DocumentCount > IndexDigest.MostDocuments) await RequireDiskSpaceAsync(newest, candidate, cancellation);

        // If this copy differs from the original, the snapshot may still be intact: the original may have changed since it was taken.
        var restored = await RestoreAndDigestAsync(newest, index, progress, cancellation);
        if (await ReadLiveDigestAsync(index, progress, cancellation) == restored.Digest)
            return new(newest.Snapshot, index, restored.Digest, restored.Duration);

        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            var retried = await CompareWithNewSnapshotAsync(candidate, progress, cancellation);
            if (retried is not null) return retried with { DiffersFrom = newest.Snapshot };
        }

        return new(newest.Snapshot, index, restored.Digest, restored.Duration) { IsCompared = false };
    }

    private async Task RequireDiskSpaceAsync(SnapshotInfo snapshot, DrillCandidate candidate, CancellationToken cancellation)
    {
        var target = await RestoreSite.ReadAsync(client, cancellation);
        var content = (await client.SnapshotContentsAsync(goal.Name, snapshot.Snapshot, cancellation)).Single();
        var shortage = target.Lacks(content, [new(candidate.Index, candidate.Index, candidate.Stream)]).FirstOrDefault();
        if (shortage is null) return;

        throw new StageException(
            $"The drill did not restore {candidate.Index}: {shortage}.",
            $"choose a smaller index: {Advice.To("RestoreDrill").With("--drill-index", "NAME")}");
    }

    /// <returns>Null if writes during the snapshot made a comparison impossible.</returns>
    private async Task<Result?> CompareWithNewSnapshotAsync(
        DrillCandidate candidate, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var index = candidate.Index;
        var before = await ReadLiveDigestAsync(index, progress, cancellation);
        var snapshot = await snapshots.TakeAsync("drill", index, progress, cancellation);
        try
        {
            var after = await ReadLiveDigestAsync(index, progress, cancellation);
            if (after != before && !candidate.IsWriteIndex) return null;

            var (digest, duration) = await RestoreAndDigestAsync(snapshot, index, progress, cancellation);
            var result = new Result(snapshot.Snapshot, index, digest, duration);
            if (digest == before || digest == after) return result;

            // A data stream may receive writes all the time, but documents are only added. The restored document count must therefore lie
            // between the original's counts before and after the snapshot.
            var isCountInRange = before.Count <= digest.Count && digest.Count <= after.Count;
            if (after != before)
                return isCountInRange ? result with { LiveCountRange = $"{before.Count} and {after.Count}" } : null;

            // The index did not change during the snapshot, so a difference means that data was lost or damaged.
            throw new StageException(
                $"{index} restored from {snapshot.Snapshot} differs from the original: {Words.Count(digest.Count, "document")} instead of "
                    + $"{before.Count}, checksum {digest.Sha256} instead of {before.Sha256}.",
                "do not rely on this repository's snapshots until the cause is known; "
                    + $"on 8.16 or later, check the entire repository with POST /_snapshot/{goal.Name}/_verify_integrity");
        }
        finally
        {
            await client.DeleteSnapshotAsync(goal.Name, snapshot.Snapshot, CancellationToken.None);
        }
    }

    private Task<IndexDigest> ReadLiveDigestAsync(string index, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        progress.Report(new(index, "reading"));
        return IndexDigest.ReadUpToAsync(client, index, IndexDigest.MostDocuments, cancellation);
    }

    private async Task<(IndexDigest Digest, TimeSpan Duration)> RestoreAndDigestAsync(
        SnapshotInfo snapshot, string index, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        // Remove the leading dot of a hidden or backing index, so that the restored copy does not look like a system index.
        var name = Prefix + index.TrimStart('.');
        var started = clock.Now;
        try
        {
            progress.Report(new(name, "restoring", Detail: $"{index} from {snapshot.Snapshot}"));
            await client.RestoreAsync(goal.Name, snapshot.Snapshot, new([index], name), cancellation);

            // Wait only for the primary shards. Replicas are copied from the primaries, so they do not test the snapshot.
            await new RestoreWatch(client, clock, progress).PrimariesAsync([name], cancellation);
            var duration = clock.Now - started;
            return (await IndexDigest.ReadUpToAsync(client, name, IndexDigest.MostDocuments, cancellation), duration);
        }
        finally
        {
            progress.Report(new(name, "removing"));
            await client.DeleteIndexAsync(name, CancellationToken.None);
        }
    }

    /// <summary>The result of test-restoring one index and comparing the copy with the live index.</summary>
    /// <param name="DiffersFrom">The snapshot that was tried first, if the test had to be repeated with a new snapshot. This happens when
    /// the first copy differs from the live index, usually because of later writes.</param>
    public sealed record Result(
        string Snapshot, string Index, IndexDigest Digest, TimeSpan Duration, string? DiffersFrom = null)
    {
        /// <summary>The data stream that the index backs, or null.</summary>
        public string? Stream { get; init; }

        /// <summary>
        /// The live index's document counts before and after the snapshot, such as "100 and 120". Set when ongoing writes prevent an exact
        /// comparison. The restored copy's count must then lie in this range.
        /// </summary>
        public string? LiveCountRange { get; init; }

        /// <summary>
        /// False if constant writes to the original index prevented a comparison with the restored copy. Even then, Elasticsearch has
        /// verified each restored file.
        /// </summary>
        public bool IsCompared { get; init; } = true;

        public string ComparisonText => this switch
        {
            { IsCompared: false } => "not compared, because the original is written to all the time",
            { LiveCountRange: not null } =>
                $"within the expected range (the original had between {LiveCountRange} documents during the snapshot)",
            { Digest.Sha256: "" } => "as many as the original (too many for a checksum)",
            _ => "the same checksum as the original",
        };
    }
}
