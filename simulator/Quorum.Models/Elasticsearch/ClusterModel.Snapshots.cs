namespace Quorum.Models.Elasticsearch;

// Repositories, snapshots, snapshot policies, users and roles. The model stores these only in the cluster state.
internal sealed partial class ClusterModel
{
    private static readonly ElasticsearchVersion FirstToPauseSnapshots = new(8, 13, 0), FirstToKeepIlmMode = new(8, 7, 0);

    /// <summary>Saves the metadata of a snapshot whose shards are all saved, and returns the snapshot as the repository lists it.</summary>
    public Func<ClusterState, Snapshot, Snapshot> FinishSnapshot { get; set; } = (_, snapshot) => snapshot;

    /// <summary>Adds a repository or replaces its settings; its snapshots stay.</summary>
    public UpdateOutcome PutRepository(ElasticsearchNode viaNode, SnapshotRepository repository) => Update(viaNode, state =>
        state.Repositories[repository.Name] = repository.IsReadOnly()
            ? repository
            : repository with { Snapshots = state.Repositories.GetValueOrDefault(repository.Name)?.Snapshots ?? repository.Snapshots });

    public UpdateOutcome DeleteRepository(ElasticsearchNode viaNode, string name) =>
        Update(viaNode, state => state.Repositories.Remove(name));

    /// <summary>
    /// Returns the cluster state to store in a snapshot. Serialize the result immediately, because it shares its dictionaries with the live
    /// state.
    /// </summary>
    public static SnapshotState StateOf(ClusterState state) => new(
        new(state.Persistent, state.Definitions, state.SlmPolicies) { Shutdowns = state.Shutdowns, IlmMode = state.IlmMode },
        state.Security.Count > 0 ? state.Security : null);

    /// <summary>Restores cluster state from a snapshot. Each restored part replaces the current part; nothing is merged.</summary>
    public UpdateOutcome RestoreState(ElasticsearchNode viaNode, SnapshotState saved)
    {
        var outcome = Update(viaNode, state =>
        {
            Replace(state.Security, saved.Security);
            if (saved.Security is not null) SecurityVersions.BeginTerm(state);
            Replace(state.Persistent, saved.Global?.Persistent);
            Replace(state.Definitions, saved.Global?.Definitions);
            Replace(state.SlmPolicies, saved.Global?.SlmPolicies);
            Replace(state.Shutdowns, saved.Global?.Shutdowns);
            if (viaNode.Version < FirstToKeepIlmMode && saved.Global?.IlmMode is { } mode) state.IlmMode = mode;
        });
        // An empty settings update causes the restored settings to take effect.
        return outcome == UpdateOutcome.Done && saved.Global is not null ? PutSettings(viaNode, null) : outcome;

        static void Replace<T>(IDictionary<string, T> current, IReadOnlyDictionary<string, T>? replacement)
        {
            if (replacement is null) return;
            current.Clear();
            foreach (var pair in replacement) current.Add(pair);
        }
    }

    /// <summary>Discards the data of a shard that has no primary, so that an empty primary can be allocated.</summary>
    public UpdateOutcome AllocateEmptyPrimary(ElasticsearchNode viaNode, ShardGroup shard) =>
        Update(viaNode, reroute: true, change: state =>
        {
            foreach (var node in state.Nodes) node.Volume.Remove(shard.Index.Uuid, shard.Number);
            shard.InSync.Clear();
            shard.Bytes = shard.NextSequence = shard.Acknowledged = 0;
        });

    public static long BytesOf(SnapshotIndex index) => index.Documents.Where(shard => shard.Count > 0)
        .Sum(shard => StoredCopy.SegmentOverhead + shard.Sum(document => (long)document.Source.Length + DocumentOverhead));

    /// <summary>Returns what a snapshot of these indices would contain now: the live documents of each primary, refreshed or not.</summary>
    public static IReadOnlyList<SnapshotIndex> SnapshotContent(IEnumerable<IndexState> indices)
    {
        return [.. indices.Select(index =>
            new SnapshotIndex(
                index.Name, index.Replicas, new Dictionary<string, string>(index.Settings),
                [.. index.Shards.Select(LiveDocuments)])
            {
                Outline = index.Outline,
            })];

        // A restore preserves the sequence number of the last write, even if that write was a deletion.
        static IReadOnlyList<Document> LiveDocuments(ShardGroup group) =>
        [
            .. (group.Primary.Stored?.Documents.Values ?? [])
                .Where(document => !document.Deleted || document.SequenceNumber == group.NextSequence - 1),
        ];
    }

    /// <summary>Adds or replaces a snapshot lifecycle policy.</summary>
    public UpdateOutcome PutSlmPolicy(ElasticsearchNode viaNode, SlmPolicy policy) =>
        Update(viaNode, state => state.SlmPolicies[policy.Id] = policy);

    public UpdateOutcome DeleteSlmPolicy(ElasticsearchNode viaNode, SlmPolicy policy) =>
        Update(viaNode, state => state.SlmPolicies.Remove(policy.Id));

