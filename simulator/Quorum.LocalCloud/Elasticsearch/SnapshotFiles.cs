using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Ecs;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// The files of <c>fs</c> repositories: one per snapshot in the folder that the repository's location is mounted from, so that a snapshot
/// outlives nodes, volumes and this process as a real one does. A location is read as the node's container sees it: below <c>path.repo</c>,
/// through the task's mounts.
/// </summary>
/// <param name="launchOf">The task a node runs in; null once it has ended.</param>
/// <param name="bucketOf">Folder that plays a bucket, for a task whose role may use it; else null.</param>
internal sealed class SnapshotFiles(
    Func<ElasticsearchNode, TaskLaunch?> launchOf, Func<TaskLaunch, SnapshotRepository, string?> bucketOf, Func<DateTimeOffset> now)
{
    private const string Bucket = "s3://", InfoExtension = ".info", StateExtension = ".state";

    /// <summary>The file that stands for a snapshot's summary. A listing of snapshots fails if it is damaged.</summary>
    private const string SummaryExtension = ".dat";

    // Derived properties of values would be written and never read.
    private static readonly JsonSerializerOptions Json = new() { IgnoreReadOnlyProperties = true };

    /// <summary>What each running snapshot has saved of its indices, by the snapshot's UUID.</summary>
    private readonly Dictionary<string, IReadOnlyList<SnapshotIndex>> _running = [];

    /// <summary>Of an <c>fs</c> repository the path, of an <c>s3</c> one <c>s3://bucket</c>.</summary>
    private static string LocationOf(SnapshotRepository repository) =>
        repository.Type == "s3" ? Bucket + repository.Settings["bucket"] : repository.Settings["location"];

    /// <summary>Checks and reads a location as the server does when a repository is put.</summary>
    /// <exception cref="RestError">In Elasticsearch's words: <c>path.repo</c> does not cover it.</exception>
    public static void CheckLocation(ElasticsearchNode node, SnapshotRepository repository)
    {
        if (repository.Type == "s3") return;
        var (location, roots) = (LocationOf(repository), Roots(node));
        if (Array.Exists(roots, root => Within(FullPath(location, roots), root))) return;
        var covered = roots.Length == 0 ? " because this setting is empty" : $": [{string.Join(", ", roots)}]";
        throw new RestError(
            500,
            "repository_exception",
            $"[{repository.Name}] location [{location}] doesn't match any of the locations specified by path.repo{covered}");
    }

    /// <summary>
    /// Writes through the master and looks through every node, as <c>_verify</c> does; a location that nodes do not share fails here.
    /// </summary>
    public void Verify(SnapshotRepository repository, ClusterState state)
    {
        var (master, location) = (state.Master!, LocationOf(repository));
        var seed = $"tests-{Guid.NewGuid():N}";
        var written = Folder(master, repository)
            ?? throw Unverified($"store location [{location}] is not accessible on the node [{{{master.Name}}}]");
        try
        {
            Directory.CreateDirectory(written);
            File.WriteAllText(Path.Combine(written, seed), repository.Name);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RestError(
                500,
                "repository_verification_exception",
                $"[{repository.Name}] path [{location}] is not accessible on master node",
                CausedBy("i_o_exception", e.Message));
        }
        try
        {
            var blind = state.Nodes
                .Where(node => Folder(node, repository) is not { } folder || !File.Exists(Path.Combine(folder, seed)))
                .ToArray();
            if (blind.Length > 0) throw Unverified($"[{string.Join(", ", blind.Select(node => $"[{node.Id}, '{NotShared(node)}']"))}]");
        }
        finally
        {
            File.Delete(Path.Combine(written, seed));
        }

        string NotShared(ElasticsearchNode node) =>
            $"RemoteTransportException[[{node.Name}]]; nested: RepositoryVerificationException[[{repository.Name}] "
            + $"a file written by master to the store [{location}] cannot be accessed on the node [{{{node.Name}}}]. "
            + $"This might indicate that the store [{location}] is not shared between this node and the master node]";

        RestError Unverified(string reason) => new(500, "repository_verification_exception", $"[{repository.Name}] {reason}");
    }

    public void Save(
        ElasticsearchNode node, SnapshotRepository repository, Snapshot snapshot, IReadOnlyList<SnapshotIndex> content, SnapshotState state)
    {
        var path = PathOf(node, repository, snapshot);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        _running[snapshot.Uuid] = content;
        WriteContent(path, content);
        File.WriteAllText(Path.ChangeExtension(path, SummaryExtension), snapshot.Name);
        File.WriteAllText(path + StateExtension, JsonSerializer.Serialize(state with { StartedMillis = now().ToUnixTimeMilliseconds() }));
        // Hashes of passwords are in it.
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path + StateExtension, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        WriteInfo(path, snapshot);
    }

    /// <summary>
    /// Saves the metadata as it is at the end of a snapshot. The list of indices and their documents are those of its start, so a new index
    /// is missing, although its predecessor is saved as rolled over. An index that was deleted meanwhile is dropped without a failure.
    /// </summary>
    internal Snapshot Finish(ClusterState state, Snapshot snapshot)
    {
        if (!_running.Remove(snapshot.Uuid, out var atStart) || FindWriter(state, snapshot) is not var (node, repository)) return snapshot;

        var path = PathOf(node, repository, snapshot);
        if (!File.Exists(path + StateExtension)) return snapshot;

        var saved = ReadState(node, repository, snapshot);
        var started = state.ShardSnapshots.Where(each => each.Snapshot == snapshot).Select(each => each.Shard.Index);
        var surviving = started.Intersect(state.Indices).ToDictionary(index => index.Name);
        var content = atStart.Where(index => surviving.ContainsKey(index.Name) || !saved.AllowsPartial).Select(WithMetadata).ToList();
        var finished = snapshot with
        {
            Indices = [.. content.Select(index => index.Name)],
            Shards = content.Sum(index => index.Documents.Count),
        };
        if (!content.SequenceEqual(atStart))
        {
            WriteContent(path, content);
            WriteInfo(path, finished);
        }

        var finalState = saved with
        {
            Global = saved.Global is null ? null : ClusterModel.StateOf(state).Global,
            Streams = [.. saved.Streams!.Intersect(finished.Indices.Select(Rest.StreamOf).OfType<string>())],
            Lacking = saved.Lacking.IntersectBy(finished.Indices, index => index.Key).ToDictionary(),
        };
        File.WriteAllText(path + StateExtension, JsonSerializer.Serialize(finalState));
        return finished;

        SnapshotIndex WithMetadata(SnapshotIndex index)
        {
            if (!surviving.TryGetValue(index.Name, out var live)) return index;
            if (live.Outline == index.Outline && live.Replicas == index.Replicas && live.Settings.SequenceEqual(index.Settings))
                return index;

            return index with { Replicas = live.Replicas, Settings = live.Settings.ToDictionary(), Outline = live.Outline };
        }
    }

    /// <returns>The error with which a listing of this snapshot fails, or null if its summary can be read.</returns>
    internal RestError? FindReadError(ElasticsearchNode node, SnapshotRepository repository, Snapshot snapshot)
    {
        var summary = Path.ChangeExtension(PathOf(node, repository, snapshot), SummaryExtension);
        if (!File.Exists(summary) || File.ReadAllText(summary) == snapshot.Name) return null;

        return new(
            500,
            "snapshot_exception",
            $"[{repository.Name}:{snapshot.Name}/{snapshot.Uuid}] Snapshot could not be read",
            CausedBy("corrupt_state_exception", "codec header mismatch"));
    }

    /// <summary>
    /// Returns true if the files of all snapshots were deleted behind the cluster's back, which disables a repository. Backups are exempt:
    /// they lie outside the embedded AWS's folder, so a copy of that folder lacks them, and must still work.
    /// </summary>
    internal bool IsDisabled(ElasticsearchNode node, SnapshotRepository repository) =>
        repository.Snapshots.Count > 0
        && Folder(node, repository) is not null
        && MountOf(node, repository)?.HoldsBackups() != true
        && !repository.Snapshots.Exists(snapshot => File.Exists(PathOf(node, repository, snapshot)));

    internal void RequireEnabled(ElasticsearchNode node, SnapshotRepository repository)
    {
        if (!IsDisabled(node, repository)) return;

        throw new RestError(
            500,
            "repository_exception",
            $"[{repository.Name}] The repository has been disabled to prevent data corruption "
                + "because its contents were found not to match its expected state.");
    }

    private static (string, JsonNode?) CausedBy(string type, string reason) =>
        ("caused_by", new JsonObject { ["type"] = type, ["reason"] = reason });

    private static void WriteContent(string path, IReadOnlyList<SnapshotIndex> content)
    {
        File.WriteAllText(path + ".new", JsonSerializer.Serialize(content, Json));
        OwnFile.Replace(path + ".new", path);
    }

    private static void WriteInfo(string path, Snapshot snapshot) =>
        File.WriteAllText(path + InfoExtension, JsonSerializer.Serialize(snapshot with { EndedAt = snapshot.StartedAt }, Json));

    /// <summary>Returns the repository of a running snapshot, and a node that can write there.</summary>
    private (ElasticsearchNode Node, SnapshotRepository Repository)? FindWriter(ClusterState state, Snapshot snapshot)
    {
        var repository = state.Repositories.Values.FirstOrDefault(each => each.Snapshots.Contains(snapshot));
        var node = repository is null ? null : state.Nodes.Find(each => each.Alive && Folder(each, repository) is not null);
        return node is null ? null : (node, repository!);
    }

    /// <summary>The snapshots at the repository's location, whichever cluster took them.</summary>
    /// <returns>Null when the node cannot read there.</returns>
    public List<Snapshot>? Find(ElasticsearchNode node, SnapshotRepository repository) =>
        Folder(node, repository) is not { } folder ? null
        : !Directory.Exists(folder) ? []
        : [.. Directory.GetFiles(folder, $"*{InfoExtension}").Select(ReadInfo).OrderBy(snapshot => snapshot.StartedAt)];

    /// <summary>A snapshot of an earlier version of this program has only indices.</summary>
    public SnapshotState ReadState(ElasticsearchNode node, SnapshotRepository repository, Snapshot snapshot) =>
        PathOf(node, repository, snapshot) is var path && File.Exists(path + StateExtension)
            ? JsonSerializer.Deserialize<SnapshotState>(File.ReadAllText(path + StateExtension))!
            : new() { StartedMillis = new DateTimeOffset(File.GetLastWriteTimeUtc(path)).ToUnixTimeMilliseconds() };

    /// <summary>Notes that a running snapshot will lack a shard.</summary>
    internal void NoteFailure(ClusterState state, ShardSnapshot failed)
    {
        if (FindWriter(state, failed.Snapshot) is not var (node, repository)) return;

        var kept = ReadState(node, repository, failed.Snapshot);
        var lacking = kept.Lacking.ToDictionary();
        var index = failed.Shard.Index.Name;
        lacking[index] = [.. lacking.GetValueOrDefault(index, []).Union([failed.Shard.Number])];
        var path = PathOf(node, repository, failed.Snapshot);
        File.WriteAllText(path + StateExtension, JsonSerializer.Serialize(kept with { Lacking = lacking }));
    }

    private static Snapshot ReadInfo(string file) => JsonSerializer.Deserialize<Snapshot>(File.ReadAllText(file), Json)!;

    public static void RequireWritable(SnapshotRepository repository)
    {
        if (repository.IsReadOnly()) throw new RestError(400, "repository_exception", $"[{repository.Name}] repository is readonly");
    }

    /// <exception cref="RestError">The file is gone or broken: the snapshot is listed and cannot be restored.</exception>
    public IReadOnlyList<SnapshotIndex> Read(ElasticsearchNode node, SnapshotRepository repository, Snapshot snapshot)
    {
        try
        {
            return JsonSerializer.Deserialize<SnapshotIndex[]>(File.ReadAllText(PathOf(node, repository, snapshot)), Json)
                ?? throw new JsonException("null");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new RestError(
                500,
                "snapshot_exception",
                $"[{repository.Name}:{snapshot.Name}/{snapshot.Uuid}] failed to read snapshot: {e.Message}");
        }
    }

    public void Delete(ElasticsearchNode node, SnapshotRepository repository, Snapshot snapshot)
    {
        _running.Remove(snapshot.Uuid);
        File.Delete(Path.ChangeExtension(PathOf(node, repository, snapshot), SummaryExtension));
        File.Delete(PathOf(node, repository, snapshot) + InfoExtension);
        File.Delete(PathOf(node, repository, snapshot) + StateExtension);
        File.Delete(PathOf(node, repository, snapshot));
    }

    private string PathOf(ElasticsearchNode node, SnapshotRepository repository, Snapshot snapshot) =>
        Path.Combine(
            Folder(node, repository)
                ?? throw new RestError(500, "repository_exception", $"location [{LocationOf(repository)}] is not mounted on {node.Name}"),
            $"snap-{snapshot.Uuid}.json");

    /// <summary>Folder of this machine that the node's container sees at this path; null when nothing is mounted there.</summary>
    private string? Folder(ElasticsearchNode node, SnapshotRepository repository)
    {
        if (launchOf(node) is not { } launch) return null;
        if (repository.Type == "s3") return bucketOf(launch, repository);
        var full = FullPath(LocationOf(repository), Roots(node));
        var mount = MountOf(node, repository);
        return mount is null || launch.HostFolder(mount) is not { } host
            ? null
            : Path.Join(host, full[mount.ContainerPath.TrimEnd('/').Length..]);
    }

    private LaunchMount? MountOf(ElasticsearchNode node, SnapshotRepository repository)
    {
        var full = FullPath(LocationOf(repository), Roots(node));
        return launchOf(node)?.Mounts.Where(each => Within(full, each.ContainerPath)).MaxBy(each => each.ContainerPath.Length);
    }

    // A relative location is below the first folder of path.repo. It is a path in a Linux container: on Windows, Path would add a drive.
    private static string FullPath(string location, string[] roots)
    {
        var whole = location.StartsWith('/') || roots.Length == 0 ? location : $"{roots[0]}/{location}";
        var parts = new Stack<string>();
        foreach (var part in whole.Split(['/', Path.DirectorySeparatorChar], StringSplitOptions.RemoveEmptyEntries))
        {
            if (part == "..") parts.TryPop(out _);
            else if (part != ".") parts.Push(part);
        }
        return $"/{string.Join('/', parts.Reverse())}";
    }

    private static string[] Roots(ElasticsearchNode node) =>
        (node.Start.Settings.GetValueOrDefault("path.repo") ?? "")
            .Trim('[', ']')
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static bool Within(string path, string root) =>
        path == root || path.StartsWith(root.TrimEnd('/') + "/", StringComparison.Ordinal);
}
