using Quorum.Foundation;
using Quorum.History;
using Quorum.Provisioning;
using Quorum.Provisioning.Plan;
using Quorum.Stack.Engines;

namespace Quorum.Deploy.Planning;

/// <summary>
/// What is known when a checkout is compared with a cluster, with an earlier plan or with nothing.
/// <see cref="DeploymentPlanner"/> makes every plan from this.
/// </summary>
/// <param name="Image">This and the next three are the texts of the plan's sections.</param>
internal sealed record PlanFacts(InfraPlan Infra, string Image, string Resources, string Roll, string Declared)
{
    /// <summary>Null when the checkout is compared with nothing.</summary>
    public IReadOnlyList<SlotOutputs>? Slots { get; init; }

    public IReadOnlyList<string> Versions { get; init; } = [];

    public IReadOnlyList<SlotNote> Restarts { get; init; } = [];

    /// <summary>The roll has steps, also where it restarts nothing.</summary>
    public bool Rolls { get; init; }

    public bool PushesImage { get; init; }

    /// <summary>Null when the preview of the stack was refused.</summary>
    public StackPlan? Stack { get; init; }

    public bool ChangesOutputs { get; init; }

    public bool ChangesDeclared { get; init; }

    /// <summary>What would happen to Kibana, or null.</summary>
    public string? Kibana { get; init; }

    public IReadOnlyList<Removal> Removals { get; init; } = [];

    /// <inheritdoc cref="RemovalGuard.WayBackAsync"/>
    public string? WayBack { get; init; }

    /// <summary>The effects that only this kind of comparison can see.</summary>
    public IReadOnlyList<PlanEffect> Others { get; init; } = [];

    /// <summary>The refusals and the warnings.</summary>
    public IReadOnlyList<Problem> Problems { get; init; } = [];

    /// <summary>Says what the plan could not compare or check.</summary>
    public string? Basis { get; init; }

    /// <summary>The settings, files and definitions that change, in the words of the history.</summary>
    public IReadOnlyList<string> Differences { get; init; } = [];
}
