using Quorum.Models.Kernel;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout.Observing;

namespace Quorum.Rehearsal.Faults;

/// <summary>Starts and ends the planned faults at their times, and says what they do to a call or a start.</summary>
internal sealed partial class Troubles : IDisturbances
{
    private const double MostOfCalls = 0.6;

    public static readonly TimeSpan ClusterLag = TimeSpan.FromSeconds(2), EcsLag = TimeSpan.FromSeconds(10);

    private static readonly FaultKind[] FailingCalls =
        [FaultKind.ThrottledCalls, FaultKind.ServerErrors, FaultKind.LostAnswers, FaultKind.CredentialsExpired];

    private readonly SimWorld _world;
    private readonly SeededRandom _random;
    private readonly List<Fault>[] _active = [.. Enum.GetValues<FaultKind>().Select(_ => new List<Fault>(0))];
    private readonly Queue<(TimeSpan At, EcsSnapshot Seen)> _ecsPast = new();
    private readonly Queue<(TimeSpan At, ClusterSnapshot Seen)> _clusterPast = new();
    private readonly SnapshotReader _pastReader;

    public Troubles(SimWorld world)
    {
        (_world, _pastReader) = (world, SnapshotReader.Of(world));
        _random = world.Random.Fork("faults");
        world.Disturbances = this;
    }

    /// <summary>How often each kind really struck.</summary>
    public int[] Hits { get; } = new int[Enum.GetValues<FaultKind>().Length];

    /// <summary>Some fault of calls is under way.</summary>
    public bool CallsSuffer { get; private set; }

    /// <summary>Some call to AWS has failed so far.</summary>
    public bool CallsFailed => FailingCalls.Any(kind => Hits[(int)kind] > 0);

    /// <summary>
    /// When a fault last took a node, a copy or a voter away, or somebody else changed what a reader sees; MinValue: never.
    /// </summary>
    public TimeSpan DisturbedAt { get; private set; } = TimeSpan.MinValue;

    /// <summary>When somebody else's setting, exclusion or record appeared and is still there; null: there is none.</summary>
    public TimeSpan? ForeignSince { get; private set; }

    public bool Ended { get; private set; }

    public Action<Fault>? RunnerFault { get; set; }

    // ---- begin and end ------------------------------------------------------------------------------------------------------------------

    public void Schedule()
    {
        foreach (var fault in _world.Scenario.Faults) _world.Queue.After(TimeSpan.FromSeconds(fault.At), () => Begin(fault));
        _world.Queue.After(TimeSpan.FromSeconds(_world.Scenario.SafetySeconds), End);
    }

    /// <summary>Faults end, and what they broke is repaired. From now on the roll must come to its end.</summary>
    public void End()
    {
        if (Ended) return;
        Ended = true;
        foreach (var fault in _active.SelectMany(faults => faults).ToList()) Finish(fault);
        RepairAll();
        _world.Trace?.Line("faults have ended");
    }

    private void Begin(Fault fault)
    {
        if (Ended) return;
        _world.Trace?.Line($"FAULT {fault.Kind} {_world.Scenario.Slots[fault.Slot].Name} for {fault.For:0} s, amount {fault.Amount:0.00}");
        _active[(int)fault.Kind].Add(fault);
        CallsSuffer = DoCallsSuffer();
        if (fault.Kind is FaultKind.StaleEcsReads or FaultKind.StaleClusterReads) Sample(fault);
        if (Strike(fault)) Hits[(int)fault.Kind]++;
        _world.Queue.After(TimeSpan.FromSeconds(fault.For), () => Finish(fault));
    }

    private void Finish(Fault fault)
    {
        if (!_active[(int)fault.Kind].Remove(fault)) return;
        CallsSuffer = DoCallsSuffer();
        Repair(fault);
    }

    private bool DoCallsSuffer() => FailingCalls.Append(FaultKind.SlowCalls).Any(kind => _active[(int)kind].Count > 0);

