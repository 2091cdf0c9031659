using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>Reads parameter values from environment variables, and ignores variables that are meant for other programs.</summary>
internal sealed class EnvironmentReader(BuildShape build, InputSources sources, List<InputProblem> problems)
{
    private const string Prefix = "nuke";

    /// <summary>
    /// Parameters whose environment variables other tools also use, such as HOST. Quorum ignores such a variable if its value is invalid.
    /// An invalid PROFILE is still an error, because ignoring it would select the default profile and thus the wrong cluster.
    /// </summary>
    private static readonly string[] NamesSharedWithOtherTools =
    [
        "Continue", "Help", "Host", "Json", "Partition", "Plan",
        "Root", "Skip", "Strict", "Target", "Verbosity", "Watch",
    ];

    private readonly ILookup<string, string> _variableNames =
        sources.Variables.Keys.Order(StringComparer.Ordinal).ToLookup(NormalizeName);

    /// <summary>Returns the variables that belong to no parameter.</summary>
    public Dictionary<string, string> UnknownVariables()
    {
        var parameterVariables = build.Parameters.SelectMany(each => NamesOf(each, "").Concat(NamesOf(each, Prefix)));
        return sources.Variables.ExceptBy(parameterVariables, variable => variable.Key).ToDictionary();
    }

    /// <summary>
    /// Reads a parameter from the environment, for example <c>DryRun</c> from <c>NUKE_DRY_RUN</c> or <c>DRY_RUN</c>. An empty variable
    /// counts as unset.
    /// </summary>
    public GivenValue? Read(BuildParameter parameter)
    {
        var values = ValuesOf(parameter, Prefix).ToList();
        if (values.Count == 0 || !parameter.OfEngine)
            values.AddRange(ValuesOf(parameter, "").Where(value => !IsForAnotherProgram(value)));
        if (values.Count == 0) return null;

        var first = values[0];
        foreach (var other in values.Where(value => value.Text != first.Text))
        {
            var expectation = $"the {first.Place} has a different value than the {other.Place}; unset either one";
            problems.Add(parameter.Problem(other.Text, expectation, other.Place));
        }

        return first;
    }

    private IEnumerable<GivenValue> ValuesOf(BuildParameter parameter, string prefix) =>
        from name in NamesOf(parameter, prefix)
        let text = sources.Variables[name]
        where TypedText.Trim(text).Length > 0
        select new GivenValue(parameter, [text], new($"environment variable {name}")).Normalized(build);

    private IEnumerable<string> NamesOf(BuildParameter parameter, string prefix) =>
        _variableNames.Count == 0 ? [] : _variableNames[prefix + NormalizeName(parameter.Name)];

    /// <summary>
    /// Returns whether a variable is meant for another program, such as <c>TARGET=x86_64</c> for a compiler. A typo such as
    /// <c>TARGET=Stauts</c> is treated as meant for this build, so that it causes an error instead of running the default target.
    /// </summary>
    private bool IsForAnotherProgram(GivenValue value) => value.Parameter.Name switch
    {
        BuildShape.Root => !sources.IsRoot(value.Text),
        BuildShape.Target or BuildShape.Skip => !value.Items.Any(ResemblesTarget),
        var name => NamesSharedWithOtherTools.Contains(name) && value.Problems(build).Any(),
    };

    private bool ResemblesTarget(string word) => TypedText.AllNearest(word, build.Targets).Length > 0;

    private static string NormalizeName(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();
}
