using Nuke.Common.Execution;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Reporting;
using Quorum.Settings;

namespace Quorum.Build;

/// <summary>Says what is wrong before any target runs, also to GitHub Actions, which sees no target's failure then.</summary>
internal static class BadInput
{
    private const int ExitCode = 255;

    /// <summary>For what is found before the engine starts.</summary>
    /// <returns>The exit code.</returns>
    public static int Refuse(BuildInput input, StageException error)
    {
        Console.Error.WriteLine(Told(input, error).Message);
        return ExitCode;
    }

    /// <summary>Tells Actions, and returns the error for the engine, which prints the message alone.</summary>
    public static StageException Told(BuildInput input, StageException error)
    {
        if (error is InputException refusal) error = input.Located(refusal);
        ToActions(error);
        return new(NextCommand.For($"{error}", input.Profile, Environment.GetCommandLineArgs()[1..]), "", error);
    }

    /// <summary>On standard error, because programs read the output of <c>Status --json</c> and <c>Curl</c>.</summary>
    public static void Warn(QuorumSettings settings)
    {
        foreach (var warning in GivenSettings.Warnings(settings))
            Console.Error.WriteLine($"Warning: {NextCommand.For(warning, settings.Profile, [])}");
    }

    /// <summary>Checks the values that are right or wrong depending on which targets run.</summary>
    /// <exception cref="InputException">One of them is wrong.</exception>
    public static void CheckAgainst(IReadOnlyCollection<ExecutableTarget> plan, BuildInput input)
    {
        // The engine passes over a name that it cannot skip, and runs everything.
        var skipped = input.Items(BuildShape.Skip);
        var possible = plan.Where(target => !target.Invoked).Select(target => target.Name).ToList();
        var expected = possible.Count == 0 ? "nothing: this run has no other target" : $"one of {string.Join(", ", possible)}";
        if (skipped.Except(possible).Select(name => new InputProblem(BuildShape.Skip, name, expected)).ToList() is [_, ..] problems)
            throw new InputException(problems);

        // The smoke test would only read its file after the roll.
        var since = input.Text(EarlierResult.Parameter);
        foreach (var target in plan.Select(target => target.Name).Except(skipped))
        {
            if (target is nameof(IPlan.Plan)) EarlierResult.OfPlan(input.Root, since);
            if (target is nameof(ISmokeTestCluster.Smoke) or nameof(ISmokeTestCluster.SmokeTestCluster))
                EarlierResult.OfSmoke(input.Root, since);
        }
    }

    /// <summary>For a run whose stages do not tell it: annotation, summary and output.</summary>
    public static void ToActions(StageException error)
    {
        var github = new GitHubActions(Environment.GetEnvironmentVariable, Console.Out, Redaction.Shared);
        if (!github.IsActive) return;
        var lines = error is InputException input
            ? input.Problems.Select(problem => (File: problem.Place is { IsFile: true } place ? place : null, Text: $"{problem}"))
            : [(null, $"{error}")];
        foreach (var (file, text) in lines) github.Annotate(AnnotationLevel.Error, text, "Nothing was changed", file?.Name, file?.Line);
        github.AppendSummary(StepSummary.RenderRefusal([.. lines.Select(line => line.Text)]));
        github.SetOutput("result", "failed");
    }
}
