using System.Text;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Foundation;
using Quorum.Pipeline.SmokeTestCluster;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reporting;

namespace Quorum.Hosting.Reports;

/// <summary>The run as GitHub-flavoured Markdown for the step summary.</summary>
internal static class StepSummary
{
    private const int InfraShown = 50, WaitsShown = 20;

    public static string Render(RunReport report)
    {
        var text = new StringBuilder();
        var mark = !report.Succeeded ? "❌" : report.Warnings.Count > 0 ? "⚠️" : "✅";
        text.Append($"## {mark} {Markdown.Inline(report.Headline)}\n\n");
        if (report.Failure.Length > 0)
            text.AppendJoin(">\n", Lines(report.Failure).Select(line => $"> {WithCommands(line)}\n")).Append('\n');
        foreach (var warning in report.Warnings) text.Append($"- ⚠️ {string.Join(' ', Lines(warning).Select(WithCommands))}\n");
        if (report.Warnings.Count > 0) text.Append('\n');
        Table(
            text,
            ["Stage", "Result", "Time", "What"],
            report.Stages.Select(stage => new[] { stage.Stage, Result(stage.Result), Durations.Text(stage.Duration), What(stage) }));
        Facts(text, report.Stages);
        if (report.Infra.Count > 0)
        {
            text.Append($"\n### Infrastructure: {report.InfraChanges}\n\n");
            Table(
                text,
                ["Change", "Resource", "Detail"],
                report.InfraByWeight.Take(InfraShown)
                    .Select(change => new[] { change.Change, $"{change.Type} {change.Name}", change.Detail }));
            if (report.Infra.Count > InfraShown) text.Append($"\nand {report.Infra.Count - InfraShown} more\n");
        }
        if (report.Roll is { IsIdle: false } roll) Roll(text, roll, report.IsTold(roll.Reason));
        if (report.Proof is { } proof)
        {
            var verdict = proof.Proved ? "nothing lost" : proof.IsReadBack ? "❌ failed" : "not verified";
            text.Append($"\n### Write proof: {verdict}\n\n{Markdown.Inline(proof.ToString())}\n");
        }
        if (report.Smoke is { } smoke) Smoke(text, smoke);
        if (report.NextSteps.Any()) text.Append("\n### Next\n\n");
        foreach (var step in report.NextSteps) text.Append($"- {WithCommands(step.Text)}\n");
        return text.ToString();
    }

    /// <summary>The summary of a failure that no stage reports.</summary>
    internal static string RenderFailure(string headline, IReadOnlyList<string> problems) =>
        $"## ❌ {Markdown.Inline(headline)}\n\n{string.Concat(problems.Select(problem => $"- {Markdown.Inline(problem)}\n"))}";

    private static void Roll(StringBuilder text, RollTimeline roll, bool isTold)
    {
        text.Append($"\n### Roll: {Markdown.Inline(roll.Outcome)} in {Durations.Text(roll.Ended - roll.Started)}\n\n");
        if (!isTold) text.Append($"{Markdown.Inline(roll.Reason)}\n\n");
        var red = roll.Health.Count(span => span.Status == HealthStatus.Red);
        text.Append($"{roll.SlotsText}; {Words.Count(roll.Sets, "set")} of slots, {Words.Count(roll.Elections, "master election")}, ")
            .Append($"health was red {Words.Count(red, "time")}\n\n");
        Table(
            text,
            ["Slot", "Zone", "From", "To", "Down for", "Revision"],
            from slot in roll.Slots
            where slot.Spans.Count > 0
            let began = slot.Spans[0].From
            orderby began
            select new[]
            {
                slot.Name, slot.Zone, Durations.Clock(began), Durations.Clock(slot.Spans[^1].To),
                slot.IsOnlyAdded ? "added" : Durations.Text(Away(slot)), slot.Revision,
            });
        if (roll.Waits.Count == 0) return;
        text.Append("\nWaited for:\n\n");
        foreach (var wait in roll.Waits.Take(WaitsShown))
            text.Append($"- {Durations.Text(wait.To - wait.From)} {Markdown.Inline(wait.Rule)}: {Markdown.Inline(wait.Reason)}\n");
        if (roll.Waits.Count > WaitsShown) text.Append($"- and {roll.Waits.Count - WaitsShown} more\n");
    }

