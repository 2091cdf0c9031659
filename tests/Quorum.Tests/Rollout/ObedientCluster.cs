using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Tests.Rollout;

/// <summary>A cluster that does at once what it is told, and writes down each call and pause of a roll.</summary>
internal sealed class ObedientCluster : IEcsPort, IElasticsearchPort, IRollStore, IInstancePort, IClock, IRollEvents
{
    private static readonly LockOwner Me = new("me", "1");

    private readonly Goal _goal;
    private int _deployments;
    private Observation? _next;

    public ObedientCluster(Goal goal, Func<Observation, Observation>? change = null)
    {
        _goal = goal;
        Seen = goal.Refreshes ? Make.Behind(goal) : Make.Calm(goal);
        Seen = change?.Invoke(Seen) ?? Seen;
    }

    public Observation Seen { get; set; }

    public RollRecord? Record { get; set; }

    public LockAnswer? Holder { get; set; }

    /// <summary>Called before each call with its text, e.g. to fail it or to change something beside it.</summary>
    public Action<string> Before { get; set; } = _ => { };

    /// <summary>Before the first running node is touched.</summary>
    public Task Ready { get; set; } = Task.CompletedTask;

    /// <summary>EC2 goes on listing an ended instance until the next pause.</summary>
    public bool ListsEnded { get; set; }

    /// <summary>The cluster whose master each node says it follows.</summary>
    public string? Follows { get; init; }

    public List<string> Told { get; } = [];

    /// <summary>Calls that something was done to, for what is done once.</summary>
    public HashSet<string> Hit { get; } = [];

    public DateTimeOffset Now { get; set; } = Make.Now;

    public RollResult Roll(Policy policy, double chance = 0.5, CancellationToken cancellation = default)
    {
        var world = new RollWorld(this, this, this, this, () => chance, this, Me) { Instances = this, BeforeFirstSet = GetReady };
        return new RollDriver(world, policy).RunAsync(_goal, cancellation).AsTask().GetAwaiter().GetResult();
    }

    private Task GetReady(Goal goal, CancellationToken cancellation)
    {
        Tell("ready");
        return Ready;
    }

    private void Tell(string what)
    {
        Told.Add(what);
        Before(what);
    }

    private ServiceWrite Set(int slot, string what, int desired, string? revision)
    {
        Tell($"{what} {_goal.Slots[slot].Name}");
        var (name, deployment) = (_goal.Slots[slot].Name, $"d{++_deployments}");
        var runs = desired > 0 && Seen.Ecs.Slots[slot].InstanceReady;
        var target = revision ?? Seen.Ecs.Slots[slot].TaskDefinition!;
        Seen = Seen with
        {
            Ecs = Seen.Ecs.With(slot, service => service with
            {
                Exists = true,
                Desired = desired,
                Deployment = deployment,
                DeploymentStarted = Now,
                LiveTasks = runs ? 1 : 0,
                TaskDefinition = target,
                Task = runs ? new TaskView(deployment, target, "", TaskPhase.Running, TaskHealth.Healthy, Now, null) : null,
            }),
            Cluster = Seen.Cluster with
            {
                Joined = runs ? Seen.Cluster.Joined | SlotSet.Of(slot) : Seen.Cluster.Joined - SlotSet.Of(slot),
                Nodes = Seen.Cluster.Nodes.SetItem(slot, !runs ? null
                    : new NodeView($"n{slot}", name, "", _goal.Slots[slot].Version, _goal.Slots[slot].Roles, 0.3, Now)),
            },
        };
        return new ServiceWrite(target, desired, deployment, Now);
    }

    // ---- ECS and EC2 --------------------------------------------------------------------------------------------------------------------

    ValueTask<EcsSnapshot> IEcsPort.ReadAsync(Goal goal, CancellationToken cancellation)
    {
        Before("read ECS");
        return new(Seen.Ecs with { At = Now });
    }

    public ValueTask<ServiceWrite> CreateAsync(int slot, string taskDefinition, CancellationToken cancellation) =>
        new(Set(slot, "create", 1, taskDefinition));

    public ValueTask<ServiceWrite> StopAsync(int slot, CancellationToken cancellation) => new(Set(slot, "stop", 0, null));

    public ValueTask<ServiceWrite> StartAsync(int slot, string? taskDefinition, CancellationToken cancellation) =>
        new(Set(slot, "start", 1, taskDefinition));

    ValueTask<InstanceSnapshot> IInstancePort.ReadAsync(Goal goal, CancellationToken cancellation)
    {
        Before("read instances");
        return new(Seen.Instances! with { At = Now });
    }

