using System.Text.RegularExpressions;
using Quorum.Rehearsal.Running;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using ModelHealth = Quorum.Models.Elasticsearch.HealthStatus;

namespace Quorum.Rehearsal.Tests;

/// <summary>
/// The real driver on the models, run by run: a test sees each result and may change things in between. All promises of the rehearsal are
/// checked on the way.
/// </summary>
internal sealed partial class ModelRoll
{
    public static readonly Policy Quick = Policy.Default with { CanarySoak = TimeSpan.FromSeconds(30) };

    private static readonly TimeSpan Limit = TimeSpan.FromHours(6);

    private readonly WatchedWorld _watched;
    private int _runs;

    public ModelRoll(Scenario scenario)
    {
        _watched = new WatchedWorld(scenario, trace: true);
        _watched.Trouble.Schedule();
    }

    public SimWorld World => _watched.World;

    /// <summary>What the driver wrote and decided, and what the models did, each line with its time.</summary>
    public IReadOnlyList<string> Lines => World.Trace!.Lines;

    /// <summary>Slots in the order in which their services were told to stop.</summary>
    public IEnumerable<string> Stopped =>
        Lines.Select(line => StopCall().Match(line)).Where(match => match.Success).Select(match => match.Groups[1].Value);

    /// <summary>Instances in the order in which they were ended, as <c>i-slot-number</c>.</summary>
    public IEnumerable<string> Ended =>
        Lines.Select(line => EndCall().Match(line)).Where(match => match.Success).Select(match => match.Groups[1].Value);

    public SlotSet Joined => SlotSet.All(World.Scenario.Slots.Length).Where(slot => World.Nodes.Current[slot] is { Joined: true });

    public string ElectedMaster => World.Search.Cluster!.Master!.Name;

    public static Scenario Cluster(int perZone, ChangeKind change = ChangeKind.SameVersion, int brokenSlot = -1, params Fault[] faults) =>
        new()
        {
            Seed = 4711,
            Slots = [.. ScenarioGenerator.Slots(perZone).Select(slot => slot with { Behind = change == ChangeKind.NewInstances })],
            Indices = [new IndexPlan("logs", 3 * perZone, 1, 64L << 20, "data_content")],
            Change = change,
            BrokenSlot = brokenSlot,
            Faults = [.. faults],
            SafetySeconds = faults.Length == 0 ? 0 : faults.Max(fault => fault.At + fault.For) + 1,
        };

    /// <param name="afterEach">Called after each event of the models.</param>
    public RollResult Run(
        Goal goal, Policy? policy = null, Hooks? hooks = null, Action<SimRunner>? prepare = null, Action? afterEach = null)
    {
        var runner = new SimRunner(_watched, ++_runs) { Hooks = hooks ?? Hooks.None };
        prepare?.Invoke(runner);
        _watched.Checks.Wanted = goal;
        _watched.Checks.RunBegins();
        return Rehearse.InOrder(() =>
        {
            var rolling = new RollDriver(SimPorts.Of(_watched, runner), policy ?? Quick).RunAsync(goal, runner.Cancellation).AsTask();
            PlayUntil(() => rolling.IsCompleted, afterEach);
            var result = rolling.GetAwaiter().GetResult();
            _watched.Checks.Reported(result, goal);
            return result;
        });
    }

    /// <summary>Nobody is at work; the cluster goes on by itself until the condition holds.</summary>
    public void PlayUntil(Func<bool> condition, Action? afterEach = null)
    {
        var limit = World.Queue.Now + Limit;
        while (!condition())
        {
            Assert.True(World.Queue.Now < limit && World.Queue.Step(), $"no end within {Limit.TotalHours:0} h: {World.Search.Health()}");
            _watched.Checks.AfterEvent();
            afterEach?.Invoke();
        }
    }

    public void PlayUntilGreen() => PlayUntil(() => World.Search.Health() is { Status: ModelHealth.Green, Initializing: 0, Relocating: 0 });

    /// <summary>No promise was broken, and no record or setting of the roll is left.</summary>
    public void AssertClean()
    {
        _watched.Checks.NothingLeft("at the end");
        Assert.Empty(_watched.Checks.Violations);
    }

    /// <summary>As <see cref="AssertClean"/>, and each slot was restarted exactly once.</summary>
    public void AssertEachStoppedOnce()
    {
        Assert.Equal(World.Scenario.Slots.Select(slot => slot.Name), Stopped.Order(StringComparer.Ordinal));
        AssertClean();
    }

    [GeneratedRegex(@"UpdateService (\S+) desired 0")]
    private static partial Regex StopCall();

    [GeneratedRegex(@"TerminateInstances (\S+)")]
    private static partial Regex EndCall();
}

/// <summary>Calls back at each decision that differs from the one before.</summary>
internal sealed class OnDecision(Action<Decision> decided) : IRollEvents
{
    public void Decided(Observation observation, Goal goal, Policy policy, Decision decision) => decided(decision);
}
