using System.Collections.Immutable;
using Quorum.Rehearsal.Checks;
using Quorum.Rehearsal.Scenarios;
using ModelHealth = Quorum.Models.Elasticsearch.HealthStatus;

namespace Quorum.Rehearsal.Running;

/// <summary>What one rehearsal came to.</summary>
internal sealed record RehearsalResult(Scenario Scenario, RehearsalEnd End)
{
    /// <summary>How it got stuck, or crashed.</summary>
    public string Problem { get; init; } = "";

    public ImmutableArray<Violation> Violations { get; init; } = [];

    /// <summary>Time that passed for the cluster.</summary>
    public TimeSpan Virtual { get; init; }

    /// <summary>How often each kind of fault really struck, by <see cref="FaultKind"/>.</summary>
    public int[] Hits { get; init; } = new int[Enum.GetValues<FaultKind>().Length];

    /// <summary>Ends of the single runs of the driver.</summary>
    public ImmutableArray<string> Ends { get; init; } = [];

    /// <summary>Runs of the driver: reruns after a kill or a halt count.</summary>
    public int Runs { get; init; }

    public int Calls { get; init; }

    /// <summary>Stops of running nodes by the roll.</summary>
    public int Stops { get; init; }

    public int Acknowledged { get; init; }

    /// <summary>Empty unless it was asked for.</summary>
    public ImmutableArray<string> Timeline { get; init; } = [];

    public bool Failed => End is RehearsalEnd.Crashed or RehearsalEnd.Stuck or RehearsalEnd.Violated;

    /// <summary>What was broken, for comparing two failures: the invariant's name, or how it ended.</summary>
    public string Failure => Violations.IsEmpty ? End.ToString().ToLowerInvariant() : Violations[0].Invariant;
}

/// <summary>
/// Plays one scenario to its end: a safety phase with faults, then a liveness phase without, in which the roll must arrive.
/// </summary>
internal static class Rehearse
{
    /// <summary>Virtual time after the last fault within which the roll must arrive: a recovery budget or two and some reruns.</summary>
    private static readonly TimeSpan LivenessLimit = TimeSpan.FromHours(12);

    /// <summary>Then everything must have settled.</summary>
    private static readonly TimeSpan SettlingLimit = TimeSpan.FromHours(4);

    private const long MostEvents = 5_000_000;
    private const int MostCallsPerSecond = 4, CallsToBegin = 4000;

    public static RehearsalResult Run(Scenario scenario, bool trace = false) => Run(scenario, trace, null);

    /// <summary>A crash of the models or of the driver is a result too.</summary>
    /// <param name="prepare">Given each runner before it begins.</param>
    internal static RehearsalResult Run(Scenario scenario, bool trace, Action<SimRunner>? prepare)
    {
        try
        {
            return InOrder(() => Play(scenario, trace, prepare));
        }
        catch (Exception crash) when (crash is not OutOfMemoryException)
        {
            return new RehearsalResult(scenario, RehearsalEnd.Crashed) { Problem = crash.ToString() };
        }
    }

    /// <summary>
    /// Continuations must run here and now, in the order of the event queue; a test's own context would send them elsewhere.
    /// </summary>
    internal static T InOrder<T>(Func<T> play)
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            return play();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    private static RehearsalResult Play(Scenario scenario, bool trace, Action<SimRunner>? prepare)
    {
        var watched = new WatchedWorld(scenario, trace);
        var (world, checks) = (watched.World, watched.Checks);
        var people = new Operator(watched, prepare);
        watched.Trouble.Schedule();
        checks.WatchForVainWaits();
        if (scenario.WriteEverySeconds > 0) KeepWriting(watched);
        people.Start();
        var stuck = PlayToTheEnd(watched, people);
        var end = checks.Violations.Count > 0 ? RehearsalEnd.Violated : stuck is null ? people.End!.Value : RehearsalEnd.Stuck;
        return new RehearsalResult(scenario, end)
        {
            Problem = stuck ?? people.Problem,
            Violations = [.. checks.Violations],
            Virtual = world.Queue.Now - world.Begun,
            Hits = watched.Trouble.Hits,
            Ends = [.. people.Ends],
            Runs = people.Runs,
            Calls = people.Calls,
            Stops = checks.Stops,
            Acknowledged = checks.Acknowledged,
            Timeline = [.. world.Trace?.Lines ?? []],
        };
    }

    /// <returns>Why it does not come to an end; null when it did, or when a promise was broken.</returns>
    private static string? PlayToTheEnd(WatchedWorld watched, Operator people)
    {
        var (world, checks) = (watched.World, watched.Checks);
        var limit = world.Begun + TimeSpan.FromSeconds(world.Scenario.SafetySeconds) + LivenessLimit;
        for (var events = 0L; people.End is null && checks.Violations.Count == 0; events++)
        {
            if (!world.Queue.Step()) return "the change is unfinished, and the simulation has no more events";
            checks.AfterEvent();
            if (world.Queue.Now > limit) return $"the change is unfinished {LivenessLimit.TotalHours:0} h after the last fault";
            if (events > MostEvents) return $"the change is unfinished after {MostEvents} simulated events";
        }
        var seconds = (world.Queue.Now - world.Begun).TotalSeconds;
        if (people.Calls > CallsToBegin + MostCallsPerSecond * seconds)
            checks.Fail("bounded-calls", $"{people.Calls} calls in {seconds:0} s");
        if (people.End is not (null or RehearsalEnd.Stuck or RehearsalEnd.Crashed)) Settle(watched);
        return null;
    }

    private static void Settle(WatchedWorld watched)
    {
        var world = watched.World;
        watched.Trouble.End();
        watched.Trouble.ResetLeftovers();
        watched.Weather?.End();
        watched.Shrinks.End();
        var limit = world.Queue.Now + SettlingLimit;
        while (world.Queue.Now < limit
            && watched.Checks.Violations.Count == 0
            && world.Search.Health() is not { Status: ModelHealth.Green, Initializing: 0, Relocating: 0 }
            && world.Queue.Step())
        {
            watched.Checks.AfterEvent();
        }
        if (watched.Checks.Violations.Count == 0) watched.Checks.Settled();
    }

    /// <summary>A client writes all the time.</summary>
    internal static void KeepWriting(WatchedWorld watched)
    {
        var world = watched.World;
        var random = world.Random.Fork("writer");
        Next();

        void Next() => world.Queue.After(TimeSpan.FromSeconds(world.Scenario.WriteEverySeconds * (0.5 + random.NextDouble())), () =>
        {
            watched.Checks.Write(random);
            Next();
        });
    }
}
