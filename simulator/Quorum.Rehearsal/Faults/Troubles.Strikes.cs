using Quorum.Models.Ecs;
using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;

namespace Quorum.Rehearsal.Faults;

/// <summary>What the faults do to the models, and how it is repaired.</summary>
internal sealed partial class Troubles
{
    /// <summary>The node that other people exclude.</summary>
    public const string Nobody = "es-nobody";

    private const string AllocationEnableName = "cluster.routing.allocation.enable";
    public const string TeamFilter = "cluster.routing.allocation.exclude._ip", TeamAddress = "192.0.2.1";

    private const string ExcludeName = "cluster.routing.allocation.exclude._name", TheirReason = "maintenance of the rack";
    private const double DiskHigh = 0.86, DiskRange = 0.035;
    private const int ManyPendingTasks = 200;

    private static readonly TimeSpan TidyAgain = TimeSpan.FromSeconds(5);

    private readonly HashSet<int> _cut = [];
    private readonly HashSet<int> _lost = [];

    /// <summary>When a disk was last filled; it may have been emptied since.</summary>
    public TimeSpan DiskFullSince { get; private set; }

    /// <returns>False when there was nothing to hit, or when the fault has a time span and strikes each call or start in it.</returns>
    private bool Strike(Fault fault)
    {
        var slot = fault.Slot;
        return fault.Kind switch
        {
            FaultKind.NodeCrash => Crash(_world.Nodes.Current[slot]),
            FaultKind.MasterCrash => Crash(_world.Search.Cluster?.Master),
            FaultKind.InstanceLost => Lose(slot),
            FaultKind.ZoneLoss => ZoneOf(fault).Select(Lose).ToList().Count > 0,
            FaultKind.InstanceDrained => Drain(slot, EcsInstanceStatus.Draining),
            FaultKind.AgentDisconnected => _world.Instances[slot] is { AgentConnected: true } && Connect(slot, false),
            FaultKind.Partition => Cut(ZoneOf(fault), true),
            FaultKind.BlackHole => Cut([slot], true),
            FaultKind.JvmStall => Stall(slot, true),
            FaultKind.HealthCheckFlap => Flap(slot),
            FaultKind.NotJoined or FaultKind.NotJoinedWith401 => InjectForeignState(slot),
            FaultKind.DiskOverWatermark => Fill(slot, DiskHigh + DiskRange * fault.Amount),
            FaultKind.SnapshotRunning => _world.StartSnapshot(TimeSpan.FromSeconds(fault.For)),
            FaultKind.IndexCreated => Create(fault),
            FaultKind.PendingTasks => Pend(fault.Amount > 0.3 ? ManyPendingTasks : 1),
            FaultKind.ForeignSetting => Foreign(via =>
                fault.Amount > 0.5 ? Set(via, AllocationEnableName, "none") : SetFilter(via, FilterOf(via.Cluster!).Union([Nobody]))),
            FaultKind.ForeignExclusion => Foreign(via => _world.Search.AddVotingExclusions(via, [Nobody], [], out _)),
            FaultKind.ForeignRecord => Foreign(via => _world.Search.PutShutdown(
                via, _world.Nodes.Volumes[slot].NodeId ?? "?", ShutdownType.Restart, TheirReason)),
            FaultKind.LeftoverPersistentSetting or FaultKind.LeftoverTransientSetting or FaultKind.LeftoverIndexSetting =>
                LeaveBehind(fault),
            FaultKind.ForeignDeploy => Deploy(slot),
            FaultKind.RunnerKilled or FaultKind.RunnerCancelled or FaultKind.RunnerStalled => StrikeRunner(fault),
            FaultKind.SecondRunner or FaultKind.ClockJump => StrikeRunner(fault),
            _ => false,
        };
    }

