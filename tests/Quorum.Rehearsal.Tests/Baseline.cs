using Quorum.Models.Ecs;
using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Running;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using ModelHealth = Quorum.Models.Elasticsearch.HealthStatus;

namespace Quorum.Rehearsal.Tests;

/// <summary>Ways to roll the same cluster.</summary>
internal enum RollMethod
{
    Quorum,

    /// <summary>
    /// One node at a time, data before masters, in name order, green and a restart record each time, the master not treated specially: what
    /// operators for Kubernetes do.
    /// </summary>
    OneAtATime,

    /// <summary>One ECS service over all nodes with 66/100 percent: a third at once, going on when containers are healthy.</summary>
    PlainEcs,
}

/// <param name="Steps">How often the method waited for a set to come back.</param>
/// <param name="Took">Virtual time until everything runs the new revision and the cluster is green.</param>
/// <param name="RedMoments">Times a shard lost its last started copy.</param>
/// <param name="Refused">Writes of the client that were not acknowledged.</param>
/// <param name="Lost">Copies that miss an acknowledged write at the end.</param>
internal sealed record BaselineResult(
    RollMethod Method, bool IsLoaded, int Slots, int Steps, TimeSpan Took, int Elections, int RedMoments, int Writes, int Refused,
    int Lost);

/// <summary>Rolls an undisturbed cluster by one of the methods, so that the comparison comes from one simulator.</summary>
internal sealed class Baseline
{
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(5), Limit = TimeSpan.FromHours(48), RestartDelay = TimeSpan.FromMinutes(5);

    private readonly RollMethod _method;
    private readonly WatchedWorld _watched;
    private readonly SimWorld _world;
    private readonly SimRunner _runner;
    private int _steps;

    private Baseline(RollMethod method, Scenario scenario)
    {
        _method = method;
        _watched = new WatchedWorld(scenario);
        _world = _watched.World;
        _runner = new SimRunner(_watched, 1);
    }

    /// <param name="slots">A multiple of 3.</param>
    /// <param name="isLoaded">
    /// 800 GiB in 80 copies on each slot, three dedicated masters: a node starts in half a minute, and its copies need some eight minutes
    /// to be back. An assumption about a common size, not a measurement: it is the recovery's length that matters, not what it is made of.
    /// Else hardly any data: a restart takes half a minute, so that the other waits of a method show.
    /// </param>
    public static BaselineResult Run(RollMethod method, int slots, bool isLoaded)
    {
        // Three slots in all cannot be dedicated masters.
        var plan = ScenarioGenerator.Slots(slots / 3, dedicated: isLoaded && slots > 3);
        var (copies, bytes) = isLoaded ? (80, 10L << 30) : (2, 256L << 20);
        var shards = plan.Count(slot => (slot.Roles & SlotRoles.AnyData) != 0) * copies / 2;
        var scenario = new Scenario
        {
            Seed = 1,
            Slots = plan,
            Indices = [new IndexPlan("logs", shards, 1, bytes, "data_content")],
            VolumeBytes = (long)Math.Max(Volume.DefaultBytes, copies * bytes / 0.64),
            RecoveryBytesPerSecond = (isLoaded ? 250L : 40L) << 20,
            StartupSeconds = isLoaded ? 30 : 0,
            RecoverySeconds = isLoaded ? 12 : 0,
            AtRest = true,
            WriteEverySeconds = 0.5,
        };
        return Rehearse.InOrder(() => new Baseline(method, scenario).Play(isLoaded));
    }

    private BaselineResult Play(bool isLoaded)
    {
        var checks = _watched.Checks;
        _watched.Trouble.Schedule();
        Rehearse.KeepWriting(_watched);
        var rolling = _method == RollMethod.Quorum ? OursAsync() : OthersAsync();
        while (!(rolling.IsCompleted && _world.Search.Health() is { Status: ModelHealth.Green, Initializing: 0 }))
        {
            if (_world.Queue.Now > _world.Begun + Limit || !_world.Queue.Step())
                throw new InvalidOperationException($"{_method} does not come to an end: {_world.Search.Health()}", rolling.Exception);
            checks.AfterEvent();
        }
        return new BaselineResult(
            _method, isLoaded, _world.Scenario.Slots.Length, _steps, _world.Queue.Now - _world.Begun, checks.Elections, checks.RedMoments,
            checks.Writes, checks.Writes - checks.Acknowledged, checks.LostCopies());
    }

    private async Task OursAsync()
    {
        var result = await new RollDriver(SimPorts.Of(_watched, _runner), Policy.Default).RunAsync(
            _world.Goal(SimWorld.NewRevision), default);
        if (result.End != RollEnd.Completed || _watched.Checks.Violations.Count > 0)
            throw new InvalidOperationException($"the roll ended as {result.End}: {result.Reason}");
        _steps = result.Record.SetsDone;
    }

    private async Task OthersAsync()
    {
        var slots = Enumerable.Range(0, _world.Scenario.Slots.Length);
        // ECS knows neither zones nor shards when it chooses which tasks to stop.
        var chance = _world.Random.Fork("plain ECS");
        List<int> order = _method == RollMethod.PlainEcs
            ? [.. slots.OrderBy(_ => chance.NextUInt64())]
            : [.. slots.OrderBy(slot => (_world.Scenario.Slots[slot].Roles & SlotRoles.Master) != 0)];
        // 66 % must stay healthy, rounded up.
        var atOnce = _method == RollMethod.PlainEcs ? Math.Max(1, order.Count - (int)Math.Ceiling(order.Count * 0.66)) : 1;
        var down = new List<int>();
        for (var next = 0; next < order.Count || down.Count > 0; await _runner.Delay(Poll, default))
        {
            down.RemoveAll(IsBack);
            if (next == order.Count || down.Count == atOnce || !MayGoOn()) continue;
            _steps++;
            while (next < order.Count && down.Count < atOnce)
            {
                await RestartAsync(order[next]);
                down.Add(order[next++]);
            }
        }
    }

    private bool MayGoOn() =>
        _method == RollMethod.PlainEcs || _world.Search.Health() is { Status: ModelHealth.Green, Initializing: 0, Relocating: 0 };

    private bool IsBack(int slot)
    {
        if (_world.Service(slot) is not { DesiredCount: 1, Primary.Definition.Revision: SimWorld.NewRevision } service) return false;
        if (!service.Tasks.Any(task => task is { Health: EcsHealth.Healthy, Live: true, Definition.Revision: SimWorld.NewRevision }))
            return false;
        if (_method == RollMethod.PlainEcs) return true;
        if (_world.Nodes.Current[slot] is not { Joined: true } node) return false;
        if (_world.Search.Cluster is { Master: { } master }) _world.Search.DeleteShutdown(master, node.Id);
        return true;
    }

    private async Task RestartAsync(int slot)
    {
        if (_method == RollMethod.OneAtATime && _world.Search.Cluster is { Master: { } master } && _world.Nodes.Current[slot] is { } node)
            _world.Search.PutShutdown(master, node.Id, ShutdownType.Restart, "roll", RestartDelay);
        Update(new EcsServiceUpdate { DesiredCount = 0, Configuration = SimWorld.StopFirst });
        while (_method != RollMethod.PlainEcs && _world.Service(slot)!.Tasks.Count > 0) await _runner.Delay(Poll, default);
        Update(new EcsServiceUpdate { DesiredCount = 1, TaskDefinition = _world.Definition(slot, SimWorld.NewRevision) });

        void Update(EcsServiceUpdate update) => _world.Ecs.UpdateService(_world.Cluster, _world.Scenario.Slots[slot].Name, update);
    }
}
