using Pulumi.Automation;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Base.Stack.Engines;

/// <summary>
/// Runs operations on one stack, through Pulumi or on the embedded AWS. The caller must check that an operation is safe. Each call that
/// writes takes the stack's lock, and reports a failure as a <see cref="StackException"/>.
/// </summary>
internal interface IStackEngine : IDisposable
{
    Task<StackState> ReadAsync(CancellationToken cancellation);

    /// <summary>Creates the stack if it is missing, and sets the configuration for later calls.</summary>
    Task ConfigureAsync(InfraConfig config, CancellationToken cancellation);

    /// <param name="refresh">True to compare with the live resources instead of the saved state.</param>
    Task<StackPlan> PreviewAsync(bool refresh, CancellationToken cancellation);

    Task ApplyAsync(bool refresh, CancellationToken cancellation);

    Task DestroyAsync(IReadOnlyList<string> keptUrns, CancellationToken cancellation);

    /// <summary>Reads the live resources into the state. This clears pending updates and deletions, but not pending creates.</summary>
    /// <param name="urns">The resources to read, or null for all. Each must be in the stack.</param>
    Task RefreshAsync(IReadOnlyList<string>? urns, CancellationToken cancellation);

    Task UnprotectAsync(string urn, CancellationToken cancellation);

    Task EditStateAsync(StackRepair repair, CancellationToken cancellation);

    /// <summary>Removes all locks, whoever holds them. This does not stop a running update.</summary>
    Task UnlockAsync();

    /// <exception cref="StageException">This engine cannot destroy a part of a stack.</exception>
    void RequirePartialDestroySupport();
}

/// <summary>
/// An edit of the stack's state that changes no AWS resource. Applying it discards all pending operations, as every <c>pulumi stack
/// import</c> does. It also drops the mark for deletion from a superseded resource that is in use again.
/// </summary>
internal sealed record StackRepair
{
    /// <summary>The existing resources to add to the state, each with its AWS id.</summary>
    public IReadOnlyList<GraphResource> Adopted { get; init; } = [];

    /// <summary>
    /// The URNs of imported resources that are confirmed to belong to this cluster. From now on, they are treated as if the stack had
    /// created them.
    /// </summary>
    public IReadOnlyList<string> VerifiedImports { get; init; } = [];

    /// <summary>
    /// The to-do list for repairing the Pulumi state, such as the resources that still need a refresh. It is saved in the state, so that
    /// the next run can resume an interrupted repair. Null deletes the saved list.
    /// </summary>
    public RepairNote? Note { get; init; }

    /// <summary>The keys of the tags to remove from the state. The tags remain on the AWS resources.</summary>
    public IReadOnlyList<string> TagsToForget { get; init; } = [];

    /// <summary>The URNs of the resources to protect again.</summary>
    public IReadOnlyList<string> ToProtect { get; init; } = [];

    /// <summary>The URNs to remove from the state. The resources remain in the account.</summary>
    public IReadOnlyList<string> ToForget { get; init; } = [];
}

