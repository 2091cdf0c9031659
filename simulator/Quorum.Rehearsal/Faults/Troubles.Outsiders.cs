using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Scenarios;

namespace Quorum.Rehearsal.Faults;

/// <summary>Nodes that run on another cluster's state: they answer, and never join.</summary>
internal sealed partial class Troubles
{
    /// <summary>By slot: what its volume held before.</summary>
    private readonly Dictionary<int, (string? Uuid, IReadOnlyList<string> Voters)> _ownStates = [];

    /// <summary>An outsider that a request of this moment goes to; null when it goes to none.</summary>
    public ElasticsearchNode? AskedOutsider(FaultKind kind) =>
        _active[(int)kind] is [var fault, ..] && _world.Nodes.Current[fault.Slot] is { HttpOpen: true, Paused: false, Cluster: null } node
        && Strikes(kind)
            ? node
            : null;

    private bool GiveAnotherState(int slot)
    {
        var volume = _world.Nodes.Volumes[slot];
        if (volume.ClusterUuid is null || !_ownStates.TryAdd(slot, (volume.ClusterUuid, volume.VotingConfiguration))) return false;
        Crash(_world.Nodes.Current[slot]);
        (volume.ClusterUuid, volume.VotingConfiguration) = ("another", ["somebody"]);
        return Disturb();
    }

    private void GiveOwnStateBack(int slot)
    {
        if (!_ownStates.Remove(slot, out var own)) return;
        var volume = _world.Nodes.Volumes[slot];
        (volume.ClusterUuid, volume.VotingConfiguration) = own;
        // The node looks for its cluster again.
        Recut();
    }
}
