using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>The targets and parameter values of a run.</summary>
/// <param name="Values">The effective parameter values. Most parameters have one value. A parameter that takes key-value pairs has one
/// value for each source that sets it (command line, environment or file), with the highest precedence first.</param>
/// <param name="OtherVariables">The environment variables whose names do not match a parameter.</param>
/// <param name="Problems">The errors in the input. No target may run if there are any.</param>
internal sealed record BuildInput(
    string Root,
    IReadOnlyList<GivenValue> Values,
    IReadOnlyDictionary<string, string> OtherVariables,
    IReadOnlyList<InputProblem> Problems)
{
    /// <summary>The targets to run. An empty list means the default target.</summary>
    public IReadOnlyList<string> Targets => Items(BuildShape.Target);

    /// <summary>Whether the command line contains <c>--help all</c>.</summary>
    public bool WantsAllHelp { get; init; }

    /// <summary>
    /// Parses the same command line and environment variables again, but with a different set of parameter files. The parameters in the
    /// second argument are read only from those files.
    /// </summary>
    internal Func<Func<string, string?>, string[], BuildInput>? WithFiles { get; init; }

    /// <summary>The values of the command line, and those of environment variables that differ from what the files say.</summary>
    internal IReadOnlyList<GivenValue> Overrides { get; init; } = [];

    /// <summary>The values of the parameters files, even if they are overridden, with the highest precedence first.</summary>
    internal IReadOnlyList<GivenValue> FileValues { get; init; } = [];

    /// <summary>The refused arguments whose probable meaning is known. <see cref="Values"/> has that meaning in their place.</summary>
    internal IReadOnlyList<InputProblem> GuessedProblems { get; init; } = [];

    public string Profile => Items(BuildShape.Profile) is [.., var last] ? last : "local";

    public IEnumerable<GivenValue> Of(string name) => Values.Where(value => value.Parameter.Name == name);

    /// <returns>The parameter's value, or null if the parameter is not set.</returns>
    public string? Text(string name) => Of(name).FirstOrDefault()?.Text;

    public IReadOnlyList<string> Items(string name) => Of(name).FirstOrDefault()?.Items ?? [];

    public bool IsOn(string name) => Text(name) == "true";

    /// <summary>Labels each validation error with the source of the invalid value, such as a line in a parameters file.</summary>
    public InputException Located(InputException refusal) =>
        new([.. refusal.Problems.Select(problem => OptionSyntax.AsWritten(problem with { Place = problem.Place ?? LocationOf(problem) }))]);

    /// <summary>Makes the command that was probably meant the error's advice, if every problem has a probable correction.</summary>
    internal StageException WithProbableCommand(InputException refusal)
    {
        var wrongValues = refusal.Problems.Except(GuessedProblems).ToList();
        if (wrongValues.Exists(problem => problem.Instead is null)) return refusal;

        var corrected = wrongValues.Aggregate(
            Advice.Rerun, (again, problem) => again.With($"--{InputProblem.Kebab(problem.Parameter)}", problem.Instead));
        var command = Invocations.Of(this).Format(corrected);
        var isMasked = command.Contains(Redaction.Mark, StringComparison.Ordinal);
        return new(refusal.Message, isMasked ? $"put your own text in place of {Redaction.Mark}: {command}" : command);
    }

    private InputPlace? LocationOf(InputProblem problem)
    {
        return Of(problem.Parameter).FirstOrDefault(IsCause)?.Place;

        // InfraOptions can be set in several places at once, such as a file and the command line. Find the place that sets the invalid key.
        bool IsCause(GivenValue value)
        {
            if (value.Parameter.Kind != ParameterKind.Pairs) return true;

            var key = problem.Value.Split('=')[0];
            return value.Text.Contains(key, StringComparison.Ordinal);
        }
    }
}
