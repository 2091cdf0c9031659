using Pulumi.Automation;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Provisioning;
using Quorum.Stack.Graph;

namespace Quorum.Stack.Engines;

/// <summary>
/// One stack, on Pulumi or on the embedded AWS. An engine decides nothing. Each call that writes takes the stack's lock,
/// and fails with a <see cref="StackException"/>.
/// </summary>
internal interface IStackEngine : IDisposable
{
    Task<StackState> ReadAsync(CancellationToken cancellation);

    /// <summary>Creates the stack if it is missing, and gives it the configuration for the calls that follow.</summary>
    Task ConfigureAsync(InfraConfig config, CancellationToken cancellation);

    /// <param name="refresh">Compares with the account as it is now, and not as the stack remembers it.</param>
    Task<StackPlan> PreviewAsync(bool refresh, CancellationToken cancellation);

    Task ApplyAsync(bool refresh, CancellationToken cancellation);

    Task DestroyAsync(IReadOnlyList<string> kept, CancellationToken cancellation);

    /// <summary>Saves what the account has now. That ends pending updates and deletions, but no pending create.</summary>
    /// <param name="urns">The resources to read, or null for all. The stack must have each of them.</param>
    Task RefreshAsync(IReadOnlyList<string>? urns, CancellationToken cancellation);

    Task UnprotectAsync(string urn, CancellationToken cancellation);

    Task MendAsync(StackMend mend, CancellationToken cancellation);

    /// <summary>Removes everybody's locks, and stops no update.</summary>
    Task UnlockAsync();

    /// <exception cref="StageException">This engine cannot destroy a part of a stack.</exception>
    void RequirePartialDestroy();
}

/// <summary>An edit of the state alone. Like every import, it discards all pending operations.</summary>
internal sealed record StackMend
{
    /// <summary>The resources that the stack has afterwards, each with its id in the account.</summary>
    public IReadOnlyList<GraphResource> Adopted { get; init; } = [];

    /// <summary>The URNs of adopted resources that from now on count as created by the stack.</summary>
    public IReadOnlyList<string> Proved { get; init; } = [];

    /// <summary>The note that the stack has afterwards, if any.</summary>
    public RepairNote? Note { get; init; }

    /// <summary>The keys of the tags that leave the state, although the account keeps them.</summary>
    public IReadOnlyList<string> ForgottenTags { get; init; } = [];

    /// <summary>The URNs that get their protection back.</summary>
    public IReadOnlyList<string> Protected { get; init; } = [];

    /// <summary>The URNs that leave the state, although the account keeps their resources.</summary>
    public IReadOnlyList<string> Forgotten { get; init; } = [];
}

/// <param name="Steps">The steps that change a resource.</param>
/// <param name="Same">The number of resources that stay as they are.</param>
/// <param name="ChangesState">An output or a protection differs. That is no step, but only an update saves it.</param>
/// <param name="Blocked">The steps that the engine refuses until their resource's protection is lifted.</param>
internal sealed record StackPlan(IReadOnlyList<PlannedStep> Steps, int Same, bool ChangesState, IReadOnlyList<PlannedStep> Blocked)
{
    public bool IsEmpty => Steps.Count == 0 && !ChangesState;

    public IReadOnlyList<InfraChange> Changes { get; init; } =
        [.. OnceEach(Steps).Select(step => new InfraChange($"{step.Operation}".ToLowerInvariant(), step.Type, step.Name))];

    /// <summary>The keys of the tags that the resources to be updated have now.</summary>
    public IReadOnlyList<string> PresentTags { get; init; } = [];

    /// <summary>The tags that the updates take from their resources.</summary>
    public IReadOnlyList<(string Urn, string Key)> RemovedTags { get; init; } = [];

    /// <summary>The resources to be created, with the inputs that are known by now.</summary>
    public IReadOnlyList<GraphResource> Creates { get; init; } = [];

