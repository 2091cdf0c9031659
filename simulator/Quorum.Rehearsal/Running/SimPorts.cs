using Quorum.Models.Ecs;
using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Faults;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Rehearsal.Running;

/// <summary>The models as the driver of one runner sees them, read as the real adapters read AWS and Elasticsearch.</summary>
internal static class SimPorts
{
    /// <param name="goal">Needed when it has only some of the world's slots.</param>
    public static RollWorld Of(WatchedWorld watched, SimRunner runner, Goal? goal = null)
    {
        var (world, map) = (watched.World, SlotMap.Of(watched.World, goal));
        var events = runner.Hooks.Events ?? (world.Trace is { } trace ? new TraceEvents(trace, runner) : NoEvents.Instance);
        return new RollWorld(
            new SimEcs(watched, runner, map), new SimElasticsearch(watched, runner, map), new SimRollStore(world, runner, map),
            runner, runner.Chance, events, runner.Owner)
        {
            Instances = new SimInstances(watched, runner),
            BeforeFirstSet = (_, _) => BeginProofAsync(runner),
        };
    }

    public static Task BeginProofAsync(SimRunner runner) => runner.Hooks.Proof(async () =>
        await runner.CallAsync(CallKind.AwsWrite, "begin the write proof", () => runner.World.Proving = runner.Owner));
}

internal sealed class SimEcs(WatchedWorld watched, SimRunner runner, SlotMap? map = null) : IEcsPort
{
    /// <summary>A read stays true until something changes. Only ended tasks drop out of it by themselves.</summary>
    private static readonly TimeSpan SeenLife = TimeSpan.FromSeconds(60);

    private readonly SimWorld _world = watched.World;
    private EcsSnapshot? _seen;
    private (long Revision, TimeSpan At) _seenAt;

    public async ValueTask<EcsSnapshot> ReadAsync(Goal goal, CancellationToken cancellation) =>
        runner.Hooks.Ecs(await runner.CallAsync(CallKind.Aws, "", () => map?.Map(Read()) ?? Read()), goal);

    public ValueTask<ServiceWrite> CreateAsync(int slot, string taskDefinition, CancellationToken cancellation) =>
        runner.CallAsync(CallKind.AwsWrite, $"CreateService {Name(slot)} {Short(taskDefinition)}", () => Service(slot) is null
            ? Written(_world.Ecs.CreateService(_world.Cluster, _world.ServiceSpec(InWorld(slot), taskDefinition)))
            : Update(slot, new EcsServiceUpdate { DesiredCount = 1, TaskDefinition = taskDefinition }));

    public ValueTask<ServiceWrite> StopAsync(int slot, CancellationToken cancellation) =>
        runner.CallAsync(CallKind.AwsWrite, $"UpdateService {Name(slot)} desired 0", () =>
        {
            watched.Checks.Stopping(InWorld(slot), runner.Owner);
            return Update(slot, new EcsServiceUpdate { DesiredCount = 0, Configuration = SimWorld.StopFirst });
        });

    public ValueTask<ServiceWrite> StartAsync(int slot, string? taskDefinition, CancellationToken cancellation) =>
        runner.CallAsync(CallKind.AwsWrite, $"UpdateService {Name(slot)} desired 1 {Short(taskDefinition)}", () =>
        {
            watched.Checks.Starting(InWorld(slot));
            var deployment = Service(slot)?.Primary;
            var keepsItsRevision = taskDefinition is null || taskDefinition == deployment?.Definition.Arn;
            var hasFailures = keepsItsRevision && deployment?.FailedTasks > 0;
            return Update(slot, new EcsServiceUpdate
            {
                DesiredCount = 1,
                TaskDefinition = taskDefinition,
                Configuration = SimWorld.StopFirst,
                ForceNewDeployment = hasFailures || deployment?.RolloutState == EcsRolloutState.Failed,
            });
        });

    private EcsSnapshot Read()
    {
        var at = runner.Now;
        if (watched.Trouble.StaleEcs(at) is { } stale) return stale;
        if (_seen is { } seen && _seenAt.Revision == _world.EcsRevision && _world.Queue.Now - _seenAt.At < SeenLife)
            return seen with { At = at };
        _seenAt = (_world.EcsRevision, _world.Queue.Now);
        return _seen = SlotViews.Snapshot(_world) with { At = at };
    }

