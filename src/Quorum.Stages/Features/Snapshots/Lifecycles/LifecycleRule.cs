using System.Text.Json.Nodes;
using Quorum.Base.Input.Values;

namespace Quorum.Features.Snapshots.Lifecycles;

/// <summary>What an index lifecycle policy would do next to a newly restored index.</summary>
internal enum NextLifecycleAction
{
    Nothing,

    /// <summary>The restored index is a write index that is older than <c>max_age</c>, so its ILM policy would roll it over.</summary>
    RollsOver,

    /// <summary>The index was restored without its rollover alias, so its ILM policy would get stuck at the rollover step.</summary>
    Stalls,

    IsDeleted,

    /// <summary>The snapshot caught the index in the middle of a phase, and the policy would get stuck if it began again.</summary>
    CannotRestart,

    /// <summary>The index has rolled over, but is still its stream's write index. ILM would delete it with all new writes.</summary>
    DeletesWriteIndex,
}

/// <summary>The place of an index in its data stream or rollover alias.</summary>
internal enum SeriesPosition { WriteIndex, RolledOver, Outside }

/// <summary>Predicts what an ILM policy will do to an index right after a restore, such as deleting it because of its age.</summary>
internal static class LifecycleRule
{
    /// <summary>
    /// If a policy would delete a restored index within this time, the deletion counts as immediate, because nobody could inspect the index
    /// first.
    /// </summary>
    public static readonly TimeSpan ImminentDeletionWindow = TimeSpan.FromHours(1);

    /// <param name="age">The time since the index's rollover, or since its creation if it has not rolled over.</param>
    public static NextLifecycleAction NextActionOf(SeriesPosition position, JsonNode? phases, TimeSpan age)
    {
        if (RolloverOf(phases) is { } rollover)
        {
            if (position == SeriesPosition.Outside) return NextLifecycleAction.Stalls;
            if (position == SeriesPosition.WriteIndex)
                return age >= ParseDuration(rollover["max_age"]) ? NextLifecycleAction.RollsOver : NextLifecycleAction.Nothing;
        }

        return IsExpired(age, RetentionOf(phases)) ? NextLifecycleAction.IsDeleted : NextLifecycleAction.Nothing;
    }

    /// <returns>The age at which the policy deletes an index, such as <c>30d</c>, or null if it deletes nothing.</returns>
    public static string? RetentionOf(JsonNode? phases) =>
        phases?["delete"]?["actions"]?["delete"] is null ? null : $"{phases["delete"]!["min_age"] ?? "0ms"}";

    private static bool IsExpired(TimeSpan age, string? retention) =>
        retention is not null && age + ImminentDeletionWindow >= (ParseDuration(retention) ?? TimeSpan.Zero);

    public static JsonNode? RolloverOf(JsonNode? phases) => phases?["hot"]?["actions"]?["rollover"];

    /// <returns>Null unless the text is a duration such as <c>30d</c>.</returns>
    internal static TimeSpan? ParseDuration(JsonNode? text)
    {
        if (EsValue.Milliseconds($"{text}") is not (>= 0 and var milliseconds)) return null;

        // The conversion saturates, so a duration of more than 29,000 years does not overflow.
        return TimeSpan.FromTicks(double.ConvertToInteger<long>(milliseconds * TimeSpan.TicksPerMillisecond));
    }
}