    /// <summary>How long the slot's node was outside the cluster.</summary>
    private static TimeSpan Away(TimelineSlot slot) => slot.Spans
        .Where(span => span.Activity is SlotActivity.Stopping or SlotActivity.Starting or SlotActivity.Joining or SlotActivity.Failed)
        .Aggregate(TimeSpan.Zero, (sum, span) => sum + (span.To - span.From));

    // Folded away: only few readers look for digests and counts.
    private static void Facts(StringBuilder text, IReadOnlyList<StageOutcome> stages)
    {
        if (stages.All(stage => stage.Facts.Count == 0)) return;
        text.Append("\n<details><summary>Facts of each stage</summary>\n\n");
        Table(
            text,
            ["Stage", "Fact", "Value"],
            stages.SelectMany(stage => stage.Facts.Select(fact => new[] { stage.Stage, fact.Key, fact.Value })));
        text.Append("\n</details>\n");
    }

    private static void Smoke(StringBuilder text, SmokeResult smoke)
    {
        text.Append($"\n### Smoke test: {smoke.Count(Verdict.Pass)} passed, {smoke.Count(Verdict.Fail)} failed, ")
            .Append($"{smoke.Count(Verdict.Skip)} skipped\n\n");
        var clean = smoke.Checks.Where(check => check.Verdict != Verdict.Fail && !check.PassedOnRetry).ToList();
        if (smoke.Checks.Count > clean.Count) Checks(text, smoke.Checks.Except(clean));
        if (clean.Count == 0) return;
        text.Append($"\n<details><summary>{Words.Count(clean.Count, "check")} passed on the first attempt or skipped</summary>\n\n");
        Checks(text, clean);
        text.Append("\n</details>\n");
    }

    private static void Checks(StringBuilder text, IEnumerable<CheckResult> checks) =>
        Table(text, ["", "Check", "Evidence"], checks.Select(check => new[]
    {
        check.Verdict switch { Verdict.Pass => check.PassedOnRetry ? "✅ on retry" : "✅", Verdict.Fail => "❌", _ => "skipped" },
        check.Name,
        check.Remedy.Length > 0 ? $"{check.Evidence} → {check.Remedy}" : check.WholeEvidence,
    }));

    // Commands are formatted as code, so that they can be copied unescaped.
    private static string WithCommands(string text) => string.Concat(MessageParts.Of(text).Select(part =>
        part.IsCommand && !part.Printed.Contains('`', StringComparison.Ordinal)
            ? $"`{part.Printed.ReplaceLineEndings(" ")}`"
            : Markdown.Inline(part.Printed)));

    // The table is below the complete error message.
    private static string What(StageOutcome stage) =>
        Lines(stage.Summary).FirstOrDefault() is not { } first ? ""
        : stage.Facts.FirstOrDefault(fact => fact.Key == "digest").Value is { } digest ? $"{first} · {digest}"
        : first;

    private static IEnumerable<string> Lines(string text) =>
        text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static string Result(StageResult result) =>
        result switch
        {
            StageResult.Failed => "❌ failed",
            StageResult.Incomplete => "❌ incomplete",
            StageResult.Changed => "✅ changed",
            StageResult.Planned => "planned, nothing changed",
            StageResult.Done => "✅ done",
            _ => "✅ unchanged",
        };

    private static void Table(StringBuilder text, string[] head, IEnumerable<string[]> rows)
    {
        text.Append($"| {string.Join(" | ", head)} |\n|{string.Concat(head.Select(_ => " --- |"))}\n");
        foreach (var row in rows)
            text.Append($"| {string.Join(" | ", row.Select(MessageParts.ForCurrentShell).Select(Markdown.Inline))} |\n");
    }
}
