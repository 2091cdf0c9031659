using System.Text.RegularExpressions;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Pipeline.SmokeTestCluster;
using Quorum.Rollout;

namespace Quorum.Hosting.Reports;

/// <summary>The first line of a summary and of a report. It says what happened to which cluster, at which commit.</summary>
internal sealed partial class Headline(RunReport report)
{
    private const int MaxChecksNamed = 3, MaxDetailLength = 85;

    private readonly RunSubject _subject = report.Subject;

    // The headline omits LocalUp, which only starts the embedded AWS, and the team's own targets, unless they failed or nothing else ran.
    private readonly List<StageOutcome> _stages = Without(
        Without(report.Stages, stage => stage is { Stage: "LocalUp", Result: not StageResult.Failed }),
        stage => stage.Result == StageResult.Done);

    public string Text => $"{ClusterLabel}: {(report.Succeeded ? SuccessText() : FailureText())}";

    private string ClusterLabel => NamesDeployedCommit ? $"{report.ClusterName} at {_subject.DeployedCommit}" : report.ClusterName;

    /// <summary>
    /// True if the headline shows the deployed commit instead of the checkout's commit. This applies to read-only commands, whose result
    /// does not depend on the checkout.
    /// </summary>
    private bool NamesDeployedCommit =>
        _subject.DeployedCommit is not null && !_stages.Exists(stage => _subject.IsDeploymentStage(stage.Stage));

    private string FindingsText => string.Join(" and ", _subject.Findings);

    private static bool IsCheck(StageOutcome stage) => stage.Stage is "Smoke" or "SmokeTestCluster" or "Verify";

    private static List<StageOutcome> Without(IReadOnlyList<StageOutcome> stages, Func<StageOutcome, bool> isOmitted) =>
        stages.All(isOmitted) ? [.. stages] : [.. stages.Where(stage => !isOmitted(stage))];

    private string SuccessText()
    {
        var actionStages = _stages.FindAll(stage => !IsCheck(stage));
        if (actionStages.Count == 0) return $"{CommandLabel(_stages)} passed{FindingsOrWarnings(", but ", ", with ")}";

        return $"{CommandLabel(actionStages)} {ResultText(actionStages)}{FindingsOrWarnings("; ", "; ")}";
    }

    private string ResultText(List<StageOutcome> actionStages)
    {
        if (actionStages.Exists(stage => stage.Result == StageResult.Planned)) return "would make changes (a dry run)";

        var lastChange = actionStages.FindLast(stage => stage.Result is StageResult.Changed or StageResult.Done);
        if (lastChange is not null) return $"is done{ShortSummaryOf(lastChange)}";

        // Add a reason to "had nothing to do" only if a single stage ran. Several stages would each have their own reason.
        var reason = actionStages is [var only] ? ShortSummaryOf(only) : "";
        return _subject.IsDryRun ? $"would have nothing to do (a dry run){reason}" : $"had nothing to do{reason}";
    }

    private string FailureText()
    {
        var failed = _stages.Find(stage => stage.Result == StageResult.Failed);
        if (failed is null && _stages.Find(stage => stage.Result == StageResult.Incomplete) is { } incomplete)
            return $"{CommandLabel([incomplete])} left a part undone";
        if (failed is null) return _subject.Stop == StopReason.Interrupted ? "the run was interrupted" : "the run failed";

        var command = CommandLabel([failed]);
        if (_subject.IsDryRun) command = $"a dry run of {command}";

        if (_subject.StopPhrase is { } refusal) return $"{command} {refusal}";
        if (_subject.Stop == StopReason.Interrupted) return $"{command} was interrupted";
        if (IsCheck(failed) && report.Smoke is { } smoke && smoke.Count(Verdict.Fail) > 0)
            return FailedChecksText(smoke, failed, command);

        return report.Roll?.End switch
        {
            RollEnd.RolledBack => $"{command} failed, and its slots were rolled back",
            RollEnd.Halted => $"{command} halted during the roll",
            RollEnd.Superseded => $"{command} was superseded by another run",
            _ when _subject.CommandNameOf(failed.Stage) != failed.Stage => $"{command} failed in {failed.Stage}",
            _ => $"{command} failed",
        };
    }

    private string FailedChecksText(SmokeResult smoke, StageOutcome smokeStage, string command)
    {
        var names = smoke.Checks.Where(check => check.Verdict == Verdict.Fail).Select(check => check.Name).ToList();
        var checks = $"{Words.Count(names.Count, "check")} ({Words.List(names, MaxChecksNamed)})";
        var findingsClause = _subject.Findings.Count == 0 ? "" : $", and found {FindingsText}";

        var earlierStages = _stages.TakeWhile(stage => stage != smokeStage).ToList();
        return earlierStages.Count == 0 || _subject.IsDryRun
            ? $"{command} failed {checks}{findingsClause}"
            : $"{CommandLabel(earlierStages)} is done, but the smoke test failed {checks}{findingsClause}";
    }

    /// <summary>Returns the name of the command that these stages belong to, with the commit that it was run from.</summary>
    private string CommandLabel(IEnumerable<StageOutcome> stages)
    {
        var commands = stages.Select(stage => _subject.CommandNameOf(stage.Stage)).Distinct().ToList();
        var name = commands.Count == 0 ? "the run" : string.Join(" + ", commands);
        if (_subject.Commit is null || NamesDeployedCommit) return name;

        return commands.LastOrDefault() == _subject.DeployTarget ? $"{name} of {_subject.Commit}" : $"{name} (run at {_subject.Commit})";
    }

    /// <summary>Returns the findings or the warning count of a successful run, because someone may have to act on them.</summary>
    private string FindingsOrWarnings(string findingsPrefix, string warningsPrefix)
    {
        if (_subject.Findings.Count > 0) return $"{findingsPrefix}found {FindingsText}";

        var warnings = report.Warnings.Count;
        return warnings == 0 ? "" : warningsPrefix + Words.Count(warnings, "warning");
    }

    /// <summary>Returns as many complete clauses of the stage's summary as fit in a headline.</summary>
    private static string ShortSummaryOf(StageOutcome stage)
    {
        var line = stage.Summary.Split('\n')[0];
        var lastClauseEnd = ClauseEnd().Matches(line).LastOrDefault(end => end.Index is > 0 and <= MaxDetailLength);
        return lastClauseEnd is null ? "" : $"; {line[..lastClauseEnd.Index]}";
    }

    [GeneratedRegex("[;:] |$")]
    private static partial Regex ClauseEnd();
}
