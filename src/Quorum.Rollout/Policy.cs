using System.Collections.Immutable;
using Quorum.Rollout.Versions;

namespace Quorum.Rollout;

internal enum SuppressionMode
{
    /// <summary>Node shutdown records of type restart: per node, and of limited effect when a runner dies.</summary>
    RestartRecord,

    /// <summary><c>cluster.routing.allocation.enable: primaries</c>: the procedure Elastic documents for people.</summary>
    AllocationSetting,
}

/// <summary>Every limit of a roll, by name. Defaults are those for production.</summary>
internal sealed record Policy
{
    public static readonly Policy Default = new();

    public SuppressionMode Suppression { get; init; } = SuppressionMode.RestartRecord;

    /// <summary>How long restart records keep Elasticsearch from rebuilding a missing node's copies elsewhere.</summary>
    public TimeSpan AllocationDelay { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>Longer when an instance is replaced, because the node is away for as long as that takes.</summary>
    public TimeSpan DelayFor(Goal goal) => goal.Refreshes ? AllocationDelay + InstanceBudget : AllocationDelay;

    /// <summary>Roll one slot alone before any others.</summary>
    public bool Canary { get; init; } = true;

    /// <summary>The canary's process must have run for this long, from its start on, before several slots are stopped at once.</summary>
    public TimeSpan CanarySoak { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// From a slot's restart record to its stop. The record closes the port that the load balancer's health check asks, and this long after
    /// it the balancer sends the slot no more connections. Zero without a balancer.
    /// </summary>
    public TimeSpan BalancerDrain { get; init; }

    /// <summary>The forecast for a set with data until one is measured: a start of a minute and some recovery.</summary>
    public TimeSpan AssumedWithData { get; init; } = TimeSpan.FromMinutes(3);

    /// <summary>For a set without data, likewise.</summary>
    public TimeSpan AssumedWithout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Most slots down at once, by our hand.</summary>
    public int MaxSetSize { get; init; } = 30;

    public bool AutomaticRollback { get; init; } = true;

    /// <summary>The goal is what ran before the last roll.</summary>
    internal bool TakesBack { get; init; }

    /// <summary>
    /// While Elasticsearch cannot be read, ECS alone is believed: slots are restarted zone by zone without asking the rules. Only a person
    /// can know that the cluster itself is down, and not the way to it.
    /// </summary>
    public bool EcsAlone { get; init; }

    /// <summary>Rules switched off by name; recorded in the outcome.</summary>
    public ImmutableHashSet<string> SkipRules { get; init; } = [];

    /// <summary>Which steps between versions lose or block data.</summary>
    public KnownVersions KnownVersions { get; init; } = KnownVersions.Default;

    /// <summary>Known problems of versions that are accepted by name.</summary>
    public ImmutableHashSet<string> AllowVersions { get; init; } = [];

    /// <summary>Elasticsearch gets SIGTERM and this long before SIGKILL (<c>stopTimeout</c> of the container).</summary>
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(240);

    /// <summary>Beyond <see cref="StopTimeout"/>: when ECS does not report STOPPED by then, the roll halts.</summary>
    public TimeSpan StopGrace { get; init; } = TimeSpan.FromMinutes(3);

    /// <summary>From the start of a deployment to the node's being in the cluster.</summary>
    public TimeSpan JoinBudget { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// From the end of an instance to the next one's being registered with ECS: its group notices, it starts, it attaches the slot's
    /// volume.
    /// </summary>
    public TimeSpan InstanceBudget { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Tasks of a new revision that may fail before the slot counts as failed.</summary>
    public int MaxFailedTasks { get; init; } = 2;

    /// <summary>Longest wait for copies to recover or move, from the last byte that moved.</summary>
    public TimeSpan RecoveryBudget { get; init; } = TimeSpan.FromHours(2);

    /// <summary>Longest wait for something short: pending tasks, voters, a cluster that does not answer.</summary>
    public TimeSpan ShortBudget { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Longest wait for a snapshot or a shrink to end, from the last byte that moved.</summary>
    public TimeSpan BackgroundWorkBudget { get; init; } = TimeSpan.FromMinutes(30);

    /// <summary>If rules block a chosen set right before its stop for longer than this, the set is given up and chosen again.</summary>
    public TimeSpan RecheckBudget { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The roll halts after this long without an action or a byte that moved, whatever it waits for.</summary>
    public TimeSpan NoProgressBudget { get; init; } = TimeSpan.FromHours(3);

    /// <summary>Longest run of a roll that keeps making progress.</summary>
    public TimeSpan RollBudget { get; init; } = TimeSpan.FromDays(14);

    /// <summary>The run must have halted by then, with every node up. Null when its job and its credentials have no known end.</summary>
    internal DateTimeOffset? StopsAt { get; init; }

    /// <summary>The longest that a node which behaves is away for a restart.</summary>
    internal TimeSpan RestartTime => StopTimeout + JoinBudget;

    /// <summary>ECS may answer with an older state for this long after a write.</summary>
    public TimeSpan StaleReadWindow { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// While Elasticsearch cannot be read, a slot counts as out of the cluster on the word of ECS alone only after this long: by then ECS's
    /// own late reads are over, and what was a gap in the line to the nodes has mostly passed.
    /// </summary>
    public TimeSpan UnreadPatience { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Nothing is stopped on the basis of a read older than this.</summary>
    public TimeSpan MaxReadAge { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// A flush of the cluster older than this is done again before a stop. It shortens the stop and the recovery; a node flushes once more
    /// by itself when it ends.
    /// </summary>
    public TimeSpan FlushLife { get; init; } = TimeSpan.FromMinutes(3);

    public int MaxPendingTasks { get; init; } = 20;

    /// <summary>Most actions of one run: the last limit against going round in circles.</summary>
    public int MaxActions { get; init; } = 20_000;

    /// <summary>The roll halts after this many errors in a row, with a longer pause after each.</summary>
    public int MaxErrorsInARow { get; init; } = 40;

    public PollPolicy Poll { get; init; } = new();

    public LockPolicy Lock { get; init; } = new();
}

/// <summary>The pause between two looks grows with the time already waited.</summary>
internal sealed record PollPolicy
{
    public TimeSpan Shortest { get; init; } = TimeSpan.FromMilliseconds(500);

    public TimeSpan Longest { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Pause between two looks while the end of a wait is known: nothing may have failed meanwhile, and the lock needs its heartbeat.
    /// </summary>
    public TimeSpan Watching { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Next look after this share of the time already waited.</summary>
    public double Share { get; init; } = 0.2;

    /// <summary>Each pause is shortened or lengthened by up to this share, so that two runners do not stay in step.</summary>
    public double Jitter { get; init; } = 0.2;

    /// <param name="chance">From 0 to 1.</param>
    internal TimeSpan After(TimeSpan waited, double chance)
    {
        var delay = waited * Share;
        if (delay < Shortest) delay = Shortest;
        if (delay > Longest) delay = Longest;
        return delay * (1 + Jitter * (2 * chance - 1));
    }
}

internal sealed record LockPolicy
{
    public TimeSpan HeartbeatEvery { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>A lock without a heartbeat for this long belongs to nobody.</summary>
    public TimeSpan Expiry { get; init; } = TimeSpan.FromSeconds(90);
}