    /// <summary>The resources that the stack has and the account has lost. Only a preview with a refresh finds them.</summary>
    public IReadOnlyList<GraphResource> Gone { get; init; } = [];

    /// <summary>The URNs of the resources that the account has in another way than the stack remembers.</summary>
    public IReadOnlyList<string> Drifted { get; init; } = [];

    /// <summary>What a person should know about the account, although it stops no update.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>A replacement has three steps, and counts once. What an earlier one has left to delete counts as a deletion.</summary>
    public static IEnumerable<PlannedStep> OnceEach(IReadOnlyList<PlannedStep> steps) =>
        from step in steps
        let deletesTheOld = step.Operation == OperationType.DeleteReplaced
        let isAPart = deletesTheOld || step.Operation == OperationType.CreateReplacement
        where !isAPart || !steps.Contains(step with { Operation = OperationType.Replace })
        select isAPart ? step with { Operation = deletesTheOld ? OperationType.Delete : OperationType.Create } : step;

    /// <summary>Returns the plan as it is once these resources are adopted and not created.</summary>
    public StackPlan Adopting(IReadOnlyList<GraphResource> resources)
    {
        var names = resources.Select(resource => resource.Name).ToHashSet();
        return this with
        {
            Steps = [.. Steps.Select(step => names.Contains(step.Name) ? step with { Operation = OperationType.Import } : step)],
            Changes = [.. Changes.Select(change => names.Contains(change.Name) ? change with { Change = "adopt" } : change)],
            Creates = [.. Creates.Where(create => !names.Contains(create.Name))],
        };
    }

    /// <summary>Sums up two updates of one run. A resource that both change counts once, with its later step.</summary>
    public StackPlan Then(StackPlan next)
    {
        var changedLater = next.Steps.Select(step => step.Name).ToHashSet();
        var earlier = Steps.Where(step => !changedLater.Contains(step.Name)).ToList();
        var remaining = earlier.Where(step => step.Operation != OperationType.Delete).DistinctBy(step => step.Urn);
        return this with
        {
            Steps = [.. earlier, .. next.Steps],
            Changes = [.. Changes.Where(change => !changedLater.Contains(change.Name)), .. next.Changes],
            Same = next.Same - remaining.Count(),
            Warnings = [.. Warnings.Union(next.Warnings)],
        };
    }

    public static StackPlan Between(ResourceGraph? before, ResourceGraph after)
    {
        var diff = GraphDiff.Between(before, after);
        var isReplaced = diff.Changed.ToLookup(change => Replacements.AreForced(change.Key, change.Value), change => change.Key);
        PlannedStep[] steps =
        [
            .. StepsOf(diff.Added, OperationType.Create),
            .. StepsOf(isReplaced[false], OperationType.Update),
            .. StepsOf(isReplaced[true], OperationType.Replace),
            .. StepsOf(diff.Removed, OperationType.Delete),
        ];
        var same = after.Resources.Count(resource => resource.Custom) - diff.Added.Count - diff.Changed.Count;
        var blocked = StepsOf(diff.Removed.Where(resource => resource.Protect), OperationType.Delete);
        var tags = isReplaced[false].SelectMany(resource => StackTags.KeysIn(before!.ByUrn(resource.Urn)!.Inputs));
        var removedTags =
            from resource in isReplaced[false]
            from key in StackTags.KeysIn(before!.ByUrn(resource.Urn)!.Inputs).Except(StackTags.KeysIn(resource.Inputs))
            select (resource.Urn, key);
        return new(steps, same, ChangesState: false, [.. blocked])
        {
            Changes = diff.Changes,
            PresentTags = [.. tags.Distinct()],
            RemovedTags = [.. removedTags],
            Creates = diff.Added,
        };
    }

    private static IEnumerable<PlannedStep> StepsOf(IEnumerable<GraphResource> resources, OperationType operation) =>
        resources.Select(resource => new PlannedStep(resource.Urn, resource.Type, operation));
}