    private ServiceWrite Update(int slot, EcsServiceUpdate update)
    {
        try
        {
            return Written(_world.Ecs.UpdateService(_world.Cluster, Name(slot), update));
        }
        catch (EcsException e)
        {
            throw new RefusedPortException($"{Name(slot)}: {e.Code}: {e.Message}", e);
        }
    }

    private ServiceWrite Written(EcsService service) =>
        new(service.Primary.Definition.Arn, service.DesiredCount, service.Primary.Id, runner.Now);

    private int InWorld(int slot) => map?.Inverse.Map(slot) ?? slot;

    private EcsService? Service(int slot) => _world.Service(InWorld(slot));

    private string Name(int slot) => _world.Scenario.Slots[InWorld(slot)].Name;

    private static string? Short(string? definition) => definition?[(definition.LastIndexOf('/') + 1)..];
}

/// <summary>Asks a node that has a master, as the real client does. Single requests go astray to nodes that have none.</summary>
internal sealed class SimElasticsearch(WatchedWorld watched, SimRunner runner, SlotMap? map = null) : IElasticsearchPort
{
    private readonly ClusterModel _search = watched.World.Search;
    private readonly SnapshotReader _reader = SnapshotReader.Of(watched.World);

    public async ValueTask<ClusterSnapshot> ReadAsync(Goal goal, EcsSnapshot ecs, CancellationToken cancellation)
    {
        var at = runner.Now;
        try
        {
            var seen = await runner.CallAsync(CallKind.Search, "", () => Read(at, goal.Slots.Length));
            return seen.Unread is null ? runner.Hooks.Cluster(map?.Map(seen) ?? seen, goal) : seen;
        }
        catch (TransientPortException trouble)
        {
            return ClusterSnapshot.Unreachable(at, trouble.Message, goal.Slots.Length);
        }
    }

    public async ValueTask<string?> ClusterOfAsync(Goal goal, int slot, CancellationToken cancellation) =>
        runner.Hooks.OwnWord(await runner.CallAsync(CallKind.Search, "", () =>
            _search.Node(goal.Slots[slot].Name) is { } node && Answers(node) && _search.HasMaster(node) ? node.Cluster!.Uuid : null));

    public ValueTask<bool> IsUnchangedAsync(CancellationToken cancellation) => runner.CallAsync(CallKind.Search, "", () =>
        !watched.Trouble.Strikes(FaultKind.ClusterUnreadable, certain: true) && Via()?.Cluster is { } state && _reader.IsUnchanged(state));

    public ValueTask PutRestartRecordAsync(string nodeId, string reason, TimeSpan allocationDelay, CancellationToken cancellation) =>
        Write($"PUT shutdown {nodeId}", via =>
        {
            watched.Checks.LeavingTheBalancer(nodeId, via.Cluster!);
            return _search.PutShutdown(via, nodeId, ShutdownType.Restart, reason, allocationDelay);
        });

    public ValueTask DeleteShutdownRecordAsync(string nodeId, CancellationToken cancellation) => Write($"DELETE shutdown {nodeId}", via =>
        _search.DeleteShutdown(via, nodeId) is UpdateOutcome.NoMaster ? UpdateOutcome.NoMaster : UpdateOutcome.Done);

    public ValueTask PutSettingsAsync(IReadOnlyDictionary<string, string?> values, CancellationToken cancellation) => Write(
        $"PUT {string.Join(", ", values.Select(each => $"{each.Key} {each.Value ?? "null"}"))}", via => _search.PutSettings(via, values));

    /// <summary>It is not answered in time while a primary is missing.</summary>
    public ValueTask FlushAsync(CancellationToken cancellation) => Write("POST _flush", via =>
        _search.Health(via.Cluster!).UnassignedPrimaries > 0 ? UpdateOutcome.NoMaster : UpdateOutcome.Done);

    public ValueTask RetryFailedCopiesAsync(CancellationToken cancellation) => Write("POST reroute retry_failed", _search.RetryFailed);

