using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots.Choice;

namespace Quorum.Features.Snapshots.Lifecycles;

/// <summary>Decides whether a restored index continues its policy, restarts it, or loses it. This sends no requests.</summary>
internal sealed partial record HeldIndex(IndexSettings Index, IlmProgress Progress, DateTimeOffset Now)
{
    public LifecycleMark Mark { get; } = LifecycleMark.Of(Index, Progress);

    /// <summary>The phases of the current policy, or null if the cluster lacks it.</summary>
    public JsonNode? Phases { get; init; }

    public SeriesPosition Position { get; init; } = SeriesPosition.Outside;

    public bool IsInStream { get; init; }

    /// <summary>The data stream that has this index as its write index although the index has rolled over, or null.</summary>
    public string? StuckStream { get; init; }

    public string Name => Index.Name;

    public NextLifecycleAction NextAction
    {
        get
        {
            if (StuckStream is not null) return NextLifecycleAction.DeletesWriteIndex;

            var nextAction = LifecycleRule.NextActionOf(Position, Phases, Age);
            return nextAction == NextLifecycleAction.Nothing && !MayResume && !CanRestart ? NextLifecycleAction.CannotRestart : nextAction;
        }
    }

    public bool LosesPolicy => NextAction is not (NextLifecycleAction.Nothing or NextLifecycleAction.RollsOver);

    /// <summary>True if the step and the cached phase that the snapshot saved must be removed.</summary>
    public bool LosesProgress => Progress.Phase is not null && !(KeepsPolicy && MayResume);

    private bool KeepsPolicy => Mark.Policy is not null && !LosesPolicy;

    private bool HasStreamOrAlias => IsInStream || Mark.RolloverAlias is not null;

    private bool PolicyRollsOver => Phases is null ? HasStreamOrAlias : LifecycleRule.RolloverOf(Phases) is not null;

    private bool HasRolledOver => PolicyRollsOver && Position == SeriesPosition.RolledOver;

    private bool AwaitsRollover => PolicyRollsOver && Position == SeriesPosition.WriteIndex;

    /// <summary>
    /// In the middle of a phase, ILM would follow the snapshot's copy of the policy. It could also wait for an action that nobody runs, or
    /// delete an index that a saved shrink names.
    /// </summary>
    private bool MayResume => Progress.IsBetweenPhases
        && !Mark.IsRecorded
        && Mark.Date == Progress.FinalDate
        && (!PolicyRollsOver || (HasRolledOver && Mark.Date is not null));

    /// <summary>The rollover step fails without an alias or a stream, and a downsample fails if the index is already coarser.</summary>
    private bool CanRestart => (HasStreamOrAlias || !PolicyRollsOver) && !(IndexNameVariants.IsDownsampled(Name) && PolicyDownsamples);

    private bool PolicyDownsamples => (Phases as JsonObject ?? []).Any(phase => phase.Value?["actions"]?["downsample"] is not null);

    private long NowMillis => Now.ToUnixTimeMilliseconds();

    private long CreatedMillis => ParseMillis(Index["index.creation_date"]) ?? NowMillis;

    /// <summary>The time from which the index's age counts.</summary>
    private long AgeOriginMillis =>
        ParseMillis(Mark.Origin) ?? DateInName ?? Mark.Date ?? (HasRolledOver ? Progress.RolledOverAt ?? NowMillis : CreatedMillis);

    private TimeSpan Age => TimeSpan.FromMilliseconds(Math.Max(0, NowMillis - AgeOriginMillis));

    /// <summary>The date that ILM takes from the name when it begins a policy, if the index asks for that.</summary>
    private long? DateInName
    {
        get
        {
            if (MayResume || !Index.IsOn("index.lifecycle.parse_origination_date")) return null;

            var day = DatePattern().Match(Name).Value;
            var isDate = DateTimeOffset.TryParse(day, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var date);
            return isDate ? date.ToUnixTimeMilliseconds() : null;
        }
    }

    /// <summary>Returns the one update of settings that ends the hold.</summary>
    public JsonObject ResumeSettings()
    {
        var settings = new JsonObject { [LifecycleMark.Setting] = null, [LifecycleMark.CopySetting] = null };
        if (Mark.KeepsSkip || Index[IlmSettings.SkipSetting] is not null)
            settings[IlmSettings.SkipSetting] = Mark.KeepsSkip ? "true" : null;
        if (Mark.Policy is not null) settings[IlmSettings.PolicySetting] = KeepsPolicy ? Mark.Policy : null;
        if (KeepsPolicy && MayResume) return settings;

        // These two do nothing without a policy, but the next policy needs them to get past its rollover.
        if (Mark.RolloverAlias is not null) settings[IlmSettings.RolloverAlias] = Mark.RolloverAlias;
        if (Mark.IsIndexingComplete || (KeepsPolicy && HasRolledOver)) settings[IlmSettings.IndexingComplete] = "true";

        // A policy that begins again forgets the age. A write index gets no date, because its age must count from its rollover.
        var needsOriginationDate = HasRolledOver || (!AwaitsRollover && AgeOriginMillis != CreatedMillis);
        if (KeepsPolicy) settings[IlmSettings.OriginSetting] = needsOriginationDate ? $"{AgeOriginMillis}" : Mark.Origin;
        return settings;
    }

    /// <returns>Null for -1, which Elasticsearch reads as "not set".</returns>
    private static long? ParseMillis(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var millis) ? millis : null;

    [GeneratedRegex(@"(?<=-)\d{4}\.\d\d\.\d\d(?=(-\d+)?\z)")]
    private static partial Regex DatePattern();
}