/// <param name="Steps">The steps that change a resource.</param>
/// <param name="UnchangedCount">The number of resources that stay as they are.</param>
/// <param name="ChangesState">True if an output or a protect flag changes. Such a change has no step, but still requires an update.</param>
/// <param name="BlockedSteps">The steps that the engine refuses until their resource's protection is lifted.</param>
internal sealed record StackPlan(
    IReadOnlyList<PlannedStep> Steps, int UnchangedCount, bool ChangesState, IReadOnlyList<PlannedStep> BlockedSteps)
{
    public bool IsEmpty => Steps.Count == 0 && !ChangesState;

    public IReadOnlyList<InfraChange> Changes { get; init; } =
        [.. MergeReplacementSteps(Steps).Select(step => new InfraChange($"{step.Operation}".ToLowerInvariant(), step.Type, step.Name))];

    /// <summary>The current tag keys of the resources that will be updated.</summary>
    public IReadOnlyList<string> PresentTags { get; init; } = [];

    /// <summary>The tags that the updates will remove.</summary>
    public IReadOnlyList<(string Urn, string Key)> RemovedTags { get; init; } = [];

    /// <summary>The resources to be created, with the inputs that are known by now.</summary>
    public IReadOnlyList<GraphResource> Creates { get; init; } = [];

    /// <summary>The resources that are in the state but no longer exist in the account. Only a preview with a refresh finds them.</summary>
    public IReadOnlyList<GraphResource> MissingResources { get; init; } = [];

    /// <summary>The URNs of the resources that were changed outside Pulumi, unless the program has taken that change over.</summary>
    public IReadOnlyList<string> Drifted { get; init; } = [];

    /// <summary>The URNs of the resources whose inputs in the program differ from those in the saved state.</summary>
    public IReadOnlyList<string> ChangedInProgram { get; init; } = [];

    /// <summary>Warnings about the account that do not block the update.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>
    /// Merges the three steps that Pulumi reports for a replacement (create, replace, delete) into one. A delete step that is left over
    /// from an earlier update's replacement counts as a plain deletion.
    /// </summary>
    public static IEnumerable<PlannedStep> MergeReplacementSteps(IReadOnlyList<PlannedStep> steps) =>
        from step in steps
        let deletesReplaced = step.Operation == OperationType.DeleteReplaced
        let isReplacementPart = deletesReplaced || step.Operation == OperationType.CreateReplacement
        where !isReplacementPart || !steps.Contains(step with { Operation = OperationType.Replace })
        select isReplacementPart ? step with { Operation = deletesReplaced ? OperationType.Delete : OperationType.Create } : step;

    /// <summary>Returns a copy of the plan in which these resources are imported into the stack instead of created.</summary>
    public StackPlan WithImports(IReadOnlyList<GraphResource> resources)
    {
        var rest = Without(resources.Select(resource => resource.Urn));
        return rest with
        {
            Steps = [.. rest.Steps, .. resources.Select(each => new PlannedStep(each.Urn, each.Type, OperationType.Import))],
            Changes = [.. rest.Changes, .. resources.Select(each => new InfraChange("adopt", each.Type, each.Name))],
        };
    }

    /// <summary>Returns a copy of the plan without any step for these resources.</summary>
    public StackPlan Without(IEnumerable<string> urns)
    {
        var omitted = urns.ToHashSet();
        var names = Steps.Where(step => omitted.Contains(step.Urn)).Select(step => (step.Type, step.Name)).ToHashSet();
        return this with
        {
            Steps = [.. Steps.Where(step => !omitted.Contains(step.Urn))],
            BlockedSteps = [.. BlockedSteps.Where(step => !omitted.Contains(step.Urn))],
            Changes = [.. Changes.Where(change => !names.Contains((change.Type, change.Name)))],
            Creates = [.. Creates.Where(create => !omitted.Contains(create.Urn))],
        };
    }

    /// <summary>Adds what a preview with a refresh has found to this plan, which was made from the saved state.</summary>
    public StackPlan WithRefreshedPlan(StackPlan refreshed)
    {
        var rest = Without(refreshed.Steps.Select(step => step.Urn));
        return this with
        {
            Steps = [.. rest.Steps, .. refreshed.Steps],
            BlockedSteps = [.. rest.BlockedSteps.Union(refreshed.BlockedSteps)],
            Changes = [.. rest.Changes, .. refreshed.Changes],
            Creates = [.. rest.Creates, .. refreshed.Creates],
            MissingResources = refreshed.MissingResources,
            Drifted = [.. refreshed.Drifted.Intersect(refreshed.Steps.Select(step => step.Urn))],
        };
    }

    /// <summary>Combines two plans of one run. If both plans change a resource, only the later step counts.</summary>
    public StackPlan CombineWith(StackPlan next)
    {
        var changedLater = next.Steps.Select(step => step.Name).ToHashSet();
        var earlier = Steps.Where(step => !changedLater.Contains(step.Name)).ToList();
        var remaining = earlier.Where(step => step.Operation != OperationType.Delete).DistinctBy(step => step.Urn);
        return this with
        {
            Steps = [.. earlier, .. next.Steps],
            Changes = [.. Changes.Where(change => !changedLater.Contains(change.Name)), .. next.Changes],
            UnchangedCount = next.UnchangedCount - remaining.Count(),
            Warnings = [.. Warnings.Union(next.Warnings)],
        };
    }

    public static StackPlan Between(ResourceGraph? before, ResourceGraph after)
    {
        var diff = GraphDiff.Between(before, after);
        var changedByIsReplaced = diff.Changed.ToLookup(change => Replacements.IsForcedBy(change.Key, change.Value), change => change.Key);
        PlannedStep[] steps =
        [
            .. StepsOf(diff.Added, OperationType.Create),
            .. StepsOf(changedByIsReplaced[false], OperationType.Update),
            .. StepsOf(changedByIsReplaced[true], OperationType.Replace),
            .. StepsOf(diff.Removed, OperationType.Delete),
        ];
        var unchangedCount = after.Resources.Count(resource => resource.Custom) - diff.Added.Count - diff.Changed.Count;
        var blocked = StepsOf(diff.Removed.Where(resource => resource.Protect), OperationType.Delete);
        var tags = changedByIsReplaced[false].SelectMany(resource => StackTags.KeysIn(before!.ByUrn(resource.Urn)!.Inputs));
        var removedTags =
            from resource in changedByIsReplaced[false]
            from key in StackTags.KeysIn(before!.ByUrn(resource.Urn)!.Inputs).Except(StackTags.KeysIn(resource.Inputs))
            select (resource.Urn, key);
        return new(steps, unchangedCount, ChangesState: false, [.. blocked])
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
