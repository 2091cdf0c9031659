using System.Globalization;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Operations.Roll.Proof;
using Quorum.Pipeline.SmokeTestCluster;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reporting;
using static Quorum.Hosting.Reports.HtmlPage;

namespace Quorum.Hosting.Reports;

/// <summary>
/// The run as one self-contained HTML file, without scripts or external files. Has a light and a dark scheme and fits a phone.
/// </summary>
internal static class HtmlReport
{
    public const string FileName = "report.html";

    private const int DigestShown = 12;

    public static string Render(RunReport report)
    {
        var page = Of($"<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">")
            .Add($"<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n")
            .Add($"<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">")
            .Add($"<title>{report.Headline}</title>\n<style>\n")
            .AddConstant(typeof(HtmlReport).Assembly.ReadText("Quorum.report.css"))
            .Add($"\n</style></head><body><main>\n");
        Head(page, report);
        Section(page, "Stages", "Stages", () => Stages(page, report));
        if (report.Roll is { IsIdle: false } roll)
            Section(page, "Roll", $"Roll: {roll.Outcome}", () => Roll(page, roll, report.IsTold(roll.Reason)));
        if (report.Proof is { } proof) Section(page, "Write proof", "Write proof", () => Proof(page, proof));
        if (report.After is not null || report.Before is not null)
            Section(page, "Topology", "Topology", () => Topology(page, report.Before, report.After));
        if (report.Smoke is { } smoke) Section(page, "Smoke test", "Smoke test", () => Smoke(page, smoke));
        if (report.Infra.Count > 0)
            Section(page, "Infrastructure", "Infrastructure", () => page.Table(
                report.InfraChanges,
                ["Change", "Resource", "Name", "Detail"],
                report.InfraByWeight.Select(change =>
                    Row(change.Change is "replace" or "delete" ? "warn" : "", change.Change, change.Type, change.Name, change.Detail))));
        return page.Add($"</main></body></html>\n").ToString();
    }

    private static void Section(HtmlPage page, string label, string title, Action body)
    {
        page.Add($"<section aria-label=\"{label}\"><h2>{title}</h2>");
        body();
        page.Add($"</section>\n");
    }

    private static void Head(HtmlPage page, RunReport report)
    {
        var (style, outcome) =
            !report.Succeeded ? ("bad", "✗ failed")
            : report.Warnings.Count > 0 ? ("warn", "✓ succeeded, with warnings")
            : ("good", "✓ succeeded");
        page.Add($"<header><span class=\"badge {style}\">{outcome}</span><h1>{report.Headline}</h1>");
        page.Add($"<p class=\"soft\">profile {report.Profile} · {Durations.Day(report.At)}</p></header>\n");
        if (report.Failure.Length > 0) page.Add($"<div class=\"box bad\" role=\"alert\">{Lines(report.Failure, "p")}</div>\n");
        foreach (var (deployment, changes) in report.Stages.SelectMany(stage => stage.Facts).Where(IsTheChange))
            page.Add($"<div class=\"box\"><b>{deployment}</b><p>{changes}</p></div>\n");
        foreach (var warning in report.Warnings) page.Add($"<div class=\"box warn\">{Lines(warning, "p")}</div>\n");
        page.Add($"<div class=\"figures\">");
        Figure(Durations.Text(report.Stages.Aggregate(TimeSpan.Zero, (sum, stage) => sum + stage.Duration)), "time of all stages");
        foreach (var (number, what) in report.Roll?.SlotCounts ?? []) Figure(number, what);
        if (report.Proof is { } proof)
        {
            if (proof.IsReadBack) Figure($"{proof.Lost.Count}", $"lost of {proof.Acknowledged} acknowledged writes");
            else Figure($"{proof.Acknowledged}", "acknowledged writes (not verified)");
            Figure(string.Create(CultureInfo.InvariantCulture, $"{proof.LongestWait.TotalSeconds:0.0} s"), "longest that clients waited");
        }
        if (report.Smoke is { } smoke)
            Figure($"{smoke.Count(Verdict.Pass)} / {smoke.Checks.Count - smoke.Count(Verdict.Skip)}", "smoke checks passed");
        page.Add($"</div>\n");

        void Figure(string number, string text) => page.Add($"<div><b>{number}</b><span>{text}</span></div>");
    }

    /// <summary>Finds the run's entry in the deployment history, such as "Deployment 7", which says what has changed.</summary>
    private static bool IsTheChange(KeyValuePair<string, string> fact) => fact.Key.StartsWith("Deployment ", StringComparison.Ordinal);

    /// <param name="element">Around each line: <c>p</c> or <c>div</c>.</param>
    private static HtmlPage Lines(string text, string element)
    {
        var lines = new HtmlPage();
        foreach (var line in text.Split('\n')) lines.Add($"<{element}>{WithCommands(line.TrimEnd())}</{element}>");
        return lines;
    }

    /// <summary>Only what can be copied into a terminal is set like a command.</summary>
    private static HtmlPage WithCommands(string text)
    {
        var words = new HtmlPage();
        foreach (var part in MessageParts.Of(text))
        {
            if (part.IsCommand) words.Add($"<code>{part.Printed}</code>");
            else words.Add($"{part.Text}");
        }
        return words;
    }

    private static void Stages(HtmlPage page, RunReport report)
    {
        page.Table("In the order in which they ran", ["Result", "Stage", "Time", "What"], report.Stages.Select(stage => Row(
            StyleOf(stage.Result),
            stage.Result.ToString().ToLowerInvariant(),
            stage.Stage,
            Durations.Text(stage.Duration),
            What(stage, report.IsTold(stage.Summary)))));
        if (!report.NextSteps.Any()) return;
        page.Add($"<h3>Next</h3><div class=\"box\">");
        foreach (var next in report.NextSteps) page.Add($"<p>{WithCommands(next.Text)}</p>");
        page.Add($"</div>");
    }

    private static string StyleOf(StageResult result) => result switch
    {
        StageResult.Failed or StageResult.Incomplete => "bad",
        StageResult.Changed => "good",
        StageResult.Planned => "warn",
        _ => "",
    };

    // Digests and counts are folded away, except for a failed stage.
    private static HtmlPage What(StageOutcome stage, bool isTold)
    {
        var summary = isTold ? Of($"see above") : Lines(stage.Summary, "div");
        var details = stage.Facts.Where(fact => !IsTheChange(fact)).ToList();
        if (details.Count == 0) return summary;
        var facts = new HtmlPage();
        foreach (var fact in details) facts.Add($"<div><dt>{fact.Key}</dt><dd>{WithCommands(fact.Value)}</dd></div>");
        return stage.Result == StageResult.Failed
            ? summary.Add($"<dl>{facts}</dl>")
            : summary.Add($"<details><summary>{Words.Count(details.Count, "fact")}</summary><dl>{facts}</dl></details>");
    }

    private static void Roll(HtmlPage page, RollTimeline roll, bool isTold)
    {
        if (!isTold) page.Add($"<div class=\"box{(roll.End == RollEnd.Completed ? "" : " bad")}\">{roll.Reason}</div>");
        page.Add($"<p class=\"soft\">{Durations.Day(roll.Started)}, {Durations.Text(roll.Ended - roll.Started)}, ")
            .Add($"{Words.Count(roll.Sets, "set")} of slots, {Words.Count(roll.Elections, "master election")}</p>")
            .Add($"<div class=\"timeline\">\n")
            .Add($"{TimelineSvg.Draw(roll)}</div><div class=\"legend\" aria-hidden=\"true\">");
        Key("serve", "serving");
        foreach (var activity in roll.Slots.SelectMany(slot => slot.Spans).Select(span => span.Activity).Distinct().Order())
            Key(TimelineSvg.Class(activity), activity == SlotActivity.RollingBack ? "rolling back" : TimelineSvg.Class(activity));
        foreach (var status in roll.Health.Select(span => span.Status).Distinct().Order())
            Key(TimelineSvg.Class(status), $"health {status.ToString().ToLowerInvariant()}");
        if (roll.Gaps.Count > 0) Key("gap", "gap: a test client got no response");
        page.Add($"</div><details><summary>The timeline as text</summary>");
        page.Table(
            "Slots",
            ["Slot", "Zone", "What", "From", "To", "Time", "Detail"],
            from slot in roll.Slots
            from span in slot.Spans
            select Row(
                span.Activity == SlotActivity.Failed ? "bad" : "", slot.Name, slot.Zone, span.Activity.ToString().ToLowerInvariant(),
                Durations.Clock(span.From), Durations.Clock(span.To), Durations.Text(span.To - span.From), span.Detail));
        page.Table(
            "Health",
            ["Health", "From", "To", "Time"],
            roll.Health.Select(span => Row(
                span.Status == HealthStatus.Red ? "bad" : "", span.Status.ToString().ToLowerInvariant(),
                Durations.Clock(span.From), Durations.Clock(span.To), Durations.Text(span.To - span.From))));
        page.Add($"</details>");
        if (roll.Waits.Count > 0)
            page.Table(
                "What the roll waited for, and why",
                ["Duration", "Rule", "Reason", "Start"],
                roll.Waits.Select(wait =>
                    Row("", Durations.Text(wait.To - wait.From), wait.Rule, wait.Reason, Durations.Clock(wait.From))));

        void Key(string colour, string text) => page.Add($"<span><i style=\"background:var(--{colour})\"></i>{text}</span>");
    }

    private static void Proof(HtmlPage page, ProofResult proof)
    {
        var (style, verdict) =
            proof.Proved ? ("good", "✓ nothing acknowledged was lost")
            : proof.IsReadBack && proof.Lost.Count > 0 ? ("bad", "✗ acknowledged test writes were lost")
            : proof.IsReadBack ? ("bad", "✗ the check for lost writes did not pass")
            : ("warn", "not verified: the run stopped before it could read the test writes back");
        page.Add($"<p class=\"{style}\"><b>{verdict}</b></p><p>{proof}</p>");
        if (proof.Lost.Count + proof.Disagreements.Count > 0)
            page.Table(
                "Lost, or different between copies",
                ["What", "Document"],
                [.. proof.Lost.Select(id => Row("bad", "lost", id)),
                 .. proof.Disagreements.Select(text => Row("bad", "disagreement", text))]);
        if (proof.Gaps.Count > 0)
            page.Table(
                "Periods without a response",
                ["Client", "Time", "From", "To"],
                proof.Gaps.Select(gap =>
                    Row("", gap.Client, Durations.Text(gap.Length), Durations.Clock(gap.From), Durations.Clock(gap.To))));
    }

    /// <summary>Zone by zone, with the old and the new value where they differ.</summary>
    private static void Topology(HtmlPage page, ClusterStatus? before, ClusterStatus? after)
    {
        var which = (before, after) switch
        {
            (null, _) => "After the run",
            (_, null) => "Before the run (no later state was recorded)",
            _ => "Before → after the run",
        };
        var health = new[] { before, after }.OfType<ClusterStatus>().Select(status => status.Health.ToString().ToLowerInvariant());
        page.Add($"<p class=\"soft\">{which}: {string.Join(" → ", health)}</p>\n<div class=\"zones\">");
        var (was, now) = (Slots(before), Slots(after));
        var slots = now.Concat(was).DistinctBy(slot => slot.Key).Select(slot => (slot.Value.Zone, Last: slot.Value.Slot));
        foreach (var zone in slots.GroupBy(slot => slot.Zone, slot => slot.Last).OrderBy(zone => zone.Key, StringComparer.Ordinal))
        {
            var (there, all) = (zone.Count(slot => slot.InCluster), Words.Count(zone.Count(), "slot"));
            var changed = zone.Count(slot => Change(slot, each => each.Version + each.Digest).Contains('→'));
            var here = there == zone.Count() ? all : $"{there} of {all} in the cluster";
            page.Table(
                $"{zone.Key}: {here}{(changed > 0 ? $", {changed} with a changed image" : "")}",
                ["Slot", "State", "Version", "Digest", "Load"],
                zone.OrderBy(slot => slot.Name, StringComparer.Ordinal).Select(slot => Row(
                    slot.InCluster ? "" : "bad", slot.Name, StateOf(slot), Change(slot, each => each.Version),
                    Change(slot, each => Short(each.Digest)), IsRemoved(slot) ? "" : Load(slot))));
        }

        page.Add($"</div>");

        bool IsRemoved(SlotStatus slot) => after is not null && !now.ContainsKey(slot.Name);

        string StateOf(SlotStatus slot) =>
            IsRemoved(slot) ? "removed"
            : before is not null && !was.ContainsKey(slot.Name) ? $"added: {State(slot)}"
            : Change(slot, State);

        string Change(SlotStatus slot, Func<SlotStatus, string> value) =>
            was.TryGetValue(slot.Name, out var then) && now.ContainsKey(slot.Name) && value(then.Slot) != value(slot)
                ? $"{Or(value(then.Slot))} → {Or(value(slot))}"
                : value(slot);
    }

    private static Dictionary<string, (string Zone, SlotStatus Slot)> Slots(ClusterStatus? status) =>
        (status?.Zones ?? []).SelectMany(zone => zone.Slots.Select(slot => (zone.Name, slot))).ToDictionary(each => each.slot.Name);

    private static string Or(string text) => text.Length > 0 ? text : "–";

    private static string Short(string digest) => Words.Cut(digest.Split(':')[^1], DigestShown, mark: "");

    private static string State(SlotStatus slot) =>
        !slot.InCluster ? "not in the cluster"
        : slot.IsMaster ? "elected master"
        : slot.Votes ? "votes"
        : "member";

    private static string Load(SlotStatus slot)
    {
        if (!slot.InCluster) return "";
        var disk = slot.DiskUsedPercent is { } used ? string.Create(CultureInfo.InvariantCulture, $", disk {used:0} %") : "";
        return $"{Words.Count(slot.Copies, "copy", "copies")}{disk}{(slot.HeapUsedPercent is { } heap ? $", heap {heap} %" : "")}";
    }

    private static void Smoke(HtmlPage page, SmokeResult smoke) => page.Table(
        $"{Words.Count(smoke.Attempts, "attempt")} in {Durations.Text(smoke.Took)}",
        ["Verdict", "Check", "Evidence", "Remedy"],
        from check in smoke.Checks
        orderby check.Verdict == Verdict.Fail ? 0 : check.PassedOnRetry ? 1 : 2
        let look = check.Verdict switch
        {
            Verdict.Fail => ("bad", "✗ fail"),
            Verdict.Skip => ("", "skipped"),
            _ => check.PassedOnRetry ? ("warn", $"✓ on attempt {check.Attempt}") : ("good", "✓ pass"),
        }
        select Row(look.Item1, look.Item2, check.Name, check.WholeEvidence, check.Remedy.Length > 0 ? Lines(check.Remedy, "div") : ""));
}
