using System.Collections.Immutable;

namespace Quorum.Rollout.Observing;

/// <summary>Everything that a decision needs, as it was at one time. Indexes of slots are those of <see cref="Goal.Slots"/>.</summary>
/// <param name="At">Now.</param>
/// <param name="Bootstrapped">The bootstrapped flag: the cluster's uuid once it formed, null before.</param>
internal sealed record Observation(
    DateTimeOffset At,
    EcsSnapshot Ecs,
    ClusterSnapshot Cluster,
    RollRecord Record,
    string? Bootstrapped,
    RollMemory Memory)
{
    /// <summary>Null where no instance is to be replaced.</summary>
    public InstanceSnapshot? Instances { get; init; }

    public TimeSpan EcsAge => At - Ecs.At;

    public TimeSpan ClusterAge => At - Cluster.At;
}

/// <summary>What our last UpdateService or CreateService of a slot was answered.</summary>
/// <param name="Deployment">Id of the deployment it returned; null when the answer was lost.</param>
internal sealed record ServiceWrite(string? TaskDefinition, int Desired, string? Deployment, DateTimeOffset At);

/// <summary>
/// What this run of the driver remembers of its own actions. It is lost when the runner dies, and safety does not depend on it.
/// </summary>
internal sealed record RollMemory
{
    /// <summary>When this runner began.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>An unfinished roll was found. What the dead runner did last may not be visible yet.</summary>
    public bool Resumed { get; init; }

    public DateTimeOffset LastActionAt { get; init; }

    /// <summary>What is waited for now, and since when.</summary>
    public WaitKey Waiting { get; init; }

    public DateTimeOffset WaitingSince { get; init; }

    /// <summary>When a recovery or a snapshot that was waited for last made progress.</summary>
    internal DateTimeOffset ProgressAt { get; init; }

    /// <summary>By slot: when this run saw its node leave the cluster.</summary>
    internal ImmutableDictionary<int, DateTimeOffset> LeftAt { get; init; } = ImmutableDictionary<int, DateTimeOffset>.Empty;

    /// <summary>Since when no read of Elasticsearch has worked in this run; null when the last one did.</summary>
    public DateTimeOffset? UnreadSince { get; init; }

    /// <summary>When this run last flushed the whole cluster.</summary>
    public DateTimeOffset FlushedAt { get; init; }

    /// <summary>When this run had failed copies tried again; null when it has not since it last started a slot.</summary>
    internal DateTimeOffset? RetriedAt { get; init; }

    /// <summary>The moves of replicas whose source this run has stopped with the open set.</summary>
    internal ImmutableHashSet<IncomingCopy> Outlasting { get; init; } = [];

    /// <summary>The last step of this run was to cancel moves.</summary>
    internal bool HasCancelled { get; init; }

    /// <summary>What was measured during the last wait, if relocations seemed to hold back a missing copy.</summary>
    internal Recoveries? Recoveries { get; init; }

    /// <summary>Why Elasticsearch does not assign a copy that the run waits for; null unless waiting cannot help.</summary>
    internal LastingRefusal? Refusal { get; init; }

    /// <summary>The first backup that ran while this run waited for snapshots, since its last stop.</summary>
    internal string? AwaitedBackup { get; init; }

    /// <summary>That backup has ended and the next one has begun, without a gap in which a set could stop.</summary>
    internal bool FoundNoGap { get; init; }

    /// <summary>Since when the cluster is yellow and nothing moves, although every node is there; null when that is not so.</summary>
    internal DateTimeOffset? StuckSince { get; init; }

    /// <summary>Since when the open set has all its restart records; null when this run did not make them.</summary>
    public DateTimeOffset? PreparedAt { get; init; }

    /// <summary>The slots that got their restart records before their set was opened, at <see cref="PreparedAt"/>.</summary>
    internal SlotSet DrainedEarly { get; init; }

    /// <summary>That was tried since the last set was opened.</summary>
    internal bool HasDrainedEarly { get; init; }

    /// <summary>When this run last put such slots back into the load balancer.</summary>
    internal DateTimeOffset PutBackAt { get; init; }

    /// <summary>When this run chose the open set; MinValue when another run did.</summary>
    public DateTimeOffset OpenedAt { get; init; }

    /// <summary>When this run last ended instances; MinValue when it did not.</summary>
    public DateTimeOffset ReplacedAt { get; init; }

    /// <summary>Slots that were started although their instance had not come in its time: ECS places the task whenever it does.</summary>
    public SlotSet Overdue { get; init; }

    /// <summary>By slot; null when this run wrote nothing to it.</summary>
    public ImmutableArray<ServiceWrite?> Writes { get; init; } = [];

    public ServiceWrite? WriteOf(int slot) => slot < Writes.Length ? Writes[slot] : null;

    /// <summary>
    /// Since when a slot is waited for. A resumed runner gives it the whole budget again: it cannot know how long the last one had waited.
    /// So does a node that had joined and left again, because a long roll must outlast one crash.
    /// </summary>
    public DateTimeOffset AwaitedSince(int slot, DateTimeOffset begun) =>
        new[] { begun, StartedAt, WriteOf(slot)?.At ?? default, LeftAt.GetValueOrDefault(slot) }.Max();

    /// <summary>How much of its patience a wait has used.</summary>
    internal TimeSpan Waited(WaitKey wait, Finding why, DateTimeOffset now)
    {
        if (Waiting != wait) return TimeSpan.Zero;

        return now - (why.AwaitsWork && ProgressAt > WaitingSince ? ProgressAt : WaitingSince);
    }

    /// <summary>How long neither this run nor the work that it waits for has made progress.</summary>
    internal TimeSpan Idle(DateTimeOffset now) => now - (ProgressAt > LastActionAt ? ProgressAt : LastActionAt);
}

internal readonly record struct WaitKey(WaitFor For, string? Rule);
