using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Scenarios;

namespace Quorum.Rehearsal.Faults;

/// <summary>Faults that give a node another cluster's state. Such a node responds to requests but never joins the cluster.</summary>
internal sealed partial class Troubles
{
    /// <summary>The cluster state that each slot's volume held before the fault.</summary>
    private readonly Dictionary<int, (string? Uuid, IReadOnlyList<string> Voters)> _originalStates = [];

    /// <summary>
    /// Returns the node outside the cluster that receives the current request, or null if the fault does not affect this request.
    /// </summary>
    public ElasticsearchNode? QueriedNonMember(FaultKind kind) =>
        _active[(int)kind] is [var fault, ..] && _world.Nodes.Current[fault.Slot] is { HttpOpen: true, Paused: false, Cluster: null } node
        && Strikes(kind)
            ? node
            : null;

    private bool InjectForeignState(int slot)
    {
        var volume = _world.Nodes.Volumes[slot];
        if (volume.ClusterUuid is null || !_originalStates.TryAdd(slot, (volume.ClusterUuid, volume.VotingConfiguration))) return false;
        Crash(_world.Nodes.Current[slot]);
        (volume.ClusterUuid, volume.VotingConfiguration) = ("another", ["somebody"]);
        return Disturb();
    }

    private void RestoreOriginalState(int slot)
    {
        if (!_originalStates.Remove(slot, out var original)) return;
        var volume = _world.Nodes.Volumes[slot];
        (volume.ClusterUuid, volume.VotingConfiguration) = original;
        // Resetting the network partitions makes the node retry cluster discovery.
        Recut();
    }
}
