using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rollout;

namespace Quorum.Rehearsal.Checks;

/// <summary>The promises about settings that people leave behind.</summary>
internal sealed partial class WorldChecks
{
    /// <summary>The roll gives a limit of shards ten minutes to make room, and halts sooner for every other cause.</summary>
    private static readonly TimeSpan LongestVainWait = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan VainWaitInterval = TimeSpan.FromSeconds(30);

    /// <summary>Fails a roll that keeps running although nothing recovers or moves, and a copy has no node that may take it.</summary>
    /// <param name="since">When that began, or null if it was not so at the last look.</param>
    public void WatchForVainWaits(TimeSpan? since = null)
    {
        // Any other fault could explain a long wait.
        if (_world.Scenario.Faults is [] || !_world.Scenario.Faults.All(fault => FaultPlanner.Leftovers.Contains(fault.Kind))) return;

        var now = _world.Queue.Now;
        var isInVain = _world.Store.Owner is not null
            && _world.Search.Cluster is { ShardSnapshots: [] } state
            && state.Nodes.Count == _stoppedByUs.Length
            && Groups(state).SelectMany(group => group.Copies).Any(copy => copy.Node is null && IsRefusedForGood(state, copy));
        since = isInVain ? (since > _runBegan ? since : now) : null;
        if (now - since > LongestVainWait) Fail("no-vain-wait", "the roll waits for a shard copy that no node may take");

        _world.Queue.After(VainWaitInterval, () => WatchForVainWaits(since));
    }

    private bool IsRefusedForGood(ClusterState state, ShardCopy copy) =>
        copy.Group.Copies.TrueForAll(each => each.State is CopyState.Started or CopyState.Unassigned)
        && state.Nodes.TrueForAll(node => Objections(state, copy, node) is { } words && words.All(word => word.Decider switch
        {
            "throttling" => state.Allocation.ConcurrentRecoveries == 0,
            "node_version" or "shards_limit" => words.Count > 1 || _world.Search.Health(state) is { Initializing: 0, Relocating: 0 },
            _ => true,
        }));

    /// <summary>A rollback does not wait for copies that no node may take. Every other promise about copies still holds.</summary>
    private bool RollsBackPastALeftover(ClusterState state, ShardGroup group) =>
        _trouble.HadLeftovers
        && _world.Store.Record?.Direction == RollDirection.Back
        && group.Copies.TrueForAll(copy => copy.Active || (copy.Node is null && IsRefusedForGood(state, copy)));

    private void BlamesOnlyRealLeftovers(Finding why)
    {
        var blamesASetting = why.Name is "copies-return" or "no-leftovers";
        if (blamesASetting && _world.Scenario is { Faults: [], Reshaping: null })
            Fail("gets-done", $"the run blames a setting that nobody has left behind: {why.Text}");
    }
}
