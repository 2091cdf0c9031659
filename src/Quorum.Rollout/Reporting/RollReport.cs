using System.Text.Json;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Reporting;

/// <summary>What a roll did, for <c>artifacts/roll.json</c> and the reports. Holds no secret.</summary>
/// <param name="Overrides">Rules that were switched off.</param>
internal sealed record RollReport(
    string Outcome,
    string Reason,
    string WayOut,
    string RollId,
    DateTimeOffset Started,
    double Seconds,
    IReadOnlyList<IReadOnlyList<string>> Sets,
    IReadOnlyList<string> Touched,
    IReadOnlyList<string> Created,
    IReadOnlyList<string> Overrides,
    IReadOnlyList<ReportedSlot> Slots,
    IReadOnlyList<JournalEntry> Steps,
    RollTimeline Timeline)
{
    internal bool IsRolledBack => RollOutcome.Parse(Outcome) == RollEnd.RolledBack;

    public static RollReport Of(RollResult result, RollJournal journal, DateTimeOffset started)
    {
        var services = result.Last.Ecs.Slots;
        var slots = result.Goal.Slots.Select((slot, index) =>
        {
            var service = index < services.Length ? services[index] : SlotService.Absent;
            var revision = HaltReason.RevisionName(service.TaskDefinition);
            return new ReportedSlot(slot.Name, slot.Zone, revision, slot.Version.ToString(), service.Task?.Digest ?? "");
        });
        var touches = journal.TouchesOf(result);
        return new(
            RollOutcome.Of(result),
            result.Reason,
            result.WayOut,
            result.Record.RollId,
            started,
            Math.Round(result.Took.TotalSeconds, 3),
            // From the record: a run that goes on with a roll tells the whole of it.
            [.. touches.GroupBy(touch => touch.Set).Select(set => (IReadOnlyList<string>)[.. set.Select(Name)])],
            result.Goal.NamesOf(SlotSet.Of(touches.Select(touch => touch.Slot))),
            result.Goal.NamesOf(result.Created),
            [.. result.Policy.SkipRules.Order(StringComparer.Ordinal)],
            [.. slots],
            journal.Entries,
            journal.Timeline(result));

        string Name(SlotTouch touch) => result.Goal.Slots[touch.Slot].Name;
    }

    public string ToJson() => JsonSerializer.Serialize(this, RollReportJson.Default.RollReport);
}

/// <param name="Revision"><c>family:revision</c> the service has now.</param>
/// <param name="Digest">Of the image that runs; empty when nothing does.</param>
internal sealed record ReportedSlot(string Name, string Zone, string Revision, string Version, string Digest);
