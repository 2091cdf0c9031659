using System.Collections.Immutable;
using Quorum.Rollout;

namespace Quorum.Rehearsal.Scenarios;

/// <summary>The target shape of a scenario's cluster, and any obstacles in addition to the injected faults.</summary>
/// <param name="New">The names of the slots that initially have an instance but no ECS service.</param>
/// <param name="Declared">The target roles by slot name. A slot that is not listed is removed.</param>
internal sealed record Reshaping(ImmutableArray<string> New, IReadOnlyDictionary<string, SlotRoles> Declared)
{
    /// <summary>Whether slots whose roles do not change also get a new task definition revision.</summary>
    public bool NewImage { get; init; }

    /// <summary>The number of seconds after which the runner is killed and the previous cluster shape is declared again.</summary>
    public double? TakenBackAt { get; init; }

    /// <summary>A slot that is being removed and permanently loses its instance at <see cref="DiesAt"/>.</summary>
    public int? DeadSlot { get; init; }

    public double DiesAt { get; init; }

    /// <summary>
    /// Whether an allocation filter keeps an index off the new slots. The operator removes the filter when a halted run reports it.
    /// </summary>
    public bool IsPinned { get; init; }

    /// <summary>The number of indices that ILM may begin to shrink at any moment.</summary>
    public int Shrinks { get; init; }

    /// <summary>Whether the team excludes an address from allocation. No slot has that address.</summary>
    public bool HasTeamFilter { get; init; }

    /// <summary>The name of the expected refusal, or null if the reshaping is possible.</summary>
    public string? Refusal { get; init; }

    /// <summary>The longest interval between two polls. Polls account for most of a rehearsal's running time.</summary>
    public double PollSeconds { get; init; } = 15;

    internal IEnumerable<IndexPlan> IndicesToShrink() =>
        Enumerable.Range(0, Shrinks).Select(number => new IndexPlan($"aged-{number}", 2, 1, 32L << 20, "data_content"));
}
