namespace Quorum.Models.Elasticsearch;

// Decides when the host process must write the cluster state to disk. A change requested by a client is saved before it is acknowledged.
// Joins and recoveries are saved in batches, because there are thousands of them and they are repeated after a crash.
internal sealed partial class ClusterModel
{
    private static readonly TimeSpan SaveDelay = TimeSpan.FromSeconds(1);

    private HashSet<ClusterState>? _deferredSaves;

    /// <summary>
    /// Raised when the persistent part of the cluster state has changed and must be saved now. The cluster may have no master at that time.
    /// </summary>
    public event Action<ClusterState>? MetadataChanged;

    /// <summary>
    /// Applies all changes of one request and then saves the state once. Saving after each index would take quadratic time.
    /// </summary>
    public T WithSingleSave<T>(Func<T> changes)
    {
        if (_deferredSaves is not null) return changes();

        var changed = _deferredSaves = [];
        try
        {
            return changes();
        }
        finally
        {
            _deferredSaves = null;
            foreach (var state in changed) Save(state);
        }
    }

    /// <param name="recoveredShard">The shard whose in-sync set has changed. No write to this shard is acknowledged until the set is
    /// saved.</param>
    private void CommitAndSaveSoon(ClusterState state, ShardGroup? recoveredShard = null)
    {
        Commit(state, metadata: false);
        if (MetadataChanged is null) return;
        if (recoveredShard is not null) state.Unsaved.Add(recoveredShard);
        state.SaveTimer ??= _queue.After(SaveDelay, () => Save(state));
    }

    private void Save(ClusterState state)
    {
        _deferredSaves?.Add(state);
        if (_deferredSaves is not null) return;

        state.SaveTimer?.Dispose();
        state.SaveTimer = null;
        // This cluster state may have been replaced by a newer state loaded from a volume.
        if (_clusters.Contains(state)) MetadataChanged?.Invoke(state);
        state.Unsaved.Clear();
    }
}
