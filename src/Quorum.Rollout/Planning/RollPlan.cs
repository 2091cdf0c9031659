using System.Collections.Immutable;
using System.Text;

namespace Quorum.Rollout.Planning;

/// <summary>A roll told in advance: what would be done in which order, why, and what would stand in its way now.</summary>
/// <param name="Overrides">Rules that are switched off.</param>
internal sealed record RollPlan(ImmutableArray<PlannedStep> Steps, ImmutableArray<string> Overrides)
{
    public bool NothingToDo => Steps.IsEmpty;

    /// <summary>How long it is going to take; null when nothing is to be restarted.</summary>
    public RollForecast? Forecast { get; init; }

    /// <summary>Why the roll would not begin, whatever happens until then.</summary>
    internal Finding? Refusal { get; init; }

    /// <summary>What would halt the roll before its first stop, because no wait can end it.</summary>
    internal Finding? Halt { get; init; }

    /// <summary>Describes each setting that disables the cluster, and what ends it.</summary>
    internal IReadOnlyList<string> Leftovers { get; init; } = [];

    internal string? SkippedRules => Overrides.IsEmpty ? null : $"safety rules switched off: {string.Join(", ", Overrides)}";

    /// <summary>Same input, same text, to the byte.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        if (NothingToDo) text.Append("nothing to roll: every slot runs its target revision\n");
        for (var number = 1; number <= Steps.Length; number++)
        {
            var step = Steps[number - 1];
            text.Append($"{number,3}. {step.What} {string.Join(", ", step.Slots)}\n     why: {step.Why}\n");
            if (step.Blocked is { } blocked)
                text.Append($"     blocked now by {blocked.Name}: {blocked.Text}\n     next step: {blocked.WayOut}\n");
        }
        if (Forecast is not null) text.Append($"takes {Forecast}\n");
        if (SkippedRules is not null) text.Append($"{SkippedRules}\n");
        return text.ToString();
    }
}

/// <param name="What">
/// <c>start</c>, <c>await</c>, <c>create</c>, <c>canary</c>, <c>restart</c>, <c>repair</c>, <c>replace</c> or <c>tidy</c>.
/// </param>
/// <param name="Blocked">The first rule that forbids the step as things are now; null when none does.</param>
internal sealed record PlannedStep(string What, ImmutableArray<string> Slots, string Why, bool HoldsData, Finding? Blocked)
{
    /// <summary>Stops a node that is in the cluster.</summary>
    public bool TakesDown => What is PlannedAction.Canary or PlannedAction.Restart;
}
