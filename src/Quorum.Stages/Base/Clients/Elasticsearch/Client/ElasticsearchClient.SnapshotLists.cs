using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part lists snapshots in pages. Each snapshot lists all its indices, so a complete listing can be hundreds of megabytes.
internal sealed partial class ElasticsearchClient
{
    internal const string AllSnapshots = "_all";

    private const int InitialSummaryPageSize = 50, InitialContentPageSize = 8, MaxSnapshotsPerPage = 500;
    private const string IndexNamesParameter = "index_names";

    private const string SummaryFields = "next,snapshots.snapshot,snapshots.state,snapshots.version,snapshots.start_time_in_millis"
        + ",snapshots.end_time_in_millis,snapshots.include_global_state,snapshots.shards,snapshots.metadata.policy";

    /// <summary>
    /// True for versions before 8.3, which reject <c>index_names=false</c>. There, only <c>filter_path</c> can omit the index names.
    /// </summary>
    private bool _alwaysListsIndices;

    /// <param name="name">The snapshot name. The result is empty if no such snapshot exists.</param>
    internal async Task<IReadOnlyList<SnapshotInfo>> SnapshotsAsync(string repository, string name, CancellationToken cancellation) =>
        await NewestFirstAsync<WireSnapshot>(repository, name, withIndices: true, cancellation)
            .Select(each => InfoOf(repository, each))
            .Reverse()
            .ToListAsync(cancellation);

    /// <summary>Lists snapshots without their indices, newest first. Pages are fetched only as the caller enumerates them.</summary>
    /// <param name="names">Names and patterns, joined by commas.</param>
    internal IAsyncEnumerable<SnapshotInfo> SnapshotHeadsAsync(string repository, string names, CancellationToken cancellation) =>
        NewestFirstAsync<WireSnapshot>(repository, names, withIndices: false, cancellation).Select(each => InfoOf(repository, each));

    /// <summary>
    /// Lists the snapshots that started since the given time, newest first and without their indices. It sends a single request instead of
    /// paging, because Elasticsearch would read every snapshot in the repository again for each page.
    /// </summary>
    internal async Task<List<SnapshotInfo>> SnapshotSummariesSinceAsync(
        string repository, DateTimeOffset since, CancellationToken cancellation)
    {
        var path = $"/_snapshot/{Escape(repository)}/{AllSnapshots}?sort=start_time&from_sort_value={since.ToUnixTimeMilliseconds()}";
        var listed = Parse<WireSnapshotPage<WireSnapshot>>(await ListSummariesAsync(path, cancellation)).Snapshots ?? [];
        return [.. listed.Select(each => InfoOf(repository, each)).Reverse()];
    }

    /// <summary>Lists the names of the snapshots by the policy that took them. A repository that is not registered has none.</summary>
    internal async Task<ILookup<string?, string>> SnapshotsByPolicyAsync(string repository, CancellationToken cancellation)
    {
        var isRegistered = (await RepositoriesAsync(cancellation)).Any(each => each.Name == repository);
        var snapshots = isRegistered ? await SnapshotSummariesSinceAsync(repository, DateTimeOffset.UnixEpoch, cancellation) : [];
        return snapshots.ToLookup(snapshot => snapshot.Policy, snapshot => snapshot.Snapshot);
    }

    /// <summary>
    /// Lists the names of the finished snapshots. This reads only the repository's index, so it includes the snapshots that cannot be read,
    /// which the paged listings omit.
    /// </summary>
    internal async Task<List<string>> SnapshotNamesAsync(string repository, CancellationToken cancellation)
    {
        var path = $"/_snapshot/{Escape(repository)}/{AllSnapshots}?verbose=false&filter_path=snapshots.snapshot,snapshots.state";
        var listed = Parse<WireSnapshotPage<WireSnapshotName>>(await ListAsync(path, cancellation)).Snapshots ?? [];
        return [.. listed.Where(each => each.State != SnapshotStates.InProgress).Select(each => each.Snapshot)];
    }

    /// <summary>
    /// Finds out why a listing has omitted a snapshot. The repository's index has each snapshot's start time, so Elasticsearch does not try
    /// to read a snapshot that started before the given time.
    /// </summary>
    /// <returns>The cause, or null if the snapshot has been deleted or started earlier.</returns>
    internal async Task<string?> WhyUnlistedAsync(string repository, string snapshot, long sinceMillis, CancellationToken cancellation)
    {
        try
        {
            var path = $"{SnapshotPath(repository, snapshot)}?sort=start_time&from_sort_value={sinceMillis}";
            var page = Parse<WireSnapshotPage<WireSnapshot>>(await ListSummariesAsync(path, cancellation));
            return page.Snapshots is [_, ..] ? "the repository failed for a moment" : null;
        }
        catch (ElasticsearchException failure) when (failure.Status is HttpStatusCode.NotFound or HttpStatusCode.InternalServerError)
        {
            // A snapshot whose file is lost also gets 404, but with a cause.
            return failure is { Status: HttpStatusCode.NotFound, Cause: null } ? null : failure.Reason;
        }
    }

