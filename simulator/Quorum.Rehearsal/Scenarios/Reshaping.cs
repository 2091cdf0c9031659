using System.Collections.Immutable;
using Quorum.Rollout;

namespace Quorum.Rehearsal.Scenarios;

/// <summary>The shape that a scenario's cluster is to get, and what gets in the way beside the faults.</summary>
/// <param name="New">Names of the slots that have an instance and no service at first.</param>
/// <param name="Declared">Roles by slot name. A slot that is not in here leaves.</param>
public sealed record Reshaping(ImmutableArray<string> New, IReadOnlyDictionary<string, SlotRoles> Declared)
{
    /// <summary>Also the slots that keep their roles get another revision.</summary>
    public bool NewImage { get; init; }

    /// <summary>Seconds after which the runner is killed and the former shape is declared again.</summary>
    public double? TakenBackAt { get; init; }

    /// <summary>A leaving slot that loses its instance at <see cref="DiesAt"/> and gets no other.</summary>
    public int? DeadSlot { get; init; }

    public double DiesAt { get; init; }

    /// <summary>An index may not go to the new slots until a halt tells a person so.</summary>
    public bool IsPinned { get; init; }

    /// <summary>The name of the refusal that it must end with; null when it can be done.</summary>
    public string? Refusal { get; init; }

    /// <summary>Longest pause between two looks. Looks are most of a seed's cost.</summary>
    public double PollSeconds { get; init; } = 15;
}
