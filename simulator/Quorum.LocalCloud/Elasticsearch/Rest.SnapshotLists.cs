using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Listing snapshots, and their status.
internal sealed partial class Rest
{
    private const string NoPrimary = "primary shard is not allocated";
    private const int SortKeyDigits = 15;
    private static readonly ElasticsearchVersion IndexNamesParamSince = new(8, 3, 0);
    private static readonly string[] SortingParameters = ["size", "after", "from_sort_value"];

    /// <summary>
    /// The largest number of snapshots that a single list request has read. A real node reads one repository object for each matching
    /// snapshot, regardless of the page size.
    /// </summary>
    internal int MostSnapshotsRead { get; set; }

    // A read-only repository is read again for every request, because another cluster writes to it.
    private List<Snapshot> SnapshotsOf(ClusterState state, SnapshotRepository repository) => !repository.IsReadOnly()
        ? repository.Snapshots
        : files.Find(state.Master!, repository)
            ?? throw new RestError(500, "repository_exception", $"[{repository.Name}] Could not determine repository generation");

    /// <summary>Lists snapshots from the repository's index alone, so it includes those whose own files cannot be read.</summary>
    private object SnapshotNames(RestCall call, ClusterState state)
    {
        if (Array.Find(SortingParameters, name => call.Query(name) is not null) is { } parameter)
            throw RestError.Invalid($"can't use {parameter} with verbose=false");

        var found = FindSnapshots(call, state).OrderBy(each => each.Snapshot.Name, StringComparer.Ordinal).ToList();
        var snapshots = found.ConvertAll(each => new
        {
            snapshot = each.Snapshot.Name,
            uuid = each.Snapshot.Uuid,
            repository = each.Repository.Name,
            indices = each.Snapshot.Indices,
            data_streams = Array.Empty<string>(),
            state = StateOf(each.Snapshot, files.ReadState(call.Node, each.Repository, each.Snapshot)),
        });
        return new { snapshots, total = found.Count, remaining = 0 };
    }

    private static string StateOf(Snapshot snapshot, SnapshotState savedState) =>
        snapshot.EndedAt is null ? "IN_PROGRESS" : savedState.Lacking.Count > 0 ? "PARTIAL" : "SUCCESS";

    /// <summary>Returns the snapshots that the request's path specifies, each with its repository.</summary>
    private IEnumerable<(SnapshotRepository Repository, Snapshot Snapshot)> FindSnapshots(RestCall call, ClusterState state)
    {
        // A request without a snapshot name selects the snapshots that are in progress.
        var name = call["snapshot"] ?? "_current";
        foreach (var repository in name == "_current" ? [] : FindRepositories(call, state)) files.RequireEnabled(call.Node, repository);

        var found = FindRepositories(call, state)
            .Where(repository => name != "_current" || !repository.IsReadOnly())
            .SelectMany(repository => SnapshotsOf(state, repository).Select(snapshot => (Repository: repository, Snapshot: snapshot)))
            .Where(each => Matches(name.Split(','), each.Snapshot.Name)
                || name == "_current" && each.Snapshot.EndedAt is null)
            .ToArray();
        return found.Length > 0 || name == "_current" || !IsExplicitName(name) || call.Flag("ignore_unavailable")
            ? found
            : throw new RestError(404, "snapshot_missing_exception", $"[{call["repository"]}:{name}] is missing");
    }

    private object Snapshots(RestCall call, ClusterState state)
    {
        if (call.Query("index_names") is not null && call.Node.Version < IndexNamesParamSince)
            throw RestError.Argument($"request [{call.Path}] contains unrecognized parameter: [index_names]");
        if (call.Query("sort") is not (null or "start_time")) throw RestError.NotModelled(call, $"sort={call.Query("sort")}");
        if (!call.Flag("verbose", otherwise: true)) return SnapshotNames(call, state);

        // The token for the next page is the sort key of this page's last snapshot, so paging works even if that snapshot is deleted.
        var isDescending = call.Query("order") == "desc";
        var withSortKeys = FindSnapshots(call, state).Select(each => (each.Repository, each.Snapshot, SortKey: SortKeyOf(each)));
        var found = withSortKeys.OrderBy(each => each.SortKey, StringComparer.Ordinal).ToList();
        if (call.Query("from_sort_value") is { } from)
        {
            if (call.Query("after") is not null) throw RestError.Invalid("can't use after and from_sort_value simultaneously");
            if (isDescending) throw RestError.NotModelled(call, "from_sort_value with order=desc");
            found.RemoveAll(each => string.CompareOrdinal(each.SortKey, from.PadLeft(SortKeyDigits, '0')) < 0);
        }

        MostSnapshotsRead = Math.Max(MostSnapshotsRead, found.Count);
        found.RemoveAll(each => IsSkippedAsUnreadable(each.Repository, each.Snapshot));
        if (isDescending) found.Reverse();

        var rest = call.Query("after") is { } after
            ? found.FindAll(each => string.CompareOrdinal(each.SortKey, after) * (isDescending ? -1 : 1) > 0)
            : found;
        var page = rest.Take(int.TryParse(call.Query("size"), out var size) && size > 0 ? size : rest.Count).ToList();
        return new
        {
            snapshots = page.ConvertAll(each => DescribeSnapshot(call, each.Repository, each.Snapshot)),
            next = page.Count < rest.Count ? page[^1].SortKey : null,
            total = found.Count,
            remaining = rest.Count - page.Count,
        };

