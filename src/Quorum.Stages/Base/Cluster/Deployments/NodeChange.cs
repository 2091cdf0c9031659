using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>The member names are stored in the deployment history, so they must not change.</summary>
internal enum NodeChangeState { Partial, Finished, RollingBack, Undone }

/// <summary>A deployment that changed the nodes. Unfinished attempts and their retry count as one.</summary>
internal sealed record NodeChange
{
    public NodeChangeState State { get; init; }

    /// <summary>The id of the roll that made the change.</summary>
    public string? Roll { get; init; }

    /// <summary>
    /// The task definition revision of each slot before the change. Slots that the change added have none. Null if the history was lost.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Revisions { get; init; }

    /// <summary>The versions of the secure settings that the deployment gave the nodes.</summary>
    public IReadOnlyDictionary<string, long> Secrets { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>The history numbers of the first and the last attempt. Empty if a release before 1.4.0 made the change.</summary>
    public IReadOnlyList<int> Numbers { get; init; } = [];

    /// <summary>True if the last attempt did not complete, even if it updated every node.</summary>
    public bool NeedsARetry { get; init; }

    /// <summary>
    /// The history numbers of the newest later deployments that changed something which Rollback cannot undo, or that stopped before their
    /// first slot.
    /// </summary>
    public IReadOnlyList<int> Later { get; init; } = [];

    public DeployedPart? Before { get; init; }

    /// <summary>The new configuration of each attempt. Empty if only secure settings changed, or if the change is withdrawn.</summary>
    public IReadOnlyList<DeployedPart> Attempts { get; init; } = [];

    /// <summary>The value of <see cref="Deployed.Baseline"/> before the change.</summary>
    public IReadOnlyList<string> Baseline { get; init; } = [];

    /// <summary>The rejections that were in effect before the change. They return if the change is rolled back too.</summary>
    public IReadOnlyList<Rejection> EarlierRejections { get; init; } = [];

    /// <summary>True if the slots may differ from each other, so that their present revisions are nothing to return to.</summary>
    [JsonIgnore]
    public bool IsUnfinished => State is NodeChangeState.Partial or NodeChangeState.RollingBack;

    public NodeChange WithAttempt(int number) => number == 0 ? this : this with { Numbers = [.. Numbers.Take(1).Union([number])] };

    /// <summary>Returns the change after the team has rolled it back or reverted it. Another Rollback then rejects nothing.</summary>
    public NodeChange AsReverted(NodeChangeState state) => this with { State = state, Attempts = [], EarlierRejections = [] };
}

/// <summary>A node configuration that a user has rolled back, and the configuration that the nodes returned to.</summary>
internal sealed record Rejection(DeployedPart Bad, DeployedPart? Good = null)
{
    /// <summary>The value of <c>--allow</c> that lets Deploy reapply changes that were rolled back.</summary>
    public const string ConsentName = "rolled-back";

    /// <summary>The configurations of the unfinished attempts that were rolled back with it.</summary>
    public IReadOnlyList<DeployedPart> EarlierAttempts { get; init; } = [];

    /// <summary>True if git has nothing to revert. A rejected secure setting stays off the nodes even after the rollback ends.</summary>
    [JsonIgnore]
    public bool IsOfSecretsOnly => Bad.Content == Good?.Content;
}

/// <summary>What the slots ran before a roll changed the nodes.</summary>
/// <param name="Revisions">The task definition revision of each slot that existed before the roll.</param>
internal sealed record RollbackPoint(string Roll, IReadOnlyDictionary<string, string> Revisions)
{
    /// <summary>The history number of the roll's deployment. Only the fields of release 1.4.0 have it.</summary>
    public int? Number { get; init; }

    /// <inheritdoc cref="NodeChange.Secrets"/>
    public IReadOnlyDictionary<string, long> Secrets { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>True if the roll, or its rollback, had updated every slot when this point was recorded.</summary>
    public bool IsFinished { get; init; }
}
