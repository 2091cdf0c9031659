using Quorum.Foundation;

namespace Quorum.Settings;

/// <summary>What a run was asked to do, and with which values.</summary>
/// <param name="Values">
/// The values that count. A parameter has one value, except that pairs come from every source, the strongest first.
/// </param>
/// <param name="OtherVariables">The environment without the variables that are named like a parameter.</param>
/// <param name="Problems">Nothing may run unless this is empty.</param>
public sealed record BuildInput(
    string Root,
    IReadOnlyList<GivenValue> Values,
    IReadOnlyDictionary<string, string> OtherVariables,
    IReadOnlyList<InputProblem> Problems)
{
    /// <summary>The targets to run. An empty list means the default target.</summary>
    public IReadOnlyList<string> Targets => Items(BuildShape.Target);

    /// <summary>The command line has <c>--help all</c>.</summary>
    public bool WantsAllHelp { get; init; }

    /// <summary>Reads the same command line and variables again, with other parameter files.</summary>
    internal Func<Func<string, string?>, BuildInput>? WithFiles { get; init; }

    public string Profile => Items(BuildShape.Profile) is [.., var last] ? last : "local";

    public IEnumerable<GivenValue> Of(string name) => Values.Where(value => value.Parameter.Name == name);

    /// <returns>Null when it is not set.</returns>
    public string? Text(string name) => Of(name).FirstOrDefault()?.Text;

    public IReadOnlyList<string> Items(string name) => Of(name).FirstOrDefault()?.Items ?? [];

    public bool IsOn(string name) => Text(name) == "true";

    /// <summary>Takes the problems that a later check found, and adds where each value was given.</summary>
    public InputException Located(InputException refusal) =>
        new([.. refusal.Problems.Select(problem => problem with { Place = problem.Place ?? PlaceOf(problem) })]);

    private InputPlace? PlaceOf(InputProblem problem)
    {
        return Of(problem.Parameter).FirstOrDefault(IsCause)?.Place;

        // Several sources can give pairs, so the key tells which source is meant.
        bool IsCause(GivenValue value)
        {
            if (value.Parameter.Kind != ParameterKind.Pairs) return true;

            var key = problem.Value.Split('=')[0];
            return value.Text.Contains(key, StringComparison.Ordinal);
        }
    }
}