    /// <param name="snapshot">A snapshot's name. Null lists all snapshots, without the sizes of their indices.</param>
    public async Task<IReadOnlyList<SnapshotContent>> SnapshotContentsAsync(
        string repository, string? snapshot, CancellationToken cancellation)
    {
        if (snapshot is null) return await ContentsOfAsync(repository, AllSnapshots, cancellation).Reverse().ToListAsync(cancellation);

        var path = $"{SnapshotPath(repository, snapshot)}?index_details=true";
        return (await GetAsync<WireSnapshotPage<SnapshotContent>>(path, cancellation, RepositoryTime)).Snapshots ?? [];
    }

    /// <summary>Lists snapshots with their indices but without sizes, the newest first.</summary>
    internal IAsyncEnumerable<SnapshotContent> ContentsOfAsync(string repository, string names, CancellationToken cancellation) =>
        NewestFirstAsync<SnapshotContent>(repository, names, withIndices: true, cancellation)
            // Index names are interned to save memory, because most snapshots contain the same indices.
            .Select(each => each with { Indices = [.. each.Indices.Select(string.Intern)] });

    private static SnapshotInfo InfoOf(string repository, WireSnapshot snapshot) =>
        new(repository, snapshot.Snapshot, snapshot.State, Time(snapshot.EndTimeInMillis))
        {
            Indices = snapshot.Indices ?? [],
            Version = snapshot.Version ?? "",
            Started = Time(snapshot.StartTimeInMillis),
            Shards = snapshot.Shards?.Total ?? 0,
            FailedShards = snapshot.Shards?.Failed ?? 0,
            Incomplete = [.. (snapshot.Failures ?? []).Select(failure => failure.Index).Distinct()],
            FirstFailure = snapshot.Failures?.FirstOrDefault()?.Reason?.Split('\n')[0],
            LacksGlobalState = snapshot.IncludeGlobalState == false,
            Policy = snapshot.Metadata?["policy"]?.ToString(),
        };

    private async IAsyncEnumerable<T> NewestFirstAsync<T>(
        string repository, string names, bool withIndices, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var basePath = $"{SnapshotPath(repository, names)}?ignore_unavailable=true&sort=start_time&order=desc";
        var (size, after) = (withIndices ? InitialContentPageSize : InitialSummaryPageSize, "");
        while (true)
        {
            var path = $"{basePath}&size={size}{after}";
            var response = withIndices ? await ListAsync(path, cancellation) : await ListSummariesAsync(path, cancellation);
            var page = Parse<WireSnapshotPage<T>>(response);
            foreach (var snapshot in page.Snapshots ?? []) yield return snapshot;
            if (page is not { Next: { } next, Snapshots.Count: > 0 and var count }) yield break;

            size = PageSize.ItemsThatFit(count, response.Bytes.Length, MaxSnapshotsPerPage);
            after = $"&after={Escape(next)}";
        }
    }

    private async Task<ElasticsearchAnswer> ListSummariesAsync(string path, CancellationToken cancellation)
    {
        var filtered = $"{path}&filter_path={SummaryFields}";
        try
        {
            if (!_alwaysListsIndices) return await ListAsync($"{filtered}&{IndexNamesParameter}=false", cancellation);
        }
        catch (ElasticsearchException old) when (old.Status == HttpStatusCode.BadRequest && old.Reason.Contains(IndexNamesParameter))
        {
            _alwaysListsIndices = true;
        }

        return await ListAsync(filtered, cancellation);
    }

    private Task<ElasticsearchAnswer> ListAsync(string path, CancellationToken cancellation) =>
        _transport.SendAsync(new(HttpMethod.Get, path) { Waits = RepositoryTime }, cancellation);

    private sealed record WireSnapshotPage<T>(List<T>? Snapshots = null, string? Next = null);

    private sealed record WireSnapshotName(string Snapshot, string? State = null);

    private sealed record WireShardFailure(string Index, string? Reason = null);

    private sealed record WireSnapshot(
        string Snapshot, string State, long? StartTimeInMillis = null, long? EndTimeInMillis = null, List<string>? Indices = null,
        string? Version = null, WireSearched? Shards = null, List<WireShardFailure>? Failures = null, bool? IncludeGlobalState = null,
        JsonObject? Metadata = null);
}
