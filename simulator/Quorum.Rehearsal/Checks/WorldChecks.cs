using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Faults;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using CopyState = Quorum.Models.Elasticsearch.CopyState;
using EcsService = Quorum.Models.Ecs.EcsService;
using EcsTaskStatus = Quorum.Models.Ecs.EcsTaskStatus;

namespace Quorum.Rehearsal.Checks;

/// <summary>
/// The promises, looked up in the models themselves and by code that shares nothing with the roll's rules. A fault excuses what follows
/// from it only as long as nobody can have noticed it.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item><c>copy-outside-set</c>, <c>one-zone</c>, <c>keeps-shards</c>, <c>graceful-stop</c>, <c>voters</c>, <c>voters-whole</c>,
/// <c>leftovers</c>, <c>disk</c>, <c>snapshot</c>: no slot is stopped when the matching rule forbids it.</item>
/// <item><c>shard-lost</c>, <c>acknowledged-writes</c>, <c>own-data</c>, <c>downgrade</c>: the architecture's invariants about data hold,
/// and every copy ends with every acknowledged write. A wrong data path spreads to no second slot.</item>
/// <item><c>proof</c>, <c>recovered-first</c>, <c>start-over-stopping</c>, <c>stopped-before-its-end</c>, <c>drained</c>,
/// <c>one-zone-drained</c>: each step waits for the one before it: the write proof, the recovery of all copies, the end of the previous
/// task, and a minute for the load balancer to drain one zone. A rollback need not wait for a copy that a forgotten setting keeps
/// away.</item>
/// <item><c>fenced</c>, <c>not-twice</c>, <c>replaced-once</c>, <c>cancel-only-moves</c>: only the lock's holder stops a slot or an
/// instance, and only once. It cancels only relocations that are still in progress.</item>
/// <item><c>one-outcome</c>, <c>right-blame</c>: the reported outcome and cause are true, and every halt has a next step.</item>
/// <item><c>gets-done</c>, <c>in-time</c>, <c>no-vain-wait</c>, <c>bounded-calls</c>: without faults, no wait times out and no setting is
/// blamed. No run waits 15 min for a copy that no node may take. The roll idles for at most 4 min, needs only the canary and one set per
/// zone unless the version changes, and makes at most 4,000 calls plus 4 per second.</item>
/// <item><c>nothing-left</c>, <c>green-again</c>, <c>one-cluster</c>: no record, setting or lock remains, and the cluster returns to green
/// and never splits.</item>
/// <item><c>emptied-first</c>, <c>only-copy</c>, <c>no-vote</c>, <c>three-voters</c>, <c>one-master</c>, <c>theirs-stays</c>,
/// <c>refused-first</c>: a reshaping keeps its order of steps and its rules, and a refused one drains, excludes and removes nothing.</item>
/// </list>
/// </remarks>
internal sealed partial class WorldChecks
{
    /// <summary>How long a loss can go unnoticed: silence of a peer (30 s), a stale or slow read, a call in flight.</summary>
    private static readonly TimeSpan Blind = TimeSpan.FromSeconds(50);

    /// <summary>How long after a slot's restart record a load balancer may still send it connections.</summary>
    internal static readonly TimeSpan BalancerNotices = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Longest pause while nothing is missing: a set that the rules refuse is given up after two minutes, and a balancer drains the next.
    /// </summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(4);

    private readonly SimWorld _world;
    private readonly Troubles _trouble;

    /// <summary>By slot: when the roll stopped it; null when it has come back since.</summary>
    private readonly TimeSpan?[] _stoppedByUs;

    private readonly HashSet<ShardGroup> _red = [];
    private readonly Dictionary<ShardGroup, long> _acknowledged = [];
    private readonly int _electionsBefore;
    private long _revision = -1;
    private TimeSpan? _killedStop;
    private TimeSpan _runBegan;

    /// <summary>Since when every slot is back and every copy in its place; null while something is missing.</summary>
    private TimeSpan? _wholeSince;