    public ValueTask CancelArrivalAsync(string index, int shard, string nodeId, CancellationToken cancellation) =>
        Write($"POST reroute cancel [{index}][{shard}]", via =>
        {
            var copies = via.Cluster!.Index(index)?.Shards[shard].Copies;
            if (copies?.FirstOrDefault(copy => copy.Target?.Id == nodeId) is { } moving) return _search.CancelMove(via, moving);

            var replica = copies?.FirstOrDefault(copy => copy.Node?.Id == nodeId && !copy.Primary);
            if (replica is { Active: true }) watched.Checks.Fail("cancel-only-moves", $"the started replica {replica} is cancelled");

            return replica is null ? UpdateOutcome.Refused : _search.CancelAllocation(via, replica);
        });

    public async ValueTask<IReadOnlyDictionary<string, WorkDone>> WorkDoneAsync(CancellationToken cancellation)
    {
        var done = await runner.CallAsync(CallKind.Search, "", () => Via()?.Cluster is { } state ? _reader.WorkDone(state) : []);
        return runner.Hooks.WorkDone(done);
    }

    public async ValueTask<Dictionary<string, WorkDone>> RecoveriesAsync(CancellationToken cancellation)
    {
        var done = await runner.CallAsync(CallKind.Search, "", () => Via()?.Cluster is { } state ? _reader.RecoveriesOf(state) : []);
        return runner.Hooks.WorkDone(done);
    }

    public ValueTask<NodeDecision[]> ExplainAsync(string index, int shard, bool primary, CancellationToken cancellation) =>
        runner.CallAsync(CallKind.Search, "", () => Via()?.Cluster is { } state ? _reader.Explain(state, index, shard, primary) : []);

    private ClusterSnapshot Read(DateTimeOffset at, int slots)
    {
        if (watched.Trouble.Strikes(FaultKind.ClusterUnreadable, certain: true))
            return ClusterSnapshot.Unreachable(at, "no node answers", slots);
        var stale = watched.Trouble.StaleCluster(at);
        watched.Checks.RecordPoll(runner.Owner, stale is null ? TimeSpan.Zero : Troubles.ClusterLag);
        if (stale is not null) return stale;
        if (Via() is not { Cluster: { } state } via) return ClusterSnapshot.Unreachable(at, "no node that answers has a master", slots);
        if (watched.Trouble.QueriedNonMember(FaultKind.NotJoinedWith401) is { } refusing && runner.Hooks.BlamesLogin(Survey(refusing)))
            watched.Checks.Fail("right-blame", $"a 401 from {refusing.Name} is blamed on the password, which {via.Name} accepts");
        if (watched.Trouble.QueriedNonMember(FaultKind.NotJoined) is not { } outsider)
            return _reader.Read(state, watched.World.DiskRevision, at);
        // It lists itself alone. The other requests need a master, so a member answers them.
        var answers = new ClusterResponses([state.Uuid], state.Master!.Id, [outsider.Id], [1, state.Nodes.Count]);
        return runner.Hooks.Disagreement(answers) is { } why
            ? ClusterSnapshot.Unreachable(at, why, slots)
            : _reader.Read(state, [outsider], at);
    }

    /// <summary>With security, every node without the cluster's state answers 401.</summary>
    private NodeSurvey Survey(ElasticsearchNode first) => new(
        watched.World.Scenario.Slots.Length,
        [
            .. _search.Nodes.Where(Answers).OrderBy(node => node != first).Select((node, number) => node.Cluster is { } state
                ? new NodeResponse(number, state.Uuid, _search.HasMaster(node), state.Nodes.Count)
                : new NodeResponse(number) { Error = "401", RefusesLogin = true }),
        ]);

    public async ValueTask Write(string what, Func<ElasticsearchNode, UpdateOutcome> change)
    {
        var outcome = await runner.CallAsync(CallKind.Write, what, () =>
            watched.Trouble.Strikes(FaultKind.ClusterUnreadable, certain: true) || Via() is not { } via
                ? UpdateOutcome.NoMaster
                : change(via));
        if (outcome == UpdateOutcome.NoMaster) throw new TransientPortException($"{what}: master_not_discovered_exception");
        if (outcome == UpdateOutcome.Refused) throw new RefusedPortException($"{what}: illegal_argument_exception");
    }

    /// <summary>The runner stands on the majority's side of a cut network.</summary>
    private static bool Answers(ElasticsearchNode node) => node is { HttpOpen: true, Side: 0, Paused: false };

