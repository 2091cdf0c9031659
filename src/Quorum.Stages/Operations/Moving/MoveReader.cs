using System.Net;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;

namespace Quorum.Operations.Moving;

/// <summary>Builds the plan for a MoveIn run from the old cluster's snapshots and the current state of both clusters.</summary>
internal sealed class MoveReader(ElasticsearchClient client, RestoreSource source, MoveRequest request, CancellationToken cancellation)
{
    private string Repository => source.Repository.Name;

    /// <param name="knownIndices">The settings of all indices of this cluster, if the caller has just read them.</param>
    public async Task<MovePlan> ReadAsync(OldCluster? old, IReadOnlyList<IndexSettings>? knownIndices)
    {
        // Send these requests in parallel to shorten the downtime: applications cannot write during the final run of a migration.
        var oldStateTask = old?.ReadAsync(request, cancellation);
        var localIndicesTask = old is null ? null : client.DescribeIndicesAsync(names: null, cancellation);
        var snapshotsTask = ListSnapshotsAsync();
        var targetTask = RestoreSite.ReadAsync(client, cancellation, knownIndices);
        await Task.WhenAll(oldStateTask ?? Task.CompletedTask, localIndicesTask ?? Task.CompletedTask, snapshotsTask, targetTask);

        var chosen = MoveSnapshot.Choose(await snapshotsTask, request);
        var target = await targetTask;
        MoveSnapshot.RequireReadable(chosen, target.Oldest);

        var (sizes, primaries) = await Concurrently.BothAsync(
            client.SnapshotContentsAsync(Repository, chosen.Snapshot, cancellation),
            client.PrimaryStatisticsAsync(target.Indices.Values.Where(index => request.Selects(index.Name)), cancellation));
        return new(request, source.Key, sizes.Single(), target, primaries)
        {
            OldCluster = oldStateTask is null ? null : await oldStateTask,
            LocalIndices = localIndicesTask is null ? [] : await localIndicesTask,
            Previous = SnapshotGap.Before(chosen, await snapshotsTask).FirstOrDefault(),
            IndicesInAnySnapshot = (await snapshotsTask).SelectMany(CompleteIndices).ToHashSet(),
        };
    }

    private static IEnumerable<string> CompleteIndices(SnapshotContent snapshot) =>
        snapshot.IsRestorable ? snapshot.Indices.Except(snapshot.Failures.Select(failure => failure.Index)) : [];

    private async Task<IReadOnlyList<SnapshotContent>> ListSnapshotsAsync()
    {
        try
        {
            var unreadable = new UnreadableSnapshots(client, Repository);
            var listing = client.ContentsOfAsync(Repository, ElasticsearchClient.AllSnapshots, cancellation);
            var newestFirst = await unreadable.ListAsync(listing, each => each.Snapshot, request.Snapshot, cancellation);
            var newest = newestFirst.Find(each => request.Snapshot is null && each.IsRestorable && request.NamesIn(each).Count > 0);
            var refusal = await unreadable.FindNewerAsync(request.Snapshot, newest, "--move-snapshot", before: null, cancellation);
            return refusal is null ? newestFirst : throw new MoveRefusedException(refusal.What, refusal.Remedy);
        }
        catch (ElasticsearchException e) when (e.Status is HttpStatusCode.InternalServerError or HttpStatusCode.BadRequest)
        {
            throw new StageException(
                $"The nodes cannot read the snapshots in {request.From}: {e.Cause ?? e.Reason}",
                $"check the bucket's region, policy and encryption key: {Advice.Docs("move-in")}\n"
                    + $"if OpenSearch took the snapshots, see {MoveSnapshot.OpenSearchPage}");
        }
    }
}