    private void Repair(Fault fault)
    {
        var slot = fault.Slot;
        switch (fault.Kind)
        {
            case FaultKind.InstanceLost: Restore(slot); break;
            case FaultKind.ZoneLoss: foreach (var lost in ZoneOf(fault)) Restore(lost); break;
            case FaultKind.InstanceDrained: Drain(slot, EcsInstanceStatus.Active); break;
            case FaultKind.AgentDisconnected: if (!_lost.Contains(slot)) Connect(slot, true); break;
            case FaultKind.Partition: Cut(ZoneOf(fault), false); break;
            case FaultKind.BlackHole: Cut([slot], false); break;
            case FaultKind.JvmStall: Stall(slot, false); break;
            case FaultKind.HealthCheckFlap: _world.Nodes.Health(slot, true); break;
            case FaultKind.NotJoined or FaultKind.NotJoinedWith401: RestoreOriginalState(slot); break;
            case FaultKind.CannotTakeShards: RepairMisconfiguredNodes(); break;
            case FaultKind.DiskOverWatermark: Fill(slot, 0); break;
            case FaultKind.PendingTasks: Pend(0); break;
            case FaultKind.ForeignSetting or FaultKind.ForeignExclusion or FaultKind.ForeignRecord: Tidy(); break;
        }
    }

    private void RepairAll()
    {
        _cut.Clear();
        Recut();
        for (var slot = 0; slot < _world.Scenario.Slots.Length; slot++)
        {
            Stall(slot, false);
            Restore(slot);
            if (_world.Instances[slot] is not { } instance || slot == _world.DeadSlot) continue;
            Connect(slot, true);
            if (instance.Status == EcsInstanceStatus.Draining) _world.Ecs.SetInstanceStatus(instance, EcsInstanceStatus.Active);
            if (_world.Nodes.Volumes[slot].OtherBytes > 0) Fill(slot, 0);
        }
        Pend(0);
        Tidy();
    }

    private IEnumerable<int> ZoneOf(Fault fault) =>
        Enumerable.Range(0, _world.Scenario.Slots.Length).Where(slot => _world.ZoneOf(slot) == _world.ZoneOf(fault.Slot));

    /// <summary>Notes that a reader may have missed something.</summary>
    private bool Disturb()
    {
        DisturbedAt = _world.Queue.Now;
        return true;
    }

    private bool StrikeRunner(Fault fault)
    {
        RunnerFault?.Invoke(fault);
        return true;
    }

    // ---- machines and processes ---------------------------------------------------------------------------------------------------------

    private bool Crash(ElasticsearchNode? node)
    {
        if (node is null) return false;
        Disturb();
        _world.Search.KillNode(node);
        return true;
    }

    private bool Lose(int slot)
    {
        if (_world.Instances[slot] is null || !_world.Machines.Runs(slot) || !_lost.Add(slot)) return false;
        Disturb();
        _world.EndInstance(slot);
        return true;
    }

    public void LoseForGood(int slot)
    {
        _world.DeadSlot = slot;
        Lose(slot);
    }

    public void BringBack(int slot)
    {
        _world.DeadSlot = null;
        Restore(slot);
    }

    private void Restore(int slot)
    {
        if (slot == _world.DeadSlot || !_lost.Remove(slot)) return;
        Disturb();
        _world.Register(slot);
    }

    private bool Drain(int slot, EcsInstanceStatus status)
    {
        if (_world.Instances[slot] is not { } instance || instance.Status == EcsInstanceStatus.Inactive || instance.Status == status)
            return false;
        Disturb();
        _world.Ecs.SetInstanceStatus(instance, status);
        return true;
    }

    private bool Connect(int slot, bool connected)
    {
        if (_world.Instances[slot] is { } instance) _world.Ecs.SetAgentConnected(instance, connected);
        return true;
    }

    private bool Cut(IEnumerable<int> slots, bool off)
    {
        if (off) _cut.UnionWith(slots);
        else _cut.ExceptWith(slots);
        return Recut();
    }

    private bool Recut()
    {
        _world.Search.Partition([.. _cut.Select(slot => _world.Nodes.Current[slot]).OfType<ElasticsearchNode>()]);
        return Disturb();
    }

    private bool Stall(int slot, bool stalled)
    {
        if (_world.Nodes.Current[slot] is not { } node || node.Paused == stalled) return false;
        Disturb();
        _world.Search.PauseNode(node, stalled);
        return true;
    }