    private ElasticsearchNode? Via()
    {
        foreach (var node in _search.Nodes)
        {
            if (Answers(node) && _search.HasMaster(node) && _search.CanCommit(node.Cluster!)) return node;
        }
        return null;
    }
}

internal sealed class SimInstances(WatchedWorld watched, SimRunner runner) : IInstancePort
{
    private readonly SimMachines _machines = watched.World.Machines;

    public async ValueTask<InstanceSnapshot> ReadAsync(Goal goal, CancellationToken cancellation) =>
        runner.Hooks.Instances(await runner.CallAsync(CallKind.Aws, "", () => _machines.Read(runner.Now)), goal);

    public async ValueTask TerminateAsync(string instanceId, CancellationToken cancellation)
    {
        var instance = runner.Hooks.Ending(instanceId);
        await runner.CallAsync(CallKind.AwsWrite, $"TerminateInstances {instance}", () =>
        {
            var slot = _machines.SlotOf(instance);
            if (slot < 0) return false;
            watched.Checks.Ending(slot, runner.Owner);
            _machines.Replace(slot);
            return true;
        });
    }
}

/// <summary>The parameter store, with the real adapter's rules about the lock.</summary>
internal sealed class SimRollStore(SimWorld world, SimRunner runner, SlotMap? map = null) : IRollStore
{
    private StoreState State => world.Store;

    public async ValueTask<LockAnswer> AcquireAsync(LockOwner owner, DateTimeOffset now, TimeSpan expiry, CancellationToken cancellation) =>
        runner.Hooks.Lock(await runner.CallAsync(CallKind.AwsWrite, "take the lock", () =>
        {
            if (State.Owner is null || now - State.Heartbeat > expiry) (State.Owner, State.Heartbeat) = (owner, now);
            return Answer(owner);
        }));

    public async ValueTask<LockAnswer> HeartbeatAsync(LockOwner owner, DateTimeOffset now, CancellationToken cancellation) =>
        runner.Hooks.Lock(await runner.CallAsync(CallKind.AwsWrite, "", () =>
        {
            if (State.Owner == owner) State.Heartbeat = now;
            return Answer(owner);
        }));

    public ValueTask ReleaseAsync(LockOwner owner, CancellationToken cancellation) =>
        WriteAsync("free the lock", () => State.Owner = State.Owner == owner ? null : State.Owner);

    public async ValueTask<RollRecord?> ReadRecordAsync(Goal goal, CancellationToken cancellation) =>
        runner.Hooks.Record(
            await runner.CallAsync(CallKind.Aws, "", () => State.Record is { } record ? map?.Map(record) ?? record : null));

    public ValueTask WriteRecordAsync(Goal goal, RollRecord record, CancellationToken cancellation) => WriteAsync(
        world.Trace is null
            ? ""
            : $"write the record: {record.Direction}, {record.End}, set {goal.Names(record.OpenSet)}, done {record.SetsDone}",
        () => State.Record = map?.Inverse.Map(record) ?? record);

    public ValueTask<string?> ReadBootstrappedAsync(CancellationToken cancellation) =>
        runner.CallAsync(CallKind.Aws, "", () => State.Bootstrapped);

    public ValueTask WriteBootstrappedAsync(string clusterUuid, CancellationToken cancellation) =>
        WriteAsync("bootstrapped", () => State.Bootstrapped = clusterUuid);

    private async ValueTask WriteAsync(string what, Func<object?> write) => await runner.CallAsync(CallKind.AwsWrite, what, write);

    private LockAnswer Answer(LockOwner owner) => new(State.Owner == owner, State.Owner?.Name ?? "nobody", State.Heartbeat);
}

/// <summary>Listens to nothing.</summary>
internal sealed class NoEvents : IRollEvents
{
    public static readonly NoEvents Instance = new();
}

/// <summary>Writes decisions into the timeline.</summary>
internal sealed class TraceEvents(Trace trace, SimRunner runner) : IRollEvents
{
    public void Decided(Observation observation, Goal goal, Policy policy, Decision decision) =>
        trace.Line($"{runner.Owner.Name} decides: {decision.Kind}: {decision.Explain(observation, goal, policy)}");

    public void Troubled(DateTimeOffset at, string what) => trace.Line($"{runner.Owner.Name} reports a problem: {what}");
}