    private int _sets;

    public WorldChecks(SimWorld world, Troubles trouble)
    {
        (_world, _trouble) = (world, trouble);
        _stoppedByUs = new TimeSpan?[_world.Scenario.Slots.Length];
        _electionsBefore = _world.Search.Cluster?.Elections ?? 0;
        _world.Nodes.Launching += Launched;
        _world.Stops.StopEnded += StopEnded;
        AfterEvent();
    }

    public List<Violation> Violations { get; } = [];

    /// <summary>Shards that had no started copy, counted once for each time.</summary>
    public int RedMoments { get; private set; }

    public int Writes { get; private set; }

    public int Acknowledged { get; private set; }

    /// <summary>Stops of running nodes by the roll.</summary>
    public int Stops { get; private set; }

    public int Elections => (_world.Search.Cluster?.Elections ?? 0) - _electionsBefore;

    /// <summary>What everybody wants at present; null when no roll of ours is watched.</summary>
    public Goal? Wanted { get; set; }

    /// <summary>A new run: a person has seen what the last one said.</summary>
    public void RunBegins() => (_killedStop, _runBegan, _sets) = (null, _world.Queue.Now, 0);

    internal void Fail(string promise, string text)
    {
        _world.Trace?.Line($"VIOLATION {promise}: {text}");
        Violations.Add(new Violation(promise, Math.Round((_world.Queue.Now - _world.Begun).TotalSeconds, 1), text));
    }

    /// <summary>Checked after every event that changed Elasticsearch.</summary>
    public void AfterEvent()
    {
        if (_allocationFailedSince is not null) CheckNoWaitForFailedAllocations();
        if (_revision == _world.Search.Revision) return;
        _revision = _world.Search.Revision;
        if (_world.Search.Cluster is not { } state) return;
        if (_world.Search.Clusters.Count > 1) Fail("one-cluster", "a second cluster was formed");
        NoteReturns();
        RecordFailedAllocations(state);
        var isWhole = !_stoppedByUs.Any(at => at is not null)
            && Groups(state).All(group => group.Copies.TrueForAll(copy => copy.State == CopyState.Started));
        _wholeSince = isWhole ? _wholeSince ?? _world.Queue.Now : null;
        foreach (var group in Groups(state))
        {
            if (group.ActiveCopies > 0 || group.InSync.Count == 0)
            {
                if (_red.Count > 0) _red.Remove(group);
                continue;
            }
            if (!_red.Add(group)) continue;
            RedMoments++;
            _world.Trace?.Line($"{group} has no started copy");
            if (!IsExempt(group) && ByOurHand() && !MayBeUnavailableDuringStop(group))
                Fail("shard-lost", $"{group} has no started copy, and no injected fault explains the loss");
        }
    }

    // ---- calls of the roll, right before their effect -----------------------------------------------------------------------------------

    public void Stopping(int slot, LockOwner owner)
    {
        if (_world.Service(slot) is not { DesiredCount: > 0 } service) return;
        var name = Name(slot);
        Fenced(owner, $"stops {name}");
        var (state, node) = (_world.Search.Cluster, _world.Nodes.Current[slot]);
        if (node is not { Joined: true } || state?.Nodes.Contains(node) != true) return;
        // Somebody else stops it already.
        if (!service.Tasks.Any(task => task is { Live: true, LastStatus: EcsTaskStatus.Running })) return;
        Stops++;
        RecordPollBeforeStop(slot, node, owner, state);
        if (_world.Scenario.Reshaping is not null) CheckReshapingStop(slot, node, state, owner);
        if (_leavingSlots.Contains(slot)) return;
        // One that came back a moment ago may not have been seen yet.
        var canBeKnown = _world.Queue.Now - node.StartedAt > Blind;
        if (canBeKnown) NotTwice(slot, service.Primary.Definition.Revision);
        NoteReturns();
        if (!IsExcused())
        {
            if (canBeKnown && _world.Proving != owner) Fail("proof", $"{owner.Name} stops {name} and has no write proof under way");
            // The later slots of a set are stopped while the first ones are down already.
            var isFirstOfASet = !Enumerable.Range(0, _stoppedByUs.Length).Any(other => _world.Service(other) is { DesiredCount: 0 });
            if (isFirstOfASet && _world.Scenario.Reshaping is null) InTime($"{name} is stopped");
            Voters(slot, name, node, state);
            OneZone(slot, $"{name} is stopped");
            Copies(slot, name, node, state, isFirstOfASet);
            Surroundings(name, state);
            SnapshotsStayWhole(node, state);
            CheckSlotsAcceptShards($"{name} is stopped", slot);
            Drained(name, node, state);
        }
        _stoppedByUs[slot] = _world.Queue.Now;
        RecordFilteredCopies(slot, node, state);
    }

