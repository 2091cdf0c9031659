using Quorum.Foundation;

namespace Quorum.Settings;

/// <summary>The targets and parameters of a build, the engine's own parameters among them.</summary>
public sealed record BuildShape(IReadOnlyList<string> Targets, IReadOnlyList<BuildParameter> Parameters)
{
    /// <summary>Parameters of the engine that decide what is read and what runs.</summary>
    public const string Target = "Target", Skip = "Skip", Profile = "Profile", Root = "Root", Help = "Help";

    /// <summary>Ignores case and dashes, as the engine does.</summary>
    internal string? FindTarget(string word) => Targets.FirstOrDefault(target => TypedText.Plain(target) == TypedText.Plain(word));

    /// <inheritdoc cref="FindTarget"/>
    internal BuildParameter? FindParameter(string word) =>
        Parameters.FirstOrDefault(parameter => TypedText.Plain(parameter.Name) == TypedText.Plain(word));

    internal string? NearestParameter(string word) => TypedText.Nearest(word, Parameters.Select(parameter => parameter.Name));

    /// <summary>What to say of a word that should be a target and is not.</summary>
    internal string NoTarget(string word) => "no target of this build; " + (
        FindParameter(word) is { } parameter ? $"did you mean {parameter.Option}?"
        : TypedText.Nearest(word, Targets) is { } near ? $"did you mean {near}?"
        : $"{Advice.Help} lists them");
}

/// <param name="Name">As in a parameters file, e.g. <c>DryRun</c>.</param>
public sealed record BuildParameter(string Name, ParameterKind Kind)
{
    public string? Description { get; init; }

    /// <summary>Whether --help and completion offer it.</summary>
    public bool IsListed { get; init; }

    /// <summary>Of the value, or of each item.</summary>
    public ValueForm Form { get; init; } = new(typeof(string));

    /// <summary>Says what would be right when a value cannot become the parameter's type; null when it can.</summary>
    public Func<string, string?> Flaw { get; init; } = _ => null;

    /// <summary>Where a word is split into the items of an <see cref="ParameterKind.Array"/>.</summary>
    public char? Separator { get; init; }

    /// <summary>Never shown and never trimmed. A parameters file has it encrypted.</summary>
    public bool IsSecret { get; init; }

    /// <summary>In a parameters file, a relative path starts at the repository's root.</summary>
    public bool IsPath { get; init; }

    /// <inheritdoc cref="FollowsAttribute"/>
    public string? Follows { get; init; }

    public bool OfEngine { get; init; }

    internal string Option => $"--{InputProblem.Kebab(Name)}";

    internal InputProblem Problem(string value, string right, InputPlace place) =>
        new(Name, IsSecret ? InputProblem.Secret : value, right) { Place = place };
}

public enum ParameterKind
{
    /// <summary>One value.</summary>
    Text,

    /// <summary>True or false; true when it stands alone on the command line.</summary>
    Switch,

    /// <summary>Names, joined by plus signs, commas or spaces.</summary>
    Names,

    /// <summary>Values of any type, a word each.</summary>
    Array,

    /// <summary><c>key=value</c> pairs. Every source adds its own; a parameters file may have them as an object.</summary>
    Pairs,

    /// <summary>One JSON object as text; a parameters file may have the object itself.</summary>
    Json,
}

/// <summary>How a parameter is read, where its type does not say so.</summary>
[AttributeUsage(AttributeTargets.Field | AttributeTargets.Property)]
public sealed class ReadAsAttribute(ParameterKind kind) : Attribute
{
    public ParameterKind Kind { get; } = kind;
}

/// <summary>The target after which the value may stand without the parameter's name, as in <c>Curl /_cat/nodes</c>.</summary>
[AttributeUsage(AttributeTargets.Field | AttributeTargets.Property)]
public sealed class FollowsAttribute(string target) : Attribute
{
    public string Target { get; } = target;
}
