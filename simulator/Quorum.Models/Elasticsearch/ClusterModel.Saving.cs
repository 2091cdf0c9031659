namespace Quorum.Models.Elasticsearch;

// When a host must write the state to disk. What a client asked for is saved before it is acknowledged. Joins and recoveries come by the
// thousand and happen again after a crash, so they are saved together.
public sealed partial class ClusterModel
{
    private static readonly TimeSpan SaveWithin = TimeSpan.FromSeconds(1);

    private HashSet<ClusterState>? _savedAtTheEnd;

    /// <summary>What nodes keep of the cluster state on disk has changed, and must be saved now. The master may be gone.</summary>
    public event Action<ClusterState>? MetadataChanged;

    /// <summary>Makes the changes of one request, and saves once. A save for each of many indices takes quadratic time.</summary>
    public T SavingOnce<T>(Func<T> changes)
    {
        if (_savedAtTheEnd is not null) return changes();

        var changed = _savedAtTheEnd = [];
        try
        {
            return changes();
        }
        finally
        {
            _savedAtTheEnd = null;
            foreach (var state in changed) Save(state);
        }
    }

    /// <param name="recovered">The shard whose in-sync copies have changed: no write to it is acknowledged before they are saved.</param>
    private void CommitAndSaveSoon(ClusterState state, ShardGroup? recovered = null)
    {
        Commit(state, metadata: false);
        if (MetadataChanged is null) return;
        if (recovered is not null) state.Unsaved.Add(recovered);
        state.SaveTimer ??= _queue.After(SaveWithin, () => Save(state));
    }

    private void Save(ClusterState state)
    {
        _savedAtTheEnd?.Add(state);
        if (_savedAtTheEnd is not null) return;

        state.SaveTimer?.Dispose();
        state.SaveTimer = null;
        // A newer state from a volume may have taken its place.
        if (_clusters.Contains(state)) MetadataChanged?.Invoke(state);
        state.Unsaved.Clear();
    }
}