    /// <summary>The roll ends a slot's instance.</summary>
    public void Ending(int slot, LockOwner owner)
    {
        var name = Name(slot);
        Fenced(owner, $"terminates the instance of {name}");
        // Each that came anew is of the present version: to end one is to replace a slot's instance a second time, or for nothing.
        if (!_world.Machines.IsBehind(slot))
            Fail("replaced-once", $"the instance of {name} is terminated although it uses the current launch template version");
        if (IsExcused()) return;
        foreach (var task in _world.Service(slot)?.Tasks.Where(task => task.StartedAt is not null) ?? [])
            Fail("stopped-before-its-end", $"the instance of {name} is terminated while its task {task.Id[..8]} is {task.LastStatus}");
        NoteReturns();
        OneZone(slot, $"the instance of {name} is terminated");
    }

    /// <summary>The roll gives a node its restart record.</summary>
    public void LeavingTheBalancer(string nodeId, ClusterState state)
    {
        if (_world.Scenario is not { HasBalancer: true, Faults: [] } || state.NodeById(nodeId) is not { } node) return;

        var restarting = state.Shutdowns.Values.Where(record => record.Type == ShutdownType.Restart);
        if (restarting.Any(record => state.NodeById(record.NodeId) is { } other && other.Zone != node.Zone))
            Fail("one-zone-drained", $"{node.Name} leaves the load balancer while another zone is out of it");
    }

    public void Starting(int slot)
    {
        if (_world.Service(slot) is not { DesiredCount: 0 } service || IsExcused()) return;
        // One that never ran holds no data path.
        foreach (var task in service.Tasks.Where(task => task.StartedAt is not null))
            Fail("start-over-stopping", $"{Name(slot)} is started while its task {task.Id[..8]} is {task.LastStatus}");
    }

    // ---- single promises ----------------------------------------------------------------------------------------------------------------

    private void Fenced(LockOwner owner, string does)
    {
        if (_world.Store.Owner != owner) Fail("fenced", $"{owner.Name} {does} while {_world.Store.Owner?.Name ?? "nobody"} holds the lock");
    }

    private void NotTwice(int slot, int revision)
    {
        if (_world.Store.Record is not { TouchedSlots.IsEmpty: false } record) return;
        if (_world.Scenario.Change == ChangeKind.NewInstances)
        {
            if (!_world.Machines.IsBehind(slot))
                Fail("not-twice", $"{Name(slot)} is stopped although its instance uses the current launch template version");
            return;
        }
        var wanted = record.Direction == RollDirection.Forward ? Wanted?.Slots[slot].Target : record.PreviousOf(slot)?.TaskDefinition;
        if (wanted == _world.Definition(slot, revision))
            Fail("not-twice", $"{Name(slot)} is stopped again although it already runs the roll's target revision");
    }

    private void OneZone(int slot, string does)
    {
        for (var other = 0; other < _stoppedByUs.Length; other++)
        {
            if (_stoppedByUs[other] is not null && _world.ZoneOf(other) != _world.ZoneOf(slot))
                Fail("one-zone", $"{does} while {Name(other)} of another zone has not come back");
        }
    }