    // ---- what a call meets --------------------------------------------------------------------------------------------------------------

    /// <summary>Whether a fault of this kind strikes now: its window is open, and chance decides.</summary>
    public bool Strikes(FaultKind kind, bool certain = false)
    {
        if (_active[(int)kind] is not [var fault, ..]) return false;
        if (!certain && !_random.Chance(fault.Amount * MostOfCalls)) return false;
        Hits[(int)kind]++;
        return true;
    }

    public TimeSpan? Latency(SeededRandom random)
    {
        if (_active[(int)FaultKind.SlowCalls] is not [var fault, ..]) return null;
        Hits[(int)FaultKind.SlowCalls]++;
        return TimeSpan.FromSeconds(0.1 + 4 * fault.Amount * random.NextDouble() * random.NextDouble());
    }

    public EcsSnapshot? StaleEcs(DateTimeOffset now) =>
        Past(_ecsPast, FaultKind.StaleEcsReads, EcsLag) is { } seen ? seen with { At = now } : null;

    public ClusterSnapshot? StaleCluster(DateTimeOffset now) =>
        Past(_clusterPast, FaultKind.StaleClusterReads, ClusterLag) is { } seen ? seen with { At = now } : null;

    private T? Past<T>(Queue<(TimeSpan At, T Seen)> past, FaultKind kind, TimeSpan lag) where T : class =>
        past.Count == 0 || !Strikes(kind) ? null : past.FirstOrDefault(each => _world.Queue.Now - each.At <= lag).Seen;

    private void Sample(Fault fault)
    {
        if (!_active[(int)fault.Kind].Contains(fault)) return;
        var (now, isEcs) = (_world.Queue.Now, fault.Kind == FaultKind.StaleEcsReads);
        if (isEcs) Keep(_ecsPast, SlotViews.Snapshot(_world), EcsLag);
        else Keep(_clusterPast, ReadCluster(), ClusterLag);
        _world.Queue.After(isEcs ? EcsLag / 5 : ClusterLag / 2, () => Sample(fault));

        ClusterSnapshot? ReadCluster() =>
            _world.Search.Cluster is { Master: not null } seen ? _pastReader.Read(seen, _world.DiskRevision, _world.Now) : null;

        void Keep<T>(Queue<(TimeSpan At, T Seen)> past, T? seen, TimeSpan lag)
        {
            if (seen is not null) past.Enqueue((now, seen));
            while (past.TryPeek(out var oldest) && now - oldest.At > lag) past.Dequeue();
        }
    }

    // ---- what a task meets --------------------------------------------------------------------------------------------------------------

    public string? PullFailure(int slot) =>
        For(FaultKind.ImagePullFailure, slot) is null ? null : "CannotPullContainerError: toomanyrequests";

    public TimeSpan StartDelay(int slot) =>
        For(FaultKind.SlowStart, slot) is { } fault ? TimeSpan.FromSeconds(20 + 240 * fault.Amount) : TimeSpan.Zero;

    public string? StartError(int slot) => For(FaultKind.CrashAtStart, slot) is null ? null : "OutOfMemoryError: Java heap space";

    public (TimeSpan? KillAfter, TimeSpan Hold) OnStop(int slot)
    {
        if (For(FaultKind.KilledOnStop, slot) is { } killed) return (TimeSpan.FromSeconds(1 + 20 * killed.Amount), TimeSpan.Zero);
        return (null, For(FaultKind.StopOverrun, slot) is { } slow ? TimeSpan.FromSeconds(60 + 300 * slow.Amount) : TimeSpan.Zero);
    }

    public bool ListsEndedInstance() => Strikes(FaultKind.StaleEcsReads);

    public void NodeStarted()
    {
        if (_cut.Count > 0) Recut();
    }

    private Fault? For(FaultKind kind, int slot)
    {
        var found = _active[(int)kind].Find(fault => fault.Slot == slot);
        if (found is not null) Hits[(int)kind]++;
        return found;
    }
}
