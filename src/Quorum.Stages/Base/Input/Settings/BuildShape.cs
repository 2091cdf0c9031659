using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Base.Input.Settings;

/// <summary>The targets and parameters of a build, including Nuke's built-in parameters.</summary>
internal sealed record BuildShape(IReadOnlyList<string> Targets, IReadOnlyList<BuildParameter> Parameters)
{
    /// <summary>The names of Nuke's built-in parameters that select which files are read and which targets run.</summary>
    public const string Target = "Target", Skip = "Skip", Profile = "Profile", Root = "Root", Help = "Help";

    public const string NotATarget = "not a target of this build";

    /// <summary>A shorter name, such as the X of <c>-X</c>, is within two typos of unrelated names.</summary>
    private const int ShortestMisspeltName = 3;

    private static string VersionHint => $"this is Quorum {QuorumRelease.Current}";

    /// <summary>Looks up a name as Nuke does, ignoring case and dashes.</summary>
    internal string? FindTarget(string word) =>
        Targets.FirstOrDefault(target => TypedText.Normalize(target) == TypedText.Normalize(word));

    /// <inheritdoc cref="FindTarget"/>
    internal BuildParameter? FindParameter(string word) =>
        Parameters.FirstOrDefault(parameter => TypedText.Normalize(parameter.Name) == TypedText.Normalize(word));

    internal string? NearestParameter(string word) =>
        TypedText.Nearest(word, Parameters.Select(parameter => parameter.Name));

    /// <summary>Returns the error message for an unknown target name.</summary>
    internal string UnknownTargetMessage(string word, string? hint = null) => $"{NotATarget}; {hint ?? TargetHint(word)}";

    /// <summary>Returns the advice for an unknown option, whose name is given without dashes.</summary>
    internal string OptionHint(string name)
    {
        if (name == "version") return $"{VersionHint}, and --elasticsearch-version sets the version of Elasticsearch";

        var suggestion = name.Length < ShortestMisspeltName ? null : NearestParameter(name);
        var question = suggestion is null ? "" : $"did you mean --{InputProblem.Kebab(suggestion)}? ";
        return $"{question}{Advice.Help} lists the parameters";
    }

    private string TargetHint(string word)
    {
        if (FindParameter(word) is { } parameter) return $"did you mean {parameter.Option}?";
        if (word == "version") return VersionHint;
        if (TypedText.Nearest(word, Targets) is { } suggestion) return $"did you mean {suggestion}?";

        return $"{Advice.Help} lists the targets";
    }
}

/// <param name="Name">The name as it is written in a parameters file, e.g. <c>DryRun</c>.</param>
internal sealed record BuildParameter(string Name, ParameterKind Kind)
{
    public string? Description { get; init; }

    /// <summary>Whether the parameter appears in --help and in shell completion.</summary>
    public bool IsListed { get; init; }

    /// <summary>The type and the allowed values of the parameter, or of each item if the parameter is a list.</summary>
    public ValueForm Form { get; init; } = new(typeof(string));

    /// <summary>
    /// Returns a description of the expected format if a value cannot be converted to the parameter's type, and null otherwise.
    /// </summary>
    public Func<string, string?> Flaw { get; init; } = _ => null;

    /// <summary>The character that separates list items within one argument, such as the comma in <c>a,b</c>.</summary>
    public char? Separator { get; init; }

    /// <summary>Whether the value is a secret. Secrets are never printed or trimmed, and are encrypted in parameters files.</summary>
    public bool IsSecret { get; init; }

    /// <summary>Whether the value is a path. A relative path in a parameters file is resolved against the repository root.</summary>
    public bool IsPath { get; init; }

    /// <inheritdoc cref="FollowsAttribute"/>
    public string? Follows { get; init; }

    public bool OfEngine { get; init; }

    /// <summary>Whether only the team's own code declares the parameter, and neither Quorum nor Nuke does.</summary>
    public bool IsOfTheTeam { get; init; }

    /// <summary>Whether only some of Quorum's targets read the parameter. Its description then begins with their names.</summary>
    public bool IsOfSomeTargets { get; init; }

    internal string Option => $"--{InputProblem.Kebab(Name)}";

    internal InputProblem Problem(string value, string expectation, InputPlace location) =>
        new(Name, IsSecret ? InputProblem.Secret : value, expectation) { Place = location };
}

internal enum ParameterKind
{
    /// <summary>One value.</summary>
    Text,

    /// <summary>True or false. A switch without a value on the command line is true.</summary>
    Switch,

    /// <summary>Names, joined by plus signs, commas or spaces.</summary>
    Names,

    /// <summary>A list of values of any type, with one command-line argument per value.</summary>
    Array,

    /// <summary>
    /// <c>key=value</c> pairs. The pairs from all sources are merged. In a parameters file, they may be written as a JSON object.
    /// </summary>
    Pairs,

    /// <summary>A string that contains a JSON object. In a parameters file, the object may be written directly.</summary>
    Json,
}

/// <summary>Specifies how to parse a parameter whose type does not determine its format.</summary>
[AttributeUsage(AttributeTargets.Field | AttributeTargets.Property)]
internal sealed class ReadAsAttribute(ParameterKind kind) : Attribute
{
    public ParameterKind Kind { get; } = kind;
}

/// <summary>Makes a parameter positional: its value may directly follow the given target, as in <c>Curl /_cat/nodes</c>.</summary>
[AttributeUsage(AttributeTargets.Field | AttributeTargets.Property)]
internal sealed class FollowsAttribute(string target) : Attribute
{
    public string Target { get; } = target;
}
