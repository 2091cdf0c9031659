using Quorum.Foundation;
using Quorum.Models.Elasticsearch;
using Quorum.Models.Kernel;
using Quorum.Rehearsal.Checks;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout;
using Quorum.Rollout.Driving;

namespace Quorum.Rehearsal.Running;

/// <summary>Where a rehearsal ended.</summary>
internal enum RehearsalEnd { Completed, RolledBack, ForwardFixed, Stuck, Crashed, Violated, Refused }

/// <summary>
/// The people around the pipeline. They start it, start it again when it died or stopped with a reason, and repair what only a person can.
/// They do nothing that the halt's way out does not say.
/// </summary>
internal sealed partial class Operator
{
    /// <summary>Runs that may end without arriving after all faults have ended.</summary>
    private const int PatientRuns = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(70);

    /// <summary>What a runner's clock may jump ahead while it waits.</summary>
    private static readonly TimeSpan ClockJumps = TimeSpan.FromSeconds(10);

    private readonly WatchedWorld _watched;
    private readonly SimWorld _world;
    private readonly Action<SimRunner>? _prepare;
    private readonly SeededRandom _random;
    private readonly List<SimRunner> _alive = [];
    private Policy _policy;
    private int _patience = PatientRuns;
    private bool _scheduled;

    /// <param name="prepare">Given each runner before it begins.</param>
    public Operator(WatchedWorld watched, Action<SimRunner>? prepare = null)
    {
        (_watched, _world, _prepare) = (watched, watched.World, prepare);
        var scenario = _world.Scenario;
        _random = _world.Random.Fork("operator");
        _policy = Policy.Default with
        {
            Suppression = scenario.SettingMode ? SuppressionMode.AllocationSetting : SuppressionMode.RestartRecord,
            Canary = scenario.Canary,
            BalancerDrain = scenario.HasBalancer ? WorldChecks.BalancerNotices + ClockJumps : TimeSpan.Zero,
            SkipRules = scenario.AllowZeroReplicas ? ["zero-replicas"] : [],
        };
        Goal = scenario.Change == ChangeKind.NewInstances ? _world.InstancesGoal() : _world.Goal(SimWorld.NewRevision);
        watched.Trouble.RunnerFault = Strike;
        if (scenario.Reshaping is { } plan) Prepare(plan);
    }

    /// <summary>What everybody wants at present; a forward fix changes it.</summary>
    private Goal Goal
    {
        get => _watched.Checks.Wanted!;
        set => _watched.Checks.Wanted = value;
    }

    public RehearsalEnd? End { get; private set; }

    public string Problem { get; private set; } = "";

    public int Runs { get; private set; }

    public int Calls { get; private set; }

    /// <summary>Ends of single runs by their reason.</summary>
    public List<string> Ends { get; } = [];

    public void Start()
    {
        _scheduled = false;
        if (End is not null) return;
        var runner = new SimRunner(_watched, ++Runs);
        runner.Killed = () =>
        {
            _alive.Remove(runner);
            Again("killed");
        };
        _alive.Add(runner);
        _prepare?.Invoke(runner);
        _watched.Checks.RunBegins();
        _world.Trace?.Line($"{runner.Owner.Name} begins");
        _ = RunAsync(runner);
    }

    private async Task RunAsync(SimRunner runner)
    {
        try
        {
            await (_world.Scenario.Reshaping is null ? RollAsync(runner) : ReshapeAsync(runner));
        }
        catch (StageException refused)
        {
            Ended(runner);
            _world.Trace?.Line($"{runner.Owner.Name} ends: {refused.Message}");
            Again(refused.GetType().Name);
        }
        catch (Exception crash)
        {
            Ended(runner);
            (End, Problem) = (RehearsalEnd.Crashed, crash.ToString());
        }
    }

    private async Task RollAsync(SimRunner runner)
    {
        var driver = new RollDriver(SimPorts.Of(_watched, runner), runner.Hooks.Policy(_policy));
        var result = await driver.RunAsync(runner.Hooks.Goal(Goal), runner.Cancellation);
        Ended(runner);
        _world.Trace?.Line($"{runner.Owner.Name} ends: {result.End} {result.Decision.Why?.Name}: {result.Reason}");
        _watched.Checks.Reported(result, Goal);
        Judge(result);
    }

    private void Ended(SimRunner runner)
    {
        _alive.Remove(runner);
        Calls += runner.Calls;
    }

