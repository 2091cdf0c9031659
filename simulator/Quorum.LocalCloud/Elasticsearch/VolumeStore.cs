using System.Text;
using System.Text.Json;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Keeps volumes in their folders: <c>node.json</c> (identity, version, what was accepted last), <c>cluster.json</c> (the committed
/// metadata, on master-eligible nodes), and per copy a log of documents. A document is appended before its write is acknowledged, so that a
/// killed process loses none.
/// </summary>
internal sealed class VolumeStore : IDisposable
{
    private const string Folder = "quorum", NodeFile = "node.json", ClusterFile = "cluster.json";
    // Derived properties must not be written: a version refers to its oldest compatible version, which refers to its own, and so on.
    private static readonly JsonSerializerOptions Json = new() { IgnoreReadOnlyProperties = true };
    private readonly ClusterModel _model;
    private readonly Dictionary<Volume, string> _folders = [];
    private readonly Dictionary<StoredCopy, FileStream> _logs = [];
    private readonly Dictionary<Volume, NodeImage> _saved = [];

    public VolumeStore(ClusterModel model)
    {
        _model = model;
        model.DocumentStored = Append;
        model.VolumeOpened += volume => SaveNode(volume, []);
        model.MetadataChanged += Save;
    }

    /// <summary>The volume as its folder has it; an empty folder is an empty volume. Without a folder it lives in memory only.</summary>
    public Volume Open(string id, string? path)
    {
        var volume = new Volume(id);
        if (path is null) return volume;
        var folder = Path.Combine(path, Folder);
        Directory.CreateDirectory(folder);
        _folders[volume] = folder;
        var file = Path.Combine(folder, NodeFile);
        if (!File.Exists(file)) return volume;
        var kept = JsonSerializer.Deserialize<NodeImage>(File.ReadAllText(file), Json) ?? throw new JsonException($"{file} is empty");
        (volume.NodeId, volume.ClusterUuid, volume.AcceptedTerm, volume.AcceptedVersion, volume.VotingConfiguration) = (
            kept.NodeId,
            kept.ClusterUuid,
            kept.Term,
            kept.Version,
            kept.Voters);
        _saved[volume] = kept;
        if (kept.LastVersion is { } version)
            volume.LastVersion = ElasticsearchVersion.Parse(version);
        foreach (var image in kept.Copies)
        {
            var copy = volume.Store(image.IndexUuid, image.Shard);
            (copy.AllocationId, copy.Operations, copy.Bytes) = (image.AllocationId, image.Operations, image.Bytes);
            ReadLog(copy, LogPath(folder, copy.IndexUuid, copy.Shard));
        }
        var cluster = Path.Combine(folder, ClusterFile);
        if (File.Exists(cluster) && JsonSerializer.Deserialize<ClusterStateImage>(File.ReadAllText(cluster), Json) is { } state)
            _model.Restore(state);
        return volume;
    }

    /// <summary>Somebody deleted its files, or put another volume's there, while no node had it.</summary>
    public bool WasReplaced(Volume volume)
    {
        if (volume.IsEmpty || volume.LockedBy is not null || !_folders.TryGetValue(volume, out var folder))
            return false;

        var file = Path.Combine(folder, NodeFile);
        return !File.Exists(file)
            || JsonSerializer.Deserialize<NodeImage>(File.ReadAllText(file), Json)?.NodeId != volume.NodeId;
    }

    public void Dispose()
    {
        foreach (var log in _logs.Values) log.Dispose();
        _logs.Clear();
    }

    private static string LogPath(string folder, string indexUuid, int shard) => Path.Combine(folder, $"{indexUuid}-{shard}.log");

    private void ReadLog(StoredCopy copy, string path)
    {
        if (!File.Exists(path)) return;
        foreach (var line in File.ReadLines(path))
        {
            Document? document;
            // The last line of a killed process may be half a line; it was not acknowledged.
            try { document = JsonSerializer.Deserialize<Document>(line, Json); } catch (JsonException) { continue; }
            if (document is null) continue;
            copy.Apply(document, _model.Now);
            copy.Operations = Math.Max(copy.Operations, document.SequenceNumber + 1);
        }
        copy.Refresh();
    }

    private void Append(StoredCopy copy, Document document)
    {
        if (!_folders.TryGetValue(copy.Volume, out var folder)) return;
        if (!_logs.TryGetValue(copy, out var log))
        {
            var path = LogPath(folder, copy.IndexUuid, copy.Shard);
            // A copy that begins anew must not inherit what another copy of this shard once wrote here.
            _logs[copy] = log = new FileStream(
                path,
                copy.Documents.Count <= 1 ? FileMode.Create : FileMode.Append,
                FileAccess.Write,
                FileShare.ReadWrite | FileShare.Delete,
                bufferSize: 0);
            // An incomplete last line would swallow the next one.
            if (log.Position > 0) log.WriteByte((byte)'\n');
        }
        log.Write(Encoding.UTF8.GetBytes(JsonSerializer.Serialize(document, Json) + "\n"));
    }

    // New copies first, then the state that names them, and only then do old copies go: a kill in between leaves every shard a copy.
    private void Save(ClusterState state)
    {
        var nodes = _model.Nodes
            .Where(node => node.Cluster == state && _folders.ContainsKey(node.Volume))
            .Select(node => (node.Volume, node.Roles, Gone: Deleted(node.Volume)))
            .ToList();
        foreach (var (volume, _, gone) in nodes) SaveNode(volume, gone);
        byte[]? json = null;
        foreach (var (volume, roles, _) in nodes)
        {
            if (!roles.IsMasterEligible() || volume.AcceptedVersion != state.Version) continue;
            Write(Path.Combine(_folders[volume], ClusterFile), json ??= JsonSerializer.SerializeToUtf8Bytes(_model.Capture(state), Json));
        }
        foreach (var (volume, _, gone) in nodes) if (gone.Length > 0) SaveNode(volume, []);
        foreach (var (copy, log) in _logs)
        {
            if (copy.Volume.Find(copy.IndexUuid, copy.Shard) == copy) continue;
            log.Dispose();
            _logs.Remove(copy);
            DeleteLog(copy.Volume, copy.IndexUuid, copy.Shard);
        }
        foreach (var (volume, _, gone) in nodes) foreach (var copy in gone) DeleteLog(volume, copy.IndexUuid, copy.Shard);
    }

    private CopyImage[] Deleted(Volume volume) => Array.FindAll(_saved[volume].Copies, c => volume.Find(c.IndexUuid, c.Shard) is null);

    private void DeleteLog(Volume volume, string indexUuid, int shard)
    {
        var path = LogPath(_folders[volume], indexUuid, shard);
        if (volume.Find(indexUuid, shard) is null && File.Exists(path)) File.Delete(path);
    }

    /// <param name="gone">Deleted copies that must still be listed.</param>
    private void SaveNode(Volume volume, CopyImage[] gone)
    {
        if (!_folders.TryGetValue(volume, out var folder) || volume.NodeId is null)
            return;
        var image = new NodeImage(
            volume.NodeId,
            volume.LastVersion?.ToString(),
            volume.ClusterUuid,
            volume.AcceptedTerm,
            volume.AcceptedVersion,
            [.. volume.VotingConfiguration],
            [.. volume.Copies.Select(c => new CopyImage(c.IndexUuid, c.Shard, c.AllocationId, c.Operations, c.Bytes)), .. gone]);
        // Term and version change all the time, and count in elections only.
        if (volume.LockedBy?.Roles.IsMasterEligible() == false && _saved.GetValueOrDefault(volume)?.HoldsTheSameAs(image) == true) return;
        Write(Path.Combine(folder, NodeFile), JsonSerializer.SerializeToUtf8Bytes(image, Json));
        _saved[volume] = image;
    }

    private static void Write(string path, byte[] json)
    {
        var temporary = path + ".new";
        File.WriteAllBytes(temporary, json);
        // Hashes of passwords are in it.
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(temporary, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        OwnFile.Replace(temporary, path);
    }

    private sealed record NodeImage(
        string NodeId,
        string? LastVersion,
        string? ClusterUuid,
        long Term,
        long Version,
        string[] Voters,
        CopyImage[] Copies)
    {
        public bool HoldsTheSameAs(NodeImage other) =>
            (LastVersion, ClusterUuid) == (other.LastVersion, other.ClusterUuid)
            && Voters.SequenceEqual(other.Voters)
            && Copies.SequenceEqual(other.Copies);
    }

    private sealed record CopyImage(string IndexUuid, int Shard, long AllocationId, long Operations, long Bytes);
}
