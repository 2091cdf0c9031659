using System.Text.Json;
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
public sealed class SnapshotFiles(
    Func<ElasticsearchNode, TaskLaunch?> launchOf, Func<TaskLaunch, SnapshotRepository, string?> bucketOf, Func<DateTimeOffset> now)
{
    private const string Bucket = "s3://", InfoExtension = ".info", StateExtension = ".state";

    // Derived properties of values would be written and never read.
    private static readonly JsonSerializerOptions Json = new() { IgnoreReadOnlyProperties = true };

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
            throw Unverified($"path [{location}] is not accessible on master node: {e.Message}");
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
        File.WriteAllText(path + ".new", JsonSerializer.Serialize(content, Json));
        OwnFile.Replace(path + ".new", path);
        File.WriteAllText(path + StateExtension, JsonSerializer.Serialize(state with { StartedMillis = now().ToUnixTimeMilliseconds() }));
        // Hashes of passwords are in it.
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path + StateExtension, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.WriteAllText(path + InfoExtension, JsonSerializer.Serialize(snapshot with { EndedAt = snapshot.StartedAt }, Json));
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
        var repository = state.Repositories.Values.FirstOrDefault(each => each.Snapshots.Contains(failed.Snapshot));
        var node = repository is null ? null : state.Nodes.Find(each => each.Alive && Folder(each, repository) is not null);
        if (node is null) return;

        var kept = ReadState(node, repository!, failed.Snapshot);
        var lacking = kept.Lacking.ToDictionary();
        var index = failed.Shard.Index.Name;
        lacking[index] = [.. lacking.GetValueOrDefault(index, []).Union([failed.Shard.Number])];
        var path = PathOf(node, repository!, failed.Snapshot);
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
        var mount = launch.Mounts.Where(each => Within(full, each.ContainerPath)).MaxBy(each => each.ContainerPath.Length);
        return mount is null || launch.HostFolder(mount) is not { } host
            ? null
            : Path.Join(host, full[mount.ContainerPath.TrimEnd('/').Length..]);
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
