using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Faults;
using Quorum.Rehearsal.World;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Reshaping;

namespace Quorum.Rehearsal.Checks;

/// <summary>The invariants of a reshaping. The invariants of a roll also apply to each restart during a reshaping.</summary>
internal sealed partial class WorldChecks
{
    private SlotSet _leavingSlots;

    public void DeclareShape(Shape shape)
    {
        (Wanted, _leavingSlots) = (shape.Goal, shape.Leaving);
        foreach (var slot in _leavingSlots) _stoppedByUs[slot] = null;
    }

    /// <summary>
    /// Checks a modifying call of a reshaping: the runner must hold the lock, and the scenario must not expect a refusal.
    /// </summary>
    public void CheckReshapingCall(LockOwner owner, string call)
    {
        Fenced(owner, $"sends {call}");
        if (_world.Scenario.Reshaping?.Refusal is { } refusal) Fail("refused-first", $"{call} is sent in spite of {refusal}");
    }

    /// <summary>Checks that an update of a shared exclusion list keeps other people's entries.</summary>
    public void CheckExclusionUpdate(IEnumerable<string> before, IEnumerable<string> after)
    {
        if (!IsExcused() && before.Except(after).Contains(Troubles.Nobody)) Fail("theirs-stays", "somebody else's exclusion is deleted");
    }

    public void CheckFiltersInEffect(ClusterState state)
    {
        var exclusions = state.Persistent.Keys.Where(name => name.Contains(".exclude.", StringComparison.Ordinal));
        foreach (var name in exclusions.Except(state.Master!.Filters.InEffect.Keys)) Fail("theirs-stays", $"{name} is switched off");
    }

    public void CheckRemoveRecord(ClusterState state, string nodeId)
    {
        if (IsExcused() || state.NodeById(nodeId) is not { } node || _world.Queue.Now - node.StartedAt <= Blind) return;

        if (Groups(state).FirstOrDefault(group => group.Primary.Node == node) is { } shard)
            Fail("emptied-first", $"{node.Name} gets a remove record while it has the primary of {shard}, which pauses snapshots");
    }

    public void CheckVotingExclusion(ClusterState state, IReadOnlyList<string> names)
    {
        if (IsExcused()) return;
        var others = state.Nodes.FindAll(node => node.Roles.IsMasterEligible() && !names.Contains(node.Name));
        if (others.Count < 3) Fail("three-voters", $"{names[0]} is excluded from voting with only {others.Count} other masters left");
        if (others.Find(node => IsExcluded(state, node) || IsStopped(node)) is { } departing)
            Fail("one-master", $"{names[0]} is excluded from voting before {departing.Name} has left");
    }

    public void CheckRemoval(int slot, LockOwner owner)
    {
        CheckReshapingCall(owner, $"DeleteService {Name(slot)}");
        if (HasOnlyCopy(slot)) Fail("only-copy", $"{Name(slot)} is removed, and its volume holds the only copy of a shard");
    }

    /// <summary>
    /// Returns whether the operator must restore this slot, because it has the only copy of a shard or the cluster has no master.
    /// </summary>
    public bool MustRestoreSlot(int slot) => HasOnlyCopy(slot) || _world.Search.Cluster?.Master is null;

    public void CheckResult(ReshapeResult result, Shape shape)
    {
        if (result.End != RollEnd.Completed)
        {
            if (result.Rolls is [.., { End: RollEnd.Halted } roll]) DoesNotGiveUp(roll.Decision.Why!);
            if (_world.Scenario is { Faults: [], Reshaping.DeadSlot: null }) CheckNoExclusionsLeft("after a halt");
            foreach (var reason in result.Why) DoesNotGiveUp(reason);
            if (_world.Scenario is { Faults: [], Reshaping: { DeadSlot: null, Shrinks: > 0 } } && result.Why is [var first, ..])
                Fail("gets-done", $"the run halts beside a shrink: {first.Text}");
            return;
        }
        NothingLeft("Completed");
        foreach (var (index, slot) in shape.Goal.Slots.Index())
        {
            var roles = _world.Nodes.Current[index] is { Joined: true } node ? SimWorld.ToSlotRoles(node.Roles) : SlotRoles.None;
            var isDone = _world.Service(index)?.Primary.Definition.Arn == slot.Target
                && result.Removed.Contains(slot.Name) == shape.Leaving.Contains(index)
                && (IsExcused() || roles == (shape.Leaving.Contains(index) ? SlotRoles.None : slot.Roles));
            if (!isDone) Fail("one-outcome", $"Completed is reported, but {slot.Name} is not as declared");
        }
    }

    /// <summary>Checks the stop of a running node that is being removed, or restarted with its declared roles.</summary>
    private void CheckReshapingStop(int slot, ElasticsearchNode node, ClusterState state, LockOwner owner)
    {
        var isLeaving = _leavingSlots.Contains(slot);
        if (IsExcused() || _world.Queue.Now - node.StartedAt <= Blind) return;
        var keptRoles = isLeaving ? SlotRoles.None : Wanted!.Slots[slot].Roles;
        foreach (var copy in Groups(state).SelectMany(group => group.Copies).Where(copy => copy.Node == node || copy.Target == node))
        {
            if ((keptRoles & (SlotRoles.Data | SimWorld.ToSlotRoles(copy.Group.Index.Tiers[0]))) == 0
                && keptRoles != SimWorld.ToSlotRoles(node.Roles))
                Fail("emptied-first", $"{node.Name} is stopped with a copy of {copy.Group} that it cannot keep");
        }
        if (node.Roles.IsMasterEligible() && (keptRoles & SlotRoles.Master) == 0)
        {
            if (state.VotingConfiguration.Contains(node.Id)) Fail("no-vote", $"{node.Name} stops being a master while it votes");
            if (state.VotingConfiguration.Count < 3) Fail("three-voters", $"{node.Name} stops being a master while fewer than three vote");
        }
        if (!isLeaving) return;
        if (_world.Proving != owner) Fail("proof", $"{owner.Name} stops {node.Name} and has no write proof under way");
        Drained(node.Name, node, state);
    }

    private void CheckNoExclusionsLeft(string occasion)
    {
        if (_world.Search.Cluster is not { } state) return;
        var exclusions = state.Shutdowns.Values.Where(record => record.Type == ShutdownType.Remove).Select(record => record.Reason)
            .Concat(Troubles.FilterOf(state)).Concat(state.VotingExclusions.Select(exclusion => exclusion.NodeName));
        foreach (var entry in exclusions.Where(entry => entry != Troubles.Nobody))
            Fail("nothing-left", $"{occasion}: the shutdown record or exclusion {entry} is still in effect");
        if (_world.Scenario.Reshaping is { HasTeamFilter: true } && state.Setting(Troubles.TeamFilter) != Troubles.TeamAddress)
            Fail("theirs-stays", $"{occasion}: the team's filter is {state.Setting(Troubles.TeamFilter)}");
    }

    private bool HasOnlyCopy(int slot) => Groups(_world.Search.Cluster!).Any(group =>
    {
        var holders = Wanted!.All.Where(each =>
            _world.Nodes.Volumes[each].Find(group.Index.Uuid, group.Number) is { } stored && group.InSync.Contains(stored.AllocationId));
        return holders.Contains(slot) && holders.IsWithin(_leavingSlots);
    });

    private bool IsStopped(ElasticsearchNode node) => _world.Service(_world.SlotOf(node.Name)) is { DesiredCount: 0 };

    private static bool IsExcluded(ClusterState state, ElasticsearchNode node) =>
        state.VotingExclusions.Exists(exclusion => exclusion.NodeName == node.Name);
}
