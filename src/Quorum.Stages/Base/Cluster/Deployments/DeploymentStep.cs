using System.Text.Json.Serialization;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>What a step changes. The member names are stored in the deployment history, so they must not change.</summary>
internal enum StepKind
{
    Stack,

    /// <summary>Data volumes are deleted, emptied or replaced.</summary>
    Volumes,

    /// <summary>Logins are added or removed ahead of the rest of <c>cluster/</c>.</summary>
    Logins,

    /// <summary>The number, roles or instance types of the slots.</summary>
    Slots,

    /// <summary>The image, heap, attributes or secure settings of the nodes.</summary>
    Nodes,
    Definitions,
    Kibana,
    Rollback,
    SwitchOff,

    /// <summary>The list of secure settings that are withheld from the nodes is replaced.</summary>
    RejectedSecrets,

    /// <summary>A roll that the history lacks is copied from the SSM parameter <c>roll/record</c>, before that is overwritten.</summary>
    UnlistedRoll,
}

/// <summary>How far a step got. The member names are stored in the deployment history, so they must not change.</summary>
internal enum StepState
{
    Planned,

    /// <summary>Stored just before the first change. If the run is killed or fails, the step is therefore possibly applied.</summary>
    Begun,
    Applied,

    /// <summary>The roll failed, and every slot was rolled back automatically.</summary>
    Undone,
}

/// <summary>One change of a run. A run has at most one step of each kind, and updates it as the change proceeds.</summary>
internal sealed record DeploymentStep(StepKind Kind = default, StepState State = default)
{
    /// <summary>What the step deploys. A step of the nodes has none if it changes only their secure settings during a rollback.</summary>
    public DeployedPart? Part { get; init; }

    /// <summary>Null if the step changes nothing. Empty if the earlier state is unknown.</summary>
    public IReadOnlyList<Difference>? Changes { get; init; }

    /// <summary>The names of the changed items that an applied step had to leave as they were.</summary>
    public IReadOnlyList<string>? Skipped { get; init; }

    /// <summary>A description of changes that are not settings or files, such as a deleted volume.</summary>
    public IReadOnlyList<string>? Actions { get; init; }

    /// <summary>Set once a step of the nodes has begun a change that Rollback can undo.</summary>
    public RollbackPoint? Point { get; init; }

    /// <summary>
    /// True if the checkout lacks an earlier deployment, which must therefore stay in effect: a rollback for a step of the nodes, and
    /// somebody else's logins for a step of the logins.
    /// </summary>
    public bool KeepsEarlier { get; init; }

    public Rejection? Rejection { get; init; }

    /// <inheritdoc cref="Deployed.RejectedSecrets"/>
    public IReadOnlyDictionary<string, long>? RejectedSecrets { get; init; }

    /// <inheritdoc cref="Deployed.SuspectSecrets"/>
    public IReadOnlyDictionary<string, long>? SuspectSecrets { get; init; }

    /// <inheritdoc cref="Deployed.KeptVersions"/>
    public string[]? KeptVersions { get; init; }

    /// <summary>True if the step gives its run a number and a place in the output of History.</summary>
    [JsonIgnore]
    public bool AppearsInHistory => Changes is not null || Actions is not null;

    [JsonIgnore]
    public bool MayBeApplied => State is StepState.Begun or StepState.Applied;

    [JsonIgnore]
    public bool OutlastsARollback => Kind is not (StepKind.Nodes or StepKind.Rollback) && MayBeApplied && Lines().Any();

    public IEnumerable<string> Lines()
    {
        foreach (var action in Actions ?? []) yield return Line(action, State);

        foreach (var change in Changes ?? [])
        {
            var isSkipped = Skipped?.Contains(change.Item.Name) == true;
            yield return Line($"{change}", isSkipped ? StepState.Planned : State);
        }
    }

    private static string Line(string change, StepState state) => state switch
    {
        StepState.Applied => change,
        StepState.Begun => $"possibly applied: {change}",
        _ => $"not applied: {change}",
    };
}
