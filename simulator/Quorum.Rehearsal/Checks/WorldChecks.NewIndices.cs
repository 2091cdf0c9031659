using Quorum.Models.Elasticsearch;
using Quorum.Rollout.Driving;

namespace Quorum.Rehearsal.Checks;

/// <summary>
/// Checks for new indices, which do not count as faults. Only the new index's own shards are exempt from the invariants, and only if the
/// index was created after the poll that allowed a node to stop.
/// </summary>
internal sealed partial class WorldChecks
{
    private readonly Dictionary<LockOwner, TimeSpan> _polledAt = [];

    /// <summary>The last stop of each node, by the node's id.</summary>
    private readonly Dictionary<string, CheckedStop> _checkedStops = [];

    /// <param name="lag">The maximum age of the polled data.</param>
    public void RecordPoll(LockOwner owner, TimeSpan lag) => _polledAt[owner] = _world.Queue.Now - lag;

    /// <summary>
    /// Records when the cluster was polled before a stop. An outdated poll does not count, because it would exempt too many new indices.
    /// </summary>
    private void RecordPollBeforeStop(int slot, ElasticsearchNode node, LockOwner owner, ClusterState state)
    {
        var checkedAt = _polledAt.TryGetValue(owner, out var polledAt) && !IsLong(polledAt) ? polledAt : _world.Queue.Now;
        _checkedStops[node.Id] = new(slot, checkedAt, [.. Groups(state).Where(IsExempt)]);
    }

    private bool WasCreatedAfterPoll(ShardGroup group, string nodeId) => group.Index.CreatedAt >= _checkedStops[nodeId].CheckedAt;

    /// <summary>
    /// Returns whether the shard may be unavailable while the node with its last copy is stopped: either the operator allowed it, or the
    /// index was created between the last poll and that node's exit.
    /// </summary>
    private bool MayBeUnavailableDuringStop(ShardGroup group)
    {
        if (group.Primary.LastNodeId is not { } lastNodeId || !_checkedStops.TryGetValue(lastNodeId, out var stop)) return false;
        if (_stoppedByUs[stop.Slot] is null) return false;

        // ILM may add a replica during the stop. Once that replica has started, the shard must stay available.
        var isAccepted = stop.ExemptShards.Contains(group) && group.InSync.Count == 1;
        return isAccepted || WasCreatedAfterPoll(group, lastNodeId);
    }

    /// <param name="ExemptShards">The shards that a person has allowed to be unavailable.</param>
    private sealed record CheckedStop(int Slot, TimeSpan CheckedAt, HashSet<ShardGroup> ExemptShards);
}
