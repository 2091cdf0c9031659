using Nuke.Common.Execution;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Foundation;
using Quorum.Hosting.Input;
using Quorum.Hosting.Reports;
using Quorum.Hosting.Runner;
using Quorum.Pipeline.Plan;

namespace Quorum.Build.Engine;

/// <summary>
/// Reports invalid input before any target runs. It also reports the error to GitHub Actions, because no failing target will do so.
/// </summary>
internal static class BadInput
{
    private const int ExitCode = 255;

    /// <summary>Refuses invalid input that is detected before Nuke starts.</summary>
    /// <returns>The exit code.</returns>
    public static int Refuse(BuildInput input, StageException error, RunFile? runFile = null)
    {
        Console.Error.WriteLine(Report(input, error, runFile).Message);
        return ExitCode;
    }

    /// <summary>
    /// Reports the error to GitHub Actions and to scripts, and returns an exception to throw. Nuke prints only an exception's message, so
    /// that message contains both the error and how to fix it.
    /// </summary>
    public static StageException Report(BuildInput input, StageException error, RunFile? runFile)
    {
        if (error is InputException refusal) error = input.Located(refusal);
        var targetNames = input.Targets.Count == 0 ? "the build" : string.Join(" + ", input.Targets);
        ReportToGitHub(error, $"Refused, nothing was changed: {targetNames} for the profile {input.Profile}{CommitSuffix(input.Root)}");

        var shown = error is InputException located ? input.WithProbableCommand(located) : error;
        runFile?.Write(stages: [], failure: $"{shown}", FailureKind.BadInput);
        return new(DataOutput.Stderr.Wrap($"{shown}"), "", error);
    }

    /// <summary>
    /// Prints warnings to standard error, because programs read the standard output of <c>Status --json</c> and <c>Curl</c>.
    /// </summary>
    public static void Warn(QuorumSettings settings, BuildInput input, IEnumerable<Command> commands)
    {
        var warnings = SettingsWarnings.Of(settings).Concat(SettingsWarnings.OfSlots(settings, commands));
        foreach (var warning in warnings) DataOutput.Stderr.Say($"Warning: {warning}");

        var github = new GitHubActions(RunEnvironment.Get, Console.Error, Redaction.Shared);
        foreach (var unused in GroupDefault.Warnings(settings.Infra, input))
        {
            var file = unused.Place is { IsFile: true } ? unused.Place : null;
            if (!github.IsActive) DataOutput.Stderr.Say($"Warning: {unused}");
            else github.Annotate(AnnotationLevel.Warning, $"{unused}", "No effect", file?.Name, file?.Line);
        }
    }

    /// <summary>Validates <c>--skip</c> and the parameters of the targets that are about to run.</summary>
    /// <param name="hasOwnTargets">Whether the plan has a target of the team's own.</param>
    /// <exception cref="InputException">One of these parameters is invalid. The exception lists all other input errors too.</exception>
    public static void ValidateForPlan(
        IReadOnlyCollection<ExecutableTarget> plan, IReadOnlyList<Command> commands, BuildInput input, bool hasOwnTargets)
    {
        // --skip may name only a dependency of the targets that the user invoked, as in "Deploy --skip ProvisionInfra". Refuse any other
        // name, because Nuke would silently ignore it.
        var skippable = plan.Where(target => !target.Invoked).Select(target => target.Name).ToList();
        var expected = skippable.Count == 0
            ? "this run has no target that can be skipped"
            : $"expected one of {string.Join(", ", skippable)}";
        var unskippable = input.Items(BuildShape.Skip).Except(skippable);

        List<InputProblem> problems =
        [
            .. unskippable.Select(name => new InputProblem(BuildShape.Skip, name, expected)),
            .. CommandRunner.Problems(commands),
            .. hasOwnTargets ? [] : UnreadOptions.Of(input, commands),
        ];
        if (problems.Count > 0) throw new InputException([.. GivenSettings.AllProblems(input), .. problems]);
    }

    /// <summary>Returns the suffix " (run at COMMIT)" for a target's name. The suffix is empty without git or outside a CI job.</summary>
    public static string CommitSuffix(string root) =>
        Invocation.Current is { IsGitHubJob: true } && RunReporter.CommitOf(root) is { } commit ? $" (run at {commit})" : "";

    /// <summary>
    /// Shows an error in GitHub Actions, as annotations, a job summary and a step output. Used for errors outside the deployment stages,
    /// such as invalid input.
    /// </summary>
    public static void ReportToGitHub(StageException error, string headline)
    {
        var github = new GitHubActions(RunEnvironment.Get, Console.Out, Redaction.Shared);
        if (!github.IsActive) return;

        var lines = error is InputException input ? input.Problems.Select(FileAndText) : [(null, $"{error}")];
        foreach (var (file, text) in lines.Take(StageException.LinesShown))
            github.Annotate(AnnotationLevel.Error, text, "Nothing was changed", file?.Name, file?.Line);
        github.AppendSummary(StepSummary.RenderFailure(headline, StageException.Few([.. lines.Select(line => line.Text)])));
        github.SetOutput("result", "failed");

        static (InputPlace? File, string Text) FileAndText(InputProblem problem) =>
            (problem.Place is { IsFile: true } ? problem.Place : null, $"{problem}");
    }
}
