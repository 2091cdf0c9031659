using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Snapshots;

namespace Quorum.Features.Snapshots.Restore;

/// <summary>
/// Compares a restored index with its original, document by document. It tries the newest snapshot first. When the
/// index has changed since, it takes a new snapshot of it, so that both can be compared exactly.
/// </summary>
internal sealed class RestoreComparison(
    ElasticsearchClient client, ClusterSnapshots snapshots, RepositoryGoal goal, IClock clock)
{
    /// <summary>
    /// Begins the name of each restored index, so that the leftovers of an interrupted drill are found.
    /// </summary>
    public const string Prefix = "quorum-restored-";

    private const int Tries = 3;

    /// <summary>Returns false on a cluster that nobody has written to yet, which has nothing to restore.</summary>
    public async Task<bool> HasDocumentsAsync(CancellationToken cancellation)
    {
        foreach (var index in await ComparableAsync(cancellation))
        {
            if (await client.CountAsync(index, cancellation) > 0) return true;
        }

        return false;
    }

    /// <param name="wanted">
    /// An index. Null chooses the largest one in the newest snapshot that a drill can read.
    /// </param>
    /// <exception cref="StageException">There is nothing to restore, or the restored index differs.</exception>
    public async Task<Result> RunAsync(
        string? wanted, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        try
        {
            var listing = snapshots.NewestAsync(cancellation);
            await RemoveLeftoversAsync(progress, cancellation);
            var newest = await listing ?? await snapshots.TakeAsync("drill", null, progress, cancellation);
            var index = wanted is null ? await ChooseAsync(newest, cancellation) : Require(newest, wanted);

            var same = await CompareAsync(newest, index, progress, cancellation);
            if (same is not null) return same;

            for (var attempt = 1; attempt <= Tries; attempt++)
            {
                var exact = await CompareWithOwnSnapshotAsync(index, progress, cancellation);
                if (exact is not null) return exact with { DiffersFrom = newest.Snapshot };
            }

            throw new StageException(
                $"Index {index} was written to during each of {Tries} snapshots, "
                    + "so that it cannot be compared with the restored one.",
                $"choose an index that nobody writes to: {Advice.To("RestoreDrill").With("--drill-index", "NAME")}");
        }
        catch (ElasticsearchException e)
        {
            throw new StageException(
                $"The restore drill stopped: {e.Message}", $"{Advice.Again} first removes {Prefix}*", e);
        }
    }

    private async Task RemoveLeftoversAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var indices = await client.IndexSettingsAsync(cancellation);
        foreach (var left in indices.Where(each => each.Name.StartsWith(Prefix, StringComparison.Ordinal)))
        {
            progress.Report(new(left.Name, "removing", Detail: "left by an interrupted drill"));
            await client.DeleteIndexAsync(left.Name, cancellation);
        }
    }

    private static string Require(SnapshotInfo snapshot, string wanted)
    {
        if (snapshot.Indices.Contains(wanted)) return wanted;

        throw new StageException(
            $"Snapshot {snapshot.Snapshot} holds no index {wanted}; "
                + $"it holds: {Words.List(snapshot.Indices, none: "nothing")}.",
            $"name one of them, or {Advice.Snapshot} first");
    }

    private async Task<string> ChooseAsync(SnapshotInfo snapshot, CancellationToken cancellation)
    {
        var comparable = await ComparableAsync(cancellation);
        var candidates = await Task.WhenAll(snapshot.Indices.Where(comparable.Contains).Select(CountAsync));
        var largest = candidates
            .Where(each => each.Count is > 0 and <= IndexDigest.MostDocuments)
            .OrderByDescending(each => each.Count)
            .ThenBy(each => each.Index, StringComparer.Ordinal)
            .Select(each => each.Index)
            .FirstOrDefault();
        if (largest is not null) return largest;

        throw new StageException(
            $"Snapshot {snapshot.Snapshot} holds no index with 1 to {IndexDigest.MostDocuments} documents "
                + $"that is still there; it holds: {Words.List(snapshot.Indices, none: "nothing")}.",
            $"{Advice.Snapshot} takes one of what there is now");

        async Task<(string Index, long Count)> CountAsync(string index) =>
            (index, await client.CountAsync(index, cancellation));
    }

    // A closed index cannot be read. A snapshot holds only a reference to a mounted index.
    private async Task<HashSet<string>> ComparableAsync(CancellationToken cancellation) =>
    [
        .. from index in await client.IndexSettingsAsync(cancellation)
           where index is { IsClosed: false, IsMounted: false } && !index.Name.StartsWith('.')
           select index.Name,
    ];

    /// <returns>
    /// Null for a difference. It proves nothing, because the index may have changed since the snapshot.
    /// </returns>
    private async Task<Result?> CompareAsync(
        SnapshotInfo snapshot, string index, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var restored = await RestoredAsync(snapshot, index, progress, cancellation);
        var live = await LiveAsync(index, progress, cancellation);
        return live == restored.Digest ? new Result(snapshot.Snapshot, index, live, restored.Took) : null;
    }

    /// <returns>Null when the index was written to during the snapshot.</returns>
    private async Task<Result?> CompareWithOwnSnapshotAsync(
        string index, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var before = await LiveAsync(index, progress, cancellation);
        var own = await snapshots.TakeAsync("drill", index, progress, cancellation);
        try
        {
            if (await LiveAsync(index, progress, cancellation) != before) return null;

            var (digest, took) = await RestoredAsync(own, index, progress, cancellation);
            if (digest == before) return new Result(own.Snapshot, index, digest, took);

            // The index did not change during the snapshot, so a difference means that data was lost or damaged.
            throw new StageException(
                $"{index} restored from {own.Snapshot} differs from the original: {digest.Count} documents instead of "
                    + $"{before.Count}, checksum {digest.Sha256} instead of {before.Sha256}.",
                "do not rely on this repository's snapshots until the cause is known; "
                    + $"POST /_snapshot/{goal.Name}/_verify_integrity (8.16 on) checks the whole repository");
        }
        finally
        {
            await client.DeleteSnapshotAsync(goal.Name, own.Snapshot, CancellationToken.None);
        }
    }

    private async Task<IndexDigest> LiveAsync(
        string index, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        progress.Report(new(index, "reading"));
        return await IndexDigest.ReadAsync(client, index, cancellation);
    }

    private async Task<(IndexDigest Digest, TimeSpan Took)> RestoredAsync(
        SnapshotInfo snapshot, string index, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        // A hidden or a backing index begins with a dot. The restored one must not look like a system index.
        var name = Prefix + index.TrimStart('.');
        var started = clock.Now;
        try
        {
            progress.Report(new(name, "restoring", Detail: $"{index} of {snapshot.Snapshot}"));
            await client.RestoreAsync(goal.Name, snapshot.Snapshot, new([index], name), cancellation);

            // Replicas are copied from the primaries, and prove nothing about the snapshot.
            await new RestoreWatch(client, clock, progress).PrimariesAsync([name], cancellation);
            var took = clock.Now - started;
            return (await IndexDigest.ReadAsync(client, name, cancellation), took);
        }
        finally
        {
            progress.Report(new(name, "removing"));
            await client.DeleteIndexAsync(name, CancellationToken.None);
        }
    }

    /// <param name="DiffersFrom">
    /// The newest snapshot, if the index has changed since and a new one was compared.
    /// </param>
    public sealed record Result(
        string Snapshot, string Index, IndexDigest Digest, TimeSpan Took, string? DiffersFrom = null);
}