    /// <summary>Sets the SLM mode to <c>RUNNING</c> or <c>STOPPED</c>, which controls whether scheduled snapshots are taken.</summary>
    public UpdateOutcome SetSlmMode(ElasticsearchNode viaNode, string mode) => Update(viaNode, state => state.SlmMode = mode);

    /// <summary>Starts a snapshot that completes after <paramref name="duration"/> plus any time that it spends paused.</summary>
    /// <param name="indices">The indices to include, or null for all indices.</param>
    public Snapshot? StartSnapshot(
        ElasticsearchNode viaNode,
        string repository,
        string name,
        TimeSpan duration,
        IReadOnlyList<IndexState>? indices = null,
        string? policy = null)
    {
        if (!HasMaster(viaNode) || !CanCommit(viaNode.Cluster!) || !viaNode.Cluster!.Repositories.TryGetValue(repository, out var target))
            return null;
        var state = viaNode.Cluster;
        indices ??= state.Indices;
        var snapshot = new Snapshot(
            name,
            NewId(),
            [.. indices.Select(index => index.Name)],
            indices.Sum(index => index.Shards.Length),
            state.Nodes.Min(node => node.Version),
            Now,
            null,
            policy);
        target.Snapshots.Add(snapshot);
        var shards = indices.SelectMany(index => index.Shards).ToList();
        state.ShardSnapshots.AddRange(
            shards.Select((shard, order) => new ShardSnapshot(snapshot, shard, duration * (order + 1) / shards.Count)));
        Commit(state, metadata: true);
        PauseOrResumeSnapshots(state);
        _queue.After(duration, () => EndIfSaved(state, snapshot));
        return snapshot;
    }

    private void EndIfSaved(ClusterState state, Snapshot snapshot)
    {
        if (Unsaved(state).Any(each => each.Snapshot == snapshot)) return;

        var repositorySnapshots = state.Repositories.Values.Select(each => each.Snapshots).FirstOrDefault(each => each.Contains(snapshot));
        var finished = repositorySnapshots is null ? null : FinishSnapshot(state, snapshot);
        state.ShardSnapshots.RemoveAll(each => each.Snapshot == snapshot);
        if (finished is null) return;

        repositorySnapshots![repositorySnapshots.IndexOf(snapshot)] = finished with { EndedAt = Now };
        if (CanCommit(state)) Commit(state, metadata: true); else Touch();
        // The snapshot has finished, so the primaries that it included can relocate again.
        Reroute(state);
    }

    private void PauseOrResumeSnapshots(ClusterState state)
    {
        foreach (var shard in state.ShardSnapshots)
        {
            if (MustPause(state, shard))
            {
                shard.PausedAt ??= Now;
            }
            else if (shard.PausedAt is { } since)
            {
                shard.EndsAt += Now - since;
                shard.PausedAt = null;
                _queue.After(shard.EndsAt - Now, () => EndIfSaved(state, shard.Snapshot));
            }
        }
    }

    /// <summary>Returns whether a shard snapshot must pause because the primary is relocating or its node is marked for removal.</summary>
    private bool MustPause(ClusterState state, ShardSnapshot snapshot)
    {
        if (snapshot.HasFailed || snapshot.Done(Now) >= 1 || snapshot.Shard.Primary is not { Node: { } node } primary) return false;

        var isLeaving = IsRemoved(state, node) && node.Version >= FirstToPauseSnapshots;
        return (isLeaving || primary.State == CopyState.Relocating) && state.Indices.Contains(snapshot.Shard.Index);
    }

    public UpdateOutcome DeleteSnapshot(ElasticsearchNode viaNode, SnapshotRepository repository, Snapshot snapshot) =>
        Update(viaNode, state =>
        {
            repository.Snapshots.Remove(snapshot);
            state.ShardSnapshots.RemoveAll(each => each.Snapshot == snapshot);
        });

    /// <summary>Returns the shards that running snapshots have not saved yet.</summary>
    public IEnumerable<ShardSnapshot> Unsaved(ClusterState state) =>
        state.ShardSnapshots.Where(each => !each.HasFailed && each.Done(Now) < 1);

    /// <summary>Raised when a primary is lost before a running snapshot has saved it. The snapshot will finish as PARTIAL.</summary>
    public event Action<ClusterState, ShardSnapshot>? ShardSnapshotFailed;

    private void FailSnapshotsOf(ClusterState state, ShardGroup shard)
    {
        foreach (var unsaved in Unsaved(state).Where(each => each.Shard == shard))
        {
            unsaved.HasFailed = true;
            ShardSnapshotFailed?.Invoke(state, unsaved);
        }
    }

    public static bool SnapshotRunning(ClusterState state)
    {
        foreach (var repository in state.Repositories.Values)
            foreach (var snapshot in repository.Snapshots)
                if (snapshot.EndedAt is null) return true;
        return false;
    }

    /// <summary>Stores a user or a role.</summary>
    /// <param name="document">The definition of the user or role, or null to delete it.</param>
    public UpdateOutcome PutSecurity(ElasticsearchNode viaNode, string id, string? document) => Update(viaNode, state =>
    {
        SecurityVersions.Count(state, id, document);
        if (document is null) state.Security.Remove(id);
        else state.Security[id] = document;
    });
}
