using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Rehearsal.Running;

/// <summary>Stands between a runner's driver and the world. Tests plant bugs here, and look on; by itself it changes nothing.</summary>
internal sealed record Hooks
{
    public static readonly Hooks None = new();

    public Func<Policy, Policy> Policy { get; init; } = policy => policy;

    public Func<Goal, Goal> Goal { get; init; } = goal => goal;

    public Func<EcsSnapshot, Goal, EcsSnapshot> Ecs { get; init; } = (seen, _) => seen;

    /// <summary>Only for what could be read.</summary>
    public Func<ClusterSnapshot, Goal, ClusterSnapshot> Cluster { get; init; } = (seen, _) => seen;

    public Func<Dictionary<string, WorkDone>, Dictionary<string, WorkDone>> WorkDone { get; init; } = seen => seen;

    /// <summary>Why answers make no observation; null when they do.</summary>
    public Func<ClusterResponses, string?> Disagreement { get; init; } = answers => answers.Disagreement;

    /// <summary>Given the cluster that a slot's node says it follows.</summary>
    public Func<string?, string?> OwnWord { get; init; } = uuid => uuid;

    public Func<NodeSurvey, bool> BlamesLogin { get; init; } = survey => survey.RefusesLogin;

    public Func<InstanceSnapshot, Goal, InstanceSnapshot> Instances { get; init; } = (seen, _) => seen;

    public Func<RollRecord?, RollRecord?> Record { get; init; } = seen => seen;

    public Func<LockAnswer, LockAnswer> Lock { get; init; } = answer => answer;

    /// <summary>Given the words of a call that changes something. False: it is not made, and the driver believes that it was.</summary>
    public Func<string, bool> Passes { get; init; } = _ => true;

    /// <summary>Given an instance that is to be ended; the one that is ended instead.</summary>
    public Func<string, string> Ending { get; init; } = instance => instance;

    /// <summary>Given what begins the write proof.</summary>
    public Func<Func<Task>, Task> Proof { get; init; } = begin => begin();

    public IRollEvents? Events { get; init; }
}
