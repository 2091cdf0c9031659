namespace Quorum.Models.Elasticsearch;

/// <summary>What a master-eligible node keeps of the cluster state on disk: all but the routing table.</summary>
internal sealed record ClusterStateImage(
    string Uuid,
    string Name,
    long Term,
    long Version,
    IReadOnlyList<string> VotingConfiguration,
    IReadOnlyList<VotingExclusion> Exclusions,
    IReadOnlyDictionary<string, string> Persistent,
    IReadOnlyDictionary<string, string> Transient,
    IReadOnlyList<ShutdownRecord> Shutdowns,
    IReadOnlyList<SnapshotRepository> Repositories,
    IReadOnlyList<IndexImage> Indices,
    long LastAllocationId)
{
    /// <summary>Users and roles; absent in images of clusters without.</summary>
    public IReadOnlyDictionary<string, string> Security { get; init; } = new Dictionary<string, string>();

    public IReadOnlyDictionary<string, string>? Definitions { get; init; }

    public IReadOnlyList<SlmPolicy> SlmPolicies { get; init; } = [];

    /// <summary>Null in the images of earlier versions, as <see cref="SlmMode"/> is.</summary>
    public string? IlmMode { get; init; }

    public string? SlmMode { get; init; }
}

internal sealed record IndexImage(
    string Name, string Uuid, int Replicas, IReadOnlyDictionary<string, string> Settings,
    IReadOnlyList<ShardImage> Shards)
{
    /// <summary>Absent in images of earlier versions.</summary>
    public IndexOutline? Outline { get; init; }
}

internal sealed record ShardImage(long PrimaryTerm, long NextSequence, long Bytes, IReadOnlyList<long> InSync);

internal sealed partial class ClusterModel
{
    /// <summary>For writing at once: it shares the state's lists.</summary>
    public ClusterStateImage Capture(ClusterState state) => new(
        state.Uuid,
        state.Name,
        state.Term,
        state.Version,
        state.VotingConfiguration,
        state.VotingExclusions,
        state.Persistent,
        state.Transient,
        [.. state.Shutdowns.Values],
        [.. state.Repositories.Values],
        [.. state.Indices.Select(Capture)],
        _allocationIds)
    {
        Security = state.Security,
        Definitions = state.Definitions,
        SlmPolicies = [.. state.SlmPolicies.Values],
        IlmMode = state.IlmMode,
        SlmMode = state.SlmMode,
    };

    private static IndexImage Capture(IndexState index) =>
        new(index.Name, index.Uuid, index.Replicas, index.Settings, [.. index.Shards.Select(Capture)])
        {
            Outline = index.Outline,
        };

    private static ShardImage Capture(ShardGroup group) => new(group.PrimaryTerm, group.NextSequence, group.Bytes, group.InSync);

    /// <summary>
    /// Brings back a cluster from disk, as after a full cluster restart: without master, all copies unassigned. An older image than the
    /// known one is ignored.
    /// </summary>
    public void Restore(ClusterStateImage image)
    {
        _allocationIds = Math.Max(_allocationIds, image.LastAllocationId);
        if (_clusters.Find(c => c.Uuid == image.Uuid) is { } known)
        {
            if (known.Master is not null || (known.Term, known.Version).CompareTo((image.Term, image.Version)) >= 0) return;
            _clusters.Remove(known);
        }
        var state = new ClusterState(image.Uuid, image.Name)
        {
            Term = image.Term,
            Version = image.Version,
            VotingConfiguration = image.VotingConfiguration,
            IlmMode = image.IlmMode is "STOPPING" or "STOPPED" ? "STOPPED" : "RUNNING",
            SlmMode = image.SlmMode ?? "RUNNING",
        };
        state.VotingExclusions.AddRange(image.Exclusions);
        foreach (var (key, value) in image.Persistent) state.Persistent[key] = value;
        foreach (var (key, value) in image.Transient) state.Transient[key] = value;
        foreach (var (id, document) in image.Security) state.Security[id] = document;
        foreach (var (path, json) in image.Definitions?.AsEnumerable() ?? []) state.Definitions[path] = json;
        foreach (var record in image.Shutdowns) state.Shutdowns[record.NodeId] = record with { StartedAt = Now };
        foreach (var each in image.Repositories)
            state.Repositories[each.Name] = each with
            {
                Snapshots = [.. each.Snapshots.Select(snapshot => snapshot with { EndedAt = snapshot.EndedAt ?? snapshot.StartedAt })],
            };
        foreach (var policy in image.SlmPolicies) state.SlmPolicies[policy.Id] = policy;
        state.Indices.AddRange(image.Indices.Select(Restore));
        state.Allocation = AllocationSettings.From(state);
        _clusters.Add(state);
    }

    private IndexState Restore(IndexImage kept)
    {
        var index = new IndexState(kept.Name, kept.Uuid, kept.Shards.Count, kept.Replicas, Now);
        index.Outline = kept.Outline ?? IndexOutline.None;
        foreach (var (key, value) in kept.Settings) index.Settings[key] = value;
        // Folders from before indices had it.
        index.Settings.TryAdd(IndexState.CreatedSetting, "8521000");
        Parse(index);
        foreach (var (group, shard) in index.Shards.Zip(kept.Shards))
        {
            (group.PrimaryTerm, group.Bytes) = (shard.PrimaryTerm + 1, shard.Bytes);
            group.NextSequence = group.Acknowledged = shard.NextSequence;
            group.InSync.AddRange(shard.InSync);
            AddCopies(group, UnassignedReason.ClusterRecovered);
        }
        return index;
    }

    /// <summary>The routing entries that are missing, unassigned; the very first is the primary.</summary>
    private void AddCopies(ShardGroup group, UnassignedReason reason)
    {
        while (group.Copies.Count <= group.Index.Replicas)
            group.Copies.Add(new ShardCopy(group) { Primary = group.Copies.Count == 0, Reason = reason, UnassignedAt = Now });
    }
}
