using Quorum.Models.Elasticsearch;
using Quorum.Rollout;

namespace Quorum.Rehearsal.Checks;

/// <summary>A new index is no fault. It excuses only its own shards, and only if it is newer than the poll that allowed a stop.</summary>
internal sealed partial class WorldChecks
{
    private readonly Dictionary<LockOwner, TimeSpan> _polledAt = [];

    /// <summary>The last stop of each node, by the node's id.</summary>
    private readonly Dictionary<string, CheckedStop> _checkedStops = [];

    /// <param name="lag">How old the answer may be.</param>
    public void Polled(LockOwner owner, TimeSpan lag) => _polledAt[owner] = _world.Queue.Now - lag;

    /// <summary>A roll that stops on an old poll gets no longer excuse for that.</summary>
    private void NoteCheck(int slot, ElasticsearchNode node, LockOwner owner, ClusterState state)
    {
        var checkedAt = _polledAt.TryGetValue(owner, out var at) && !IsLong(at) ? at : _world.Queue.Now;
        _checkedStops[node.Id] = new(slot, checkedAt, [.. Groups(state).Where(IsExempt)]);
    }

    private bool IsNewerThanTheCheck(ShardGroup group, string nodeId) => group.Index.CreatedAt >= _checkedStops[nodeId].CheckedAt;

    /// <summary>Only the stop of the node that had the shard's last copy counts, so the index existed before that node's exit.</summary>
    private bool IsUnprotectedInAStop(ShardGroup group)
    {
        if (group.Primary.LastNodeId is not { } holder || !_checkedStops.TryGetValue(holder, out var stop)) return false;
        if (_stoppedByUs[stop.Slot] is null) return false;

        // ILM may add a replica during the stop. The consent ends once that replica has started.
        var isAccepted = stop.WithoutReplicas.Contains(group) && group.InSync.Count == 1;
        return isAccepted || IsNewerThanTheCheck(group, holder);
    }

    /// <param name="WithoutReplicas">The shards that a person has allowed to be unavailable.</param>
    private sealed record CheckedStop(int Slot, TimeSpan CheckedAt, HashSet<ShardGroup> WithoutReplicas);
}