    private bool Flap(int slot)
    {
        _world.Nodes.Health(slot, false);
        return Disturb();
    }

    private bool Fill(int slot, double share)
    {
        var volume = _world.Nodes.Volumes[slot];
        var data = volume.UsedBytes - volume.OtherBytes;
        _world.Search.SetDisk(volume, volume.TotalBytes, Math.Max(0, (long)(volume.TotalBytes * share) - data));
        _world.DiskRevision++;
        if (share > 0) DiskFullSince = _world.Queue.Now;
        return true;
    }

    // ---- other people -------------------------------------------------------------------------------------------------------------------

    private bool Create(Fault fault)
    {
        if (_world.Search.Cluster?.Master is not { } master) return false;
        return _world.Search.CreateIndex(master, $"new-{_world.Queue.Now.Ticks}", 1 + (int)(3 * fault.Amount)) is not null;
    }

    private bool Pend(int tasks)
    {
        if (_world.Search.Cluster is { } state) state.PendingTasks = tasks;
        return _world.Search.Cluster is not null;
    }

    private bool Foreign(Func<ElasticsearchNode, UpdateOutcome> change)
    {
        if (_world.Search.Cluster?.Master is not { } master || change(master) != UpdateOutcome.Done) return false;
        ForeignSince ??= _world.Queue.Now;
        return Disturb();
    }

    private UpdateOutcome Set(ElasticsearchNode via, string name, string? value) =>
        _world.Search.PutSettings(via, new Dictionary<string, string?> { [name] = value });

    public void SetTeamFilter() => Set(_world.Search.Cluster!.Master!, TeamFilter, TeamAddress);

    public static string[] FilterOf(ClusterState state) => state.Setting(ExcludeName)?.Split(',') ?? [];

    private UpdateOutcome SetFilter(ElasticsearchNode via, IEnumerable<string> names) =>
        Set(via, ExcludeName, string.Join(',', names) is { Length: > 0 } value ? value : null);

    /// <summary>Something of somebody else's is in a roll's way. A filter that bars no slot is not.</summary>
    public bool ForeignStands(ClusterState state) =>
        state.Setting(AllocationEnableName) == "none"
        || state.VotingExclusions.Any(exclusion => exclusion.NodeName == Nobody)
        || state.Shutdowns.Values.Any(IsForeign);

    private static bool IsForeign(ShutdownRecord record) => record.Reason == TheirReason;

    /// <summary>Whoever left something behind takes it back; what is the roll's own stays.</summary>
    private void Tidy()
    {
        if (ForeignSince is null) return;
        if (_world.Search.Cluster is not { Master: { } master } state || !IsTidied(master, state))
        {
            _world.Queue.After(TidyAgain, Tidy);
            return;
        }
        Disturb();
        ForeignSince = null;
    }

    private bool IsTidied(ElasticsearchNode master, ClusterState state)
    {
        var outcomes = state.Shutdowns.Values.Where(IsForeign).ToList()
            .ConvertAll(record => _world.Search.DeleteShutdown(master, record.NodeId));
        if (state.Setting(AllocationEnableName) == "none") outcomes.Add(Set(master, AllocationEnableName, null));
        outcomes.Add(SetFilter(master, FilterOf(state).Except([Nobody])));
        // There is no call to remove a single exclusion: whoever made one clears them all and knows it.
        if (state.VotingExclusions.Any(exclusion => exclusion.NodeName == Nobody))
            outcomes.Add(_world.Search.ClearVotingExclusions(master));
        return outcomes.TrueForAll(outcome => outcome == UpdateOutcome.Done);
    }

    /// <summary>Somebody else sets the slot's service to another revision.</summary>
    private bool Deploy(int slot)
    {
        if (_world.Service(slot) is null) return false;
        _world.Ecs.UpdateService(
            _world.Cluster,
            _world.Scenario.Slots[slot].Name,
            new EcsServiceUpdate { TaskDefinition = _world.Definition(slot, SimWorld.ForeignRevision), DesiredCount = 1 });
        return Disturb();
    }
}
