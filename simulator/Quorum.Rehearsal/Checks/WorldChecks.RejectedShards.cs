using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout;

namespace Quorum.Rehearsal.Checks;

/// <summary>Invariants for nodes that join the cluster but cannot hold their shards.</summary>
internal sealed partial class WorldChecks
{
    /// <summary>The time at which the roll stopped each slot that held a copy of an index with an allocation filter.</summary>
    private readonly Dictionary<int, TimeSpan> _stoppedWithFilteredCopyAt = [];

    /// <summary>
    /// The start of the period in which all slots are in the cluster, but Elasticsearch no longer retries a failed shard copy.
    /// </summary>
    private TimeSpan? _allocationFailedSince;

    private bool HadShardRejectionFault => _trouble.Hits[(int)FaultKind.CannotTakeShards] > 0;

    private void RecordFilteredCopies(int slot, ElasticsearchNode node, ClusterState state)
    {
        var filteredShards = Groups(state).Where(group => group.Index.Settings.ContainsKey(SimWorld.BarredBox));
        if (!_trouble.IsExcludedByFilter(node) && filteredShards.Any(group => group.Copies.Exists(copy => copy.Node == node)))
            _stoppedWithFilteredCopyAt[slot] = _world.Queue.Now;
        else _stoppedWithFilteredCopyAt.Remove(slot);
    }

    /// <summary>
    /// Returns whether restarting this node may restore missing copies. This applies to a node that cannot hold its shards, and to every
    /// node during a rollback while such a node is running.
    /// </summary>
    private bool RestartMayRestoreCopies(ElasticsearchNode node) => HadShardRejectionFault
        && (_trouble.CannotHostShards(node)
            || (_world.Store.Record?.Direction == RollDirection.Back && _world.Nodes.Current.Any(_trouble.CannotHostShards)));

    /// <summary>
    /// Checks that the roll does not continue while an allocation filter keeps a restarted slot from holding its previous shards, even if
    /// the cluster is green.
    /// </summary>
    private void CheckSlotsAcceptShards(string action, int stoppedSlot = -1)
    {
        if (!HadShardRejectionFault || _world.Store.Record is not { Direction: RollDirection.Forward }) return;
        if (stoppedSlot >= 0 && _trouble.CannotHostShards(_world.Nodes.Current[stoppedSlot])) return;
        foreach (var (slot, stoppedAt) in _stoppedWithFilteredCopyAt)
        {
            var isUndisturbed = _trouble.DisturbedAt < stoppedAt - LongestPause;
            if (isUndisturbed && _world.Nodes.Current[slot] is { Joined: true } node && _trouble.IsExcludedByFilter(node))
                Fail("keeps-shards", $"{action} while an allocation filter keeps {Name(slot)} from holding its previous shards");
        }
    }

    private void RecordFailedAllocations(ClusterState state)
    {
        var hasExhaustedRetries = HadShardRejectionFault
            && state.Nodes.Count == _stoppedByUs.Length
            && Groups(state).Any(group => group.Copies.Exists(copy => copy is { IsGivenUp: true, Node: null }));
        _allocationFailedSince = hasExhaustedRetries ? _allocationFailedSince ?? _world.Queue.Now : null;
    }

    /// <summary>
    /// Checks that the roll does not wait for a copy that Elasticsearch no longer retries. The check is skipped if another fault could
    /// explain the delay.
    /// </summary>
    private void CheckNoWaitForFailedAllocations()
    {
        var since = _allocationFailedSince > _runBegan ? _allocationFailedSince : _runBegan;
        if (_world.Queue.Now - since <= LongestPause || _world.Store.Owner is null || _world.Scenario.Reshaping is not null) return;
        var startedFaults = _world.Scenario.Faults.Where(fault => TimeSpan.FromSeconds(fault.At) <= _world.Queue.Now - _world.Begun);
        if (startedFaults.All(fault => fault.Kind == FaultKind.CannotTakeShards))
            Fail("no-vain-wait", "the roll waits for a shard copy that Elasticsearch no longer tries to allocate");
    }
}