    private void Judge(RollResult result)
    {
        var (scenario, reason) = (_world.Scenario, result.Decision.Why?.Name);
        Ends.Add(result.End is RollEnd.Halted or RollEnd.Superseded ? $"{result.End}: {reason}" : result.End.ToString());
        if (_alive.Count > 0) return;
        // Also of a new version: where somebody else's deployments had brought it already, only the configuration is left to take back.
        if (result.End == RollEnd.RolledBack && scenario.IsBroken) End = RehearsalEnd.RolledBack;
        if (result.End == RollEnd.Completed)
            End = Goal.Slots[0].Target == _world.Definition(0, SimWorld.FixedRevision) ? RehearsalEnd.ForwardFixed : RehearsalEnd.Completed;
        if (End is not null) return;
        switch (reason, scenario.Change)
        {
            case ("version-cannot-go-back", ChangeKind.BrokenVersion) or ("same-node", ChangeKind.MovedData):
                // Deploy what is corrected.
                Goal = _world.Goal(SimWorld.FixedRevision);
                break;
            case ("elasticsearch-unreadable", ChangeKind.MovedData):
                // Two voters are beside their data, and nobody is elected any more. Rollback --ecs-alone brings them back to it.
                Goal = _world.Goal(SimWorld.OldRevision);
                _policy = _policy with { EcsAlone = true };
                break;
            case ("no-leftovers" or "copies-return", _):
                _watched.Trouble.FollowAdvice(result.WayOut);
                break;
            case ("zero-replicas", _):
                ChangeIndices(index => index.Replicas == 0, "index.number_of_replicas");
                break;
            case ("copy-outside-set", _) when result.WayOut.Contains(LifecycleAction.Pin, StringComparison.Ordinal):
                MoveShrinksToUpgradedNodes();
                break;
            case ("wait-for-active-shards", _):
                ChangeIndices(index => index.WaitForActiveShards > 1, "index.write.wait_for_active_shards");
                break;
        }
        // A person looks, and the slots are on their volumes.
        if (reason == "same-node" && !Enumerable.Range(0, scenario.Slots.Length).Any(_world.Nodes.IsBesideItsVolume))
            _policy = _policy with { SkipRules = _policy.SkipRules.Add("same-node") };
        Again("");
    }

    private void Again(string why)
    {
        if (why.Length > 0) Ends.Add(why);
        if (End is not null || _scheduled || _alive.Count > 0) return;
        if (_watched.Trouble.Ended && --_patience < 0)
        {
            End = RehearsalEnd.Stuck;
            Problem = $"the change is unfinished {PatientRuns} runs after the last fault; "
                + $"the latest outcomes were: {string.Join("; ", Ends.TakeLast(3))}";
            return;
        }
        _scheduled = true;
        _world.Queue.After(Pause * (0.5 + _random.NextDouble()), Start);
    }

    private void Strike(Fault fault)
    {
        if (fault.Kind == FaultKind.SecondRunner) Start();
        else if (_alive.FirstOrDefault() is { } runner)
        {
            switch (fault.Kind)
            {
                case FaultKind.RunnerKilled: runner.Kill(); break;
                case FaultKind.RunnerCancelled: runner.Cancel(); break;
                case FaultKind.RunnerStalled: runner.Stall(TimeSpan.FromSeconds(fault.For * 3)); break;
                case FaultKind.ClockJump: runner.Skew += TimeSpan.FromSeconds(3 * (2 * fault.Amount - 1)); break;
            }
        }
    }

    private void MoveShrinksToUpgradedNodes()
    {
        if (_world.Search.Cluster is not { Master: { } master } state) return;
        foreach (var index in state.Indices.Where(index => index.LifecycleStep?.Action == "shrink"))
        {
            if (index.Shards.Select(shard => shard.Primary.Node).MaxBy(node => node?.Version) is { } newest)
                _world.Search.PutIndexSettings(master, index, new Dictionary<string, string?> { [LifecycleAction.Pin] = newest.Id });
        }
    }

    private void ChangeIndices(Func<IndexState, bool> which, string setting)
    {
        if (_world.Search.Cluster is not { Master: { } master } state) return;
        foreach (var index in state.Indices.Where(which))
            _world.Search.PutIndexSettings(master, index, new Dictionary<string, string?> { [setting] = "1" });
    }
}