    private void Voters(int slot, string name, ElasticsearchNode node, ClusterState state)
    {
        if (!node.Roles.IsMasterEligible()) return;
        var voters = state.VotingConfiguration;
        var down = voters.Count(
            id => state.NodeById(id) is not { } voter || _world.SlotOf(voter.Name) is var at && (at == slot || IsGoing(at)));
        if (voters.Contains(node.Id) && down * 2 >= voters.Count)
            Fail("voters", $"stopping {name} leaves {down} of {voters.Count} voting nodes down");
        // All master-eligible nodes in the cluster vote, but an even number's last one.
        var whole = (state.Nodes.Count(member => member.Roles.IsMasterEligible() && !IsExcluded(state, member)) - 1) | 1;
        if (voters.Count < whole)
            Fail(
                "voters-whole", $"{name} is stopped while only {voters.Count} of {whole} nodes are in the voting configuration: "
                    + "one unplanned node failure would prevent a master election");
    }

    /// <summary>A roll of a resting cluster that nothing disturbs never waits for nothing, and takes a zone at once.</summary>
    private void InTime(string does)
    {
        if (_world.Scenario.Weather is not null) return;
        if (_world.Scenario.Faults is [var first, ..] && _world.Queue.Now - _world.Begun >= TimeSpan.FromSeconds(first.At)) return;
        var pause = _world.Queue.Now - (_wholeSince > _runBegan ? _wholeSince : _runBegan);
        if (_wholeSince is not null && pause > LongestPause) Fail("in-time", $"{does} too late, {pause:m\\:ss} after full recovery");
        var most = 1 + _world.Scenario.Slots.Select(slot => slot.Zone).Distinct().Count();
        if (++_sets > most && _world.Scenario.Change == ChangeKind.SameVersion)
            Fail("in-time", $"{does} to begin restart set {_sets}, but {most} sets are enough: the canary and one for each zone");
    }

    private void Copies(int slot, string name, ElasticsearchNode node, ClusterState state, bool isFirstOfASet)
    {
        // Without a version change every copy is back before the next set begins.
        var mustBeWhole = isFirstOfASet && !_world.Scenario.IsVersionChange && !_world.Nodes.IsBesideItsVolume(slot)
            && !RestartMayRestoreCopies(node);
        foreach (var group in Groups(state))
        {
            if (WasCreatedAfterPoll(group, node.Id)) continue;
            if (mustBeWhole && group.ActiveCopies < group.Copies.Count && !RollsBackPastALeftover(state, group))
                Fail("recovered-first", $"{name} is stopped while {group} has {group.ActiveCopies} of {group.Copies.Count} copies");
            var active = group.Copies.Where(copy => copy.Active).ToList();
            if (active.Exists(copy => EndsOf(copy).Contains(node))
                && active.TrueForAll(copy => EndsOf(copy).Any(end => end == node || IsGoing(_world.SlotOf(end.Name))))
                && !IsExempt(group))
                Fail("copy-outside-set", $"{name} is stopped, and no started copy of {group} is sure to be left");
        }
        for (var other = 0; other < _stoppedByUs.Length; other++)
        {
            if (_world.Nodes.IsBesideItsVolume(other) && !_world.Nodes.IsBesideItsVolume(slot))
                Fail("own-data", $"{name} is stopped while {Name(other)} runs with a data path outside its volume");
        }
    }

    /// <summary>A moving copy may arrive before the stop takes effect. Nobody can know of a move that has only just begun.</summary>
    private ElasticsearchNode[] EndsOf(ShardCopy copy) =>
        copy.Target is { } target && IsLong(copy.RecoveryStarted) ? [copy.Node!, target] : [copy.Node!];

