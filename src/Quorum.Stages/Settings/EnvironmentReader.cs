using Quorum.Foundation;

namespace Quorum.Settings;

/// <summary>Finds a parameter's value among the environment variables, most of which are meant for other programs.</summary>
internal sealed class EnvironmentReader(BuildShape build, InputSources sources, List<InputProblem> problems)
{
    private const string Prefix = "nuke";

    /// <summary>
    /// Shells and other tools export these names too. <c>Profile</c> is not among them: to pass over it would mean another cluster.
    /// </summary>
    private static readonly string[] SharedNames =
        ["Continue", "Help", "Host", "Json", "Partition", "Plan", "Root", "Skip", "Strict", "Target", "Verbosity", "Watch"];

    private readonly ILookup<string, string> _names = sources.Variables.Keys.Order(StringComparer.Ordinal).ToLookup(Letters);

    /// <summary>The variables that are no parameter's.</summary>
    public Dictionary<string, string> Others() => sources.Variables
        .ExceptBy(build.Parameters.SelectMany(each => NamesOf(each, "").Concat(NamesOf(each, Prefix))), variable => variable.Key)
        .ToDictionary();

    /// <summary><c>NUKE_DRY_RUN</c> or <c>DRY_RUN</c> for <c>DryRun</c>. An empty variable is not set.</summary>
    public GivenValue? Read(BuildParameter parameter)
    {
        var values = ValuesOf(parameter, Prefix).ToList();
        if (values.Count == 0 || !parameter.OfEngine) values.AddRange(ValuesOf(parameter, "").Where(value => !IsForeign(value)));
        if (values is not [var first, ..]) return null;
        problems.AddRange(values.Where(other => other.Text != first.Text)
            .Select(other => parameter.Problem(other.Text, $"the {first.Place} has another value; unset one of them", other.Place)));
        return first;
    }

    private IEnumerable<GivenValue> ValuesOf(BuildParameter parameter, string prefix) =>
        from name in NamesOf(parameter, prefix)
        where TypedText.Trim(sources.Variables[name]).Length > 0
        select new GivenValue(parameter, [sources.Variables[name]], new($"environment variable {name}")).Normalized(build);

    private IEnumerable<string> NamesOf(BuildParameter parameter, string prefix) => _names[prefix + Letters(parameter.Name)];

    /// <summary><c>TARGET=x86_64</c> is for a compiler. <c>TARGET=Stauts</c> is for us, and must not end in the default target.</summary>
    private bool IsForeign(GivenValue value) => value.Parameter.Name switch
    {
        BuildShape.Root => !sources.IsRoot(value.Text),
        BuildShape.Target or BuildShape.Skip => value.Items.All(item => TypedText.Closest(item, build.Targets).Length == 0),
        var name => SharedNames.Contains(name) && value.Problems(build).Any(),
    };

    private static string Letters(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();
}