    public ValueTask TerminateAsync(string instanceId, CancellationToken cancellation)
    {
        Tell($"end {instanceId}");
        var slot = Seen.Instances!.Slots.IndexOf(Seen.Instances.Slots.First(all => all.Any(instance => instance.Id == instanceId)));
        _next = Seen with
        {
            Instances = Seen.Instances with
            {
                Slots = Seen.Instances.Slots.SetItem(slot, [new InstanceView($"{instanceId}-next", _goal.Slots[slot].Launch)]),
            },
            Ecs = Seen.Ecs.With(slot, service => service with { ReadyInstance = $"{instanceId}-next" }),
        };
        if (!ListsEnded) Seen = _next;
        return default;
    }

    // ---- Elasticsearch ------------------------------------------------------------------------------------------------------------------

    ValueTask<ClusterSnapshot> IElasticsearchPort.ReadAsync(Goal goal, EcsSnapshot ecs, CancellationToken cancellation)
    {
        Before("read Elasticsearch");
        return new(Seen.Cluster with { At = Now });
    }

    public ValueTask<string?> ClusterOfAsync(Goal goal, int slot, CancellationToken cancellation) => new(Follows);

    public ValueTask PutRestartRecordAsync(string nodeId, string reason, TimeSpan allocationDelay, CancellationToken cancellation)
    {
        Tell($"mark {nodeId}");
        var record = new ShutdownRecord(nodeId, int.Parse(nodeId[1..], null), "RESTART", reason);
        Change(cluster => cluster with
        {
            ShutdownRecords = [.. cluster.ShutdownRecords.Where(other => other.NodeId != nodeId), record],
        });
        return default;
    }

    public ValueTask DeleteShutdownRecordAsync(string nodeId, CancellationToken cancellation)
    {
        Tell($"unmark {nodeId}");
        Change(cluster => cluster with { ShutdownRecords = cluster.ShutdownRecords.RemoveAll(record => record.NodeId == nodeId) });
        return default;
    }

    public ValueTask PutSettingsAsync(IReadOnlyDictionary<string, string?> values, CancellationToken cancellation)
    {
        var allocation = values[DisablingSettings.Enable];
        Tell($"allocate {allocation ?? "all"}");
        Change(cluster => cluster with { Settings = Make.Allocation(allocation) });
        return default;
    }

    public ValueTask FlushAsync(CancellationToken cancellation)
    {
        Tell("flush");
        return default;
    }

    public void Change(Func<ClusterSnapshot, ClusterSnapshot> change) => Seen = Seen with { Cluster = change(Seen.Cluster) };

    // ---- lock and record ----------------------------------------------------------------------------------------------------------------

    public ValueTask<LockAnswer> AcquireAsync(LockOwner owner, DateTimeOffset now, TimeSpan expiry, CancellationToken cancellation)
    {
        Tell("lock");
        return new(Holder ?? new LockAnswer(true, "me", now));
    }

    public ValueTask<LockAnswer> HeartbeatAsync(LockOwner owner, DateTimeOffset now, CancellationToken cancellation)
    {
        Tell("beat");
        return new(Holder ?? new LockAnswer(true, "me", now));
    }

    public ValueTask ReleaseAsync(LockOwner owner, CancellationToken cancellation)
    {
        Tell("unlock");
        return default;
    }

    public ValueTask<RollRecord?> ReadRecordAsync(Goal goal, CancellationToken cancellation)
    {
        Before("read the record");
        return new(Record);
    }

    public ValueTask WriteRecordAsync(Goal goal, RollRecord record, CancellationToken cancellation)
    {
        Record = record;
        string[] parts =
        [
            record.End == RollEnd.Running ? "" : $"{record.End}", record.Direction == RollDirection.Back ? "back" : "",
            goal.Names(record.OpenSet), record.AllocationSet ? "allocation" : "", record.SetsDone == 0 ? "" : $"{record.SetsDone} done",
            record.OpenSet.All(slot => record.NodeOf(slot) is not null) ? "" : "of unknown nodes",
            record.Pace.IsKnown ? $"in {record.Pace.DataTime.TotalSeconds:0} s" : "", record.EndReason,
        ];
        Tell($"note {string.Join(' ', parts.Where(part => part.Length > 0))}".TrimEnd());
        return default;
    }

    public ValueTask<string?> ReadBootstrappedAsync(CancellationToken cancellation) => new(Seen.Bootstrapped);

    public ValueTask WriteBootstrappedAsync(string clusterUuid, CancellationToken cancellation)
    {
        Tell($"formed {clusterUuid}");
        return default;
    }

    // ---- time and events ----------------------------------------------------------------------------------------------------------------

    public Task Delay(TimeSpan time, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        Tell($"wait {time.TotalSeconds:0.##} s");
        Now += time;
        if (ListsEnded && _next is not null) Seen = _next;
        return Task.CompletedTask;
    }

    public void Decided(Observation observation, Goal goal, Policy policy, Decision decision) =>
        Before($"decide {decision.Kind}");

    public void Acted(Observation observation, Goal goal, Decision decision, TimeSpan took) => Before($"done {decision.Kind}");

    public void Troubled(DateTimeOffset at, string what) => Told.Add($"trouble: {what}");
}