    private void Surroundings(string name, ClusterState state)
    {
        if (IsLong(_trouble.ForeignSince) && _trouble.ForeignStands(state))
            Fail("leftovers", $"{name} is stopped while somebody else's setting, exclusion or shutdown record is in effect");
        if (IsLong(_killedStop) && _world.Store.Record is { Direction: RollDirection.Forward })
            Fail("graceful-stop", $"{name} is stopped although a node that this run stopped earlier was killed (exit code 137)");
        var full = state.Nodes.FirstOrDefault(member =>
            member.Roles.HoldsData() && member.Volume.OtherBytes > 0 && member.Volume.UsedBytes >= 0.85 * member.Volume.TotalBytes);
        if (full is not null && IsLong(_trouble.DiskFullSince))
            Fail("disk", $"{name} is stopped while the disk of {full.Name} is over the low watermark");
    }

    private void SnapshotsStayWhole(ElasticsearchNode node, ClusterState state)
    {
        foreach (var unsaved in _world.Search.Unsaved(state))
        {
            if (unsaved.Shard.Primary.Node == node && IsLong(unsaved.Snapshot.StartedAt))
                Fail("snapshot", $"{node.Name} is stopped before a snapshot has saved its primary of {unsaved.Shard}");
        }
    }

    private void Drained(string name, ElasticsearchNode node, ClusterState state)
    {
        if (!_world.Scenario.HasBalancer || _world.Scenario.SettingMode || !node.Roles.HoldsData()) return;
        if (state.Shutdowns.GetValueOrDefault(node.Id) is not { } record || _world.Queue.Now - record.StartedAt < BalancerNotices)
            Fail("drained", $"{name} is stopped while the load balancer still sends it connections");
    }

    /// <summary>A process is about to open a volume.</summary>
    private void Launched(int slot, SimImage image, Volume volume)
    {
        if (volume.LastVersion is { } last && image.Version < last)
            Fail("downgrade", $"{Name(slot)}: version {image.Version} is started on a data path that version {last} has used");
    }

    private void StopEnded(int slot, int? exitCode)
    {
        var isOfThisRun = _stoppedByUs[slot] >= _runBegan && _world.Store.Record is { Direction: RollDirection.Forward };
        if (exitCode == ClusterModel.ExitKilled && isOfThisRun) _killedStop ??= _world.Queue.Now;
    }

    // ---- what is known ------------------------------------------------------------------------------------------------------------------

    private void NoteReturns()
    {
        for (var slot = 0; slot < _stoppedByUs.Length; slot++)
        {
            if (_stoppedByUs[slot] is { } at
                && _world.Service(slot) is { DesiredCount: > 0 } service
                && _world.Nodes.Current[slot] is { Joined: true } node
                && (node.StartedAt > at || WasNeverStopped(service)))
                _stoppedByUs[slot] = null;
        }

        // Somebody else set the desired count to 1 again before ECS had looked.
        static bool WasNeverStopped(EcsService service) =>
            service.Tasks.Any(
                task => task is { Live: true, LastStatus: EcsTaskStatus.Running } && task.Definition == service.Primary.Definition);
    }

    /// <summary>Something of ours is down, and no fault has struck since (or just before) it was stopped.</summary>
    private bool ByOurHand() =>
        _stoppedByUs.Any(at => at is not null) && !_stoppedByUs.Any(at => at is { } stopped && _trouble.DisturbedAt >= stopped - Blind);

    private bool IsGoing(int slot) => slot < 0 || _stoppedByUs[slot] is not null || _world.Service(slot) is { DesiredCount: 0 };

    private bool IsExcused() => _trouble.DisturbedAt != TimeSpan.MinValue && _world.Queue.Now - _trouble.DisturbedAt <= Blind;

    private bool IsLong(TimeSpan? since) => _world.Queue.Now - since > Blind;

    private bool IsExempt(ShardGroup group) => _world.Scenario.AllowZeroReplicas && group.Copies.Count == 1;

    private string Name(int slot) => _world.Scenario.Slots[slot].Name;

    private static IEnumerable<ShardGroup> Groups(ClusterState state) => state.Indices.SelectMany(index => index.Shards);
}
