using System.Text.Json.Serialization;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Reporting;

/// <summary>What happened during one roll, for the reports: filled by the rollout, the gaps by the proof that ran beside it.</summary>
/// <param name="Outcome"><c>completed</c>, <c>rolled back</c>, <c>halted</c>, <c>superseded</c>, or <c>nothing to do</c>.</param>
/// <param name="Reason">Why it halted or was rolled back; empty when it completed.</param>
/// <param name="Slots">Every slot, ordered by zone, then name.</param>
internal sealed record RollTimeline(
    DateTimeOffset Started,
    DateTimeOffset Ended,
    string Outcome,
    string Reason,
    IReadOnlyList<TimelineSlot> Slots,
    IReadOnlyList<HealthSpan> Health,
    IReadOnlyList<TimelineGap> Gaps,
    IReadOnlyList<TimelineWait> Waits)
{
    /// <summary>How many sets (canary, zones, masters) were stopped and brought back.</summary>
    public int Sets { get; init; }

    /// <summary>Elections seen during the roll; the restart of the elected master is one.</summary>
    public int Elections { get; init; }

    internal RollEnd? End => RollOutcome.Parse(Outcome);

    /// <summary>There was nothing to do, so there is nothing to draw.</summary>
    internal bool IsIdle => End == RollEnd.Completed && SlotCounts.Count == 0 && Waits.Count == 0;

    /// <summary>How many slots were rolled, added and removed. A count of none is left out.</summary>
    internal IReadOnlyList<(string Number, string What)> SlotCounts
    {
        get
        {
            var rolled = Slots.Count(slot => slot.IsRolled);
            (int Count, string What)[] others =
            [
                (Slots.Count(slot => slot.Added is not null), "added"),
                (Slots.Count(slot => slot.Removed is not null), "removed"),
            ];
            var counts = others.Where(each => each.Count > 0)
                .Select(each => ($"{each.Count}", $"{(each.Count == 1 ? "slot" : "slots")} {each.What}"));

            var all = Slots.Count(slot => !slot.IsOnlyAdded);
            return rolled == 0 ? [.. counts] : [($"{rolled} of {all}", "slots rolled"), .. counts];
        }
    }

    internal string SlotsText => Words.List(SlotCounts.Select(count => $"{count.Number} {count.What}"), none: "no slot rolled");
}

/// <param name="Spans">In order of time, without overlap; a time not covered reads as serving.</param>
/// <param name="Revision">Task definition revision at the end, e.g. <c>quorum-es-a1:4</c>; empty when not known.</param>
internal sealed record TimelineSlot(string Name, string Zone, IReadOnlyList<SlotSpan> Spans, string Revision = "")
{
    /// <summary>When its service was created. It is null for a slot that was there before.</summary>
    internal DateTimeOffset? Added { get; init; }

    /// <summary>When it was stopped for good. It is null for a slot that stays.</summary>
    internal DateTimeOffset? Removed { get; init; }

    /// <summary>It was added, and was in no set afterwards.</summary>
    internal bool IsOnlyAdded { get; init; }

    internal bool IsRolled => Spans.Count > 0 && !IsOnlyAdded;
}

internal sealed record SlotSpan(SlotActivity Activity, DateTimeOffset From, DateTimeOffset To, string Detail = "");

[JsonConverter(typeof(JsonStringEnumConverter<SlotActivity>))]
internal enum SlotActivity
{
    /// <summary>Restart record put, cluster flushed; still serving.</summary>
    Preparing,

    /// <summary>Told to stop; its task is not STOPPED yet.</summary>
    Stopping,

    /// <summary>From STOPPED until the new task runs.</summary>
    Starting,

    /// <summary>Running, not yet back in the cluster.</summary>
    Joining,

    /// <summary>Back, its copies are not all started.</summary>
    Recovering,

    /// <summary>Being brought back to the previous revision.</summary>
    RollingBack,

    /// <summary>Did not come back within its budget.</summary>
    Failed,
}

internal sealed record HealthSpan(HealthStatus Status, DateTimeOffset From, DateTimeOffset To);

/// <summary>A time in which a client of the proof got no acknowledged answer.</summary>
/// <param name="Client">E.g. <c>writer 1</c>.</param>
internal sealed record TimelineGap(string Client, DateTimeOffset From, DateTimeOffset To)
{
    [JsonIgnore]
    public TimeSpan Length => To - From;

    /// <summary>The failed tries in it, each with its time, node and answer.</summary>
    public IReadOnlyList<string> Tries { get; init; } = [];
}

/// <summary>A time in which a rule made the roll wait.</summary>
/// <param name="Rule">Name of the rule, e.g. <c>copy-outside-set</c>.</param>
/// <param name="Reason">What blocked: shard, node, setting; and what would fix it.</param>
internal sealed record TimelineWait(string Rule, string Reason, DateTimeOffset From, DateTimeOffset To);
