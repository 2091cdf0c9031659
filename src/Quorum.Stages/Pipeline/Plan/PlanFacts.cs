using Quorum.Base.Stack.Costs;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Features.History;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan;

/// <summary>
/// The data from which <see cref="DeploymentPlanner"/> builds a plan. It comes from comparing the checkout with a cluster or an earlier
/// plan, or from the checkout alone.
/// </summary>
/// <param name="ImageText">The text of the plan's image section. Resources, Roll and Declared are the texts of the other sections.</param>
internal sealed record PlanFacts(InfraPlan Infra, string ImageText, string ResourcesText, string Roll, string DeclaredText)
{
    /// <summary>The current slots, or null if there is no cluster or earlier plan to compare with.</summary>
    public IReadOnlyList<SlotOutputs>? Slots { get; init; }

    public IReadOnlyList<string> Versions { get; init; } = [];

    public IReadOnlyList<SlotNote> Restarts { get; init; } = [];

    /// <summary>False if there was nothing to compare with, or if the roll could not be previewed.</summary>
    public bool AreRestartsKnown { get; init; }

    /// <summary>Whether the roll has any steps, including steps that restart no node.</summary>
    public bool HasRollSteps { get; init; }

    /// <inheritdoc cref="RollPreview.Outline"/>
    public IReadOnlyList<string> RollOutline { get; init; } = [];

    /// <summary>A line that counts the resources that change, and a line for each. Empty if none changes.</summary>
    public string ResourceChanges { get; init => field = value == InfraPlan.NoChange ? "" : value; } = "";

    public bool PushesImage { get; init; }

    /// <summary>The changes that Pulumi would make, or null if they could not be previewed.</summary>
    public StackPlan? Stack { get; init; }

    public bool ChangesOutputs { get; init; }

    public bool ChangesDefinitions { get; init; }

    /// <summary>What would happen to Kibana, or null.</summary>
    public string? Kibana { get; init; }

    public IReadOnlyList<Removal> Removals { get; init; } = [];

    /// <summary>False if <c>cluster/</c> changes, but could not be compared with the cluster.</summary>
    public bool AreRemovalsKnown { get; init; } = true;

    /// <inheritdoc cref="RemovalGuard.DescribeRevertAsync"/>
    public string? RevertNotice { get; init; }

    /// <summary>Anything else that Deploy would do, such as replacing an API key or applying a new Quorum release.</summary>
    public IReadOnlyList<PlanEffect> OtherEffects { get; init; } = [];

    /// <summary>The refusals and the warnings.</summary>
    public IReadOnlyList<Problem> Problems { get; init; } = [];

    /// <inheritdoc cref="Quorum.Pipeline.Plan.DeploymentPlan.Notes"/>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>A note on what the plan could not compare or check.</summary>
    public string? ComparisonNote { get; init; }

    /// <summary>The settings, files and definitions that change, worded as the History command shows them.</summary>
    public IReadOnlyList<string> Differences { get; init; } = [];
}