        bool IsSkippedAsUnreadable(SnapshotRepository repository, Snapshot snapshot)
        {
            if (files.FindReadError(call.Node, repository, snapshot) is not { } error) return false;
            return call.Flag("ignore_unavailable") ? true : throw error;
        }

        string SortKeyOf((SnapshotRepository Repository, Snapshot Snapshot) each) =>
            $"{files.ReadState(call.Node, each.Repository, each.Snapshot).StartedMillis:D15}-{each.Snapshot.Name}";
    }

    private object DescribeSnapshot(RestCall call, SnapshotRepository repository, Snapshot snapshot)
    {
        var (ended, savedState) = (snapshot.EndedAt, files.ReadState(call.Node, repository, snapshot));
        var failures = savedState.Lacking
            .SelectMany(each => each.Value, (each, shard) => new { index = each.Key, shard_id = shard, reason = NoPrimary })
            .ToList();
        var failed = failures.Count;

        // The model's clock restarts with each process. For a snapshot from an earlier process, its start and end times on that clock are
        // only good for calculating the duration.
        var duration = (long)((ended ?? snapshot.StartedAt) - snapshot.StartedAt).TotalMilliseconds;
        return new
        {
            snapshot = snapshot.Name,
            uuid = snapshot.Uuid,
            repository = repository.Name,
            version = $"{snapshot.Version}",
            indices = call.Flag("index_names", true) ? snapshot.Indices : null,
            index_details = !call.Flag("index_details") ? null : files.Read(call.Node, repository, snapshot).ToDictionary(
                index => index.Name,
                index => new
                {
                    shard_count = index.Documents.Count,
                    size_in_bytes = ClusterModel.BytesOf(index),
                    max_segments_per_shard = Math.Sign(ClusterModel.BytesOf(index)),
                }),
            data_streams = StreamsOf(snapshot, savedState),
            include_global_state = savedState.Global is not null,
            feature_states = Features(snapshot, savedState).Select(feature => new { feature_name = feature.Key, indices = feature }),
            state = StateOf(snapshot, savedState),
            start_time = Iso(DateTimeOffset.FromUnixTimeMilliseconds(savedState.StartedMillis) - world.Epoch),
            start_time_in_millis = savedState.StartedMillis,
            end_time_in_millis = ended is null ? 0 : savedState.StartedMillis + duration,
            duration_in_millis = duration,
            failures,
            shards = new { total = snapshot.Shards, failed, successful = ended is null ? 0 : snapshot.Shards - failed },
            metadata = MetadataOf(snapshot, savedState),
        };
    }

    private static JsonNode? MetadataOf(Snapshot snapshot, SnapshotState savedState)
    {
        var metadata = JsonNode.Parse(savedState.Metadata ?? "null");
        if (snapshot.Policy is null) return metadata;

        metadata ??= new JsonObject();
        metadata["policy"] = snapshot.Policy;
        return metadata;
    }

    /// <summary>Returns the indices of each feature state in the snapshot.</summary>
    private static ILookup<string, string> Features(Snapshot snapshot, SnapshotState savedState) =>
        snapshot.Indices.Where(IsKibanaIndex)
            .Concat(savedState.Security is null ? [] : [SecurityDocuments.Index])
            .ToLookup(index => IsKibanaIndex(index) ? KibanaFeature : SecurityFeature);

    private static bool IsKibanaIndex(string index) => index.StartsWith(".kibana_", StringComparison.Ordinal);

    private object SnapshotStatus(RestCall call, ClusterState state) =>
        new { snapshots = FindSnapshots(call, state).Select(each => StatusOf(state, each.Repository, each.Snapshot)) };

    /// <summary>
    /// Returns the status of a snapshot. The simulator reports sizes and per-shard details only while the snapshot is running.
    /// </summary>
    private object StatusOf(ClusterState state, SnapshotRepository repository, Snapshot snapshot)
    {
        var shards = state.ShardSnapshots.FindAll(each => each.Snapshot == snapshot);
        var unsaved = shards.Count(each => each.Done(model.Now) < 1);
        var copied = (long)shards.Sum(each => each.Shard.Bytes * each.Done(model.Now));
        var isRunning = snapshot.EndedAt is null;
        return new
        {
            snapshot = snapshot.Name,
            repository = repository.Name,
            uuid = snapshot.Uuid,
            state = isRunning ? "STARTED" : "SUCCESS",
            shards_stats = new
            {
                initializing = 0,
                started = unsaved,
                finalizing = 0,
                done = snapshot.Shards - unsaved,
                failed = 0,
                total = snapshot.Shards,
            },
            stats = !isRunning ? null : new
            {
                incremental = new { file_count = shards.Count, size_in_bytes = shards.Sum(each => each.Shard.Bytes) },
                processed = unsaved == 0 ? null : new { file_count = shards.Count - unsaved, size_in_bytes = copied },
            },
            indices = !isRunning ? null : shards.GroupBy(each => each.Shard.Index.Name).ToDictionary(index => index.Key, Stages),
        };

        object Stages(IEnumerable<ShardSnapshot> index) => new { shards = index.ToDictionary(each => $"{each.Shard.Number}", Stage) };

        object Stage(ShardSnapshot shard) => new { stage = shard.HasFailed ? "FAILURE" : shard.Done(model.Now) < 1 ? "STARTED" : "DONE" };
    }
}
