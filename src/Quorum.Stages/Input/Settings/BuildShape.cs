using Quorum.Foundation;

namespace Quorum.Settings;

/// <summary>The targets and parameters of a build, the engine's own parameters among them.</summary>
public sealed record BuildShape(IReadOnlyList<string> Targets, IReadOnlyList<BuildParameter> Parameters)
{
    /// <summary>Parameters of the engine that decide what is read and what runs.</summary>
    public const string Target = "Target", Skip = "Skip", Profile = "Profile", Root = "Root", Help = "Help";

    /// <summary>Looks a name up as the engine does, ignoring case and dashes.</summary>
    internal string? FindTarget(string word) =>
        Targets.FirstOrDefault(target => TypedText.Plain(target) == TypedText.Plain(word));

    /// <inheritdoc cref="FindTarget"/>
    internal BuildParameter? FindParameter(string word) =>
        Parameters.FirstOrDefault(parameter => TypedText.Plain(parameter.Name) == TypedText.Plain(word));

    internal string? NearestParameter(string word) =>
        TypedText.Nearest(word, Parameters.Select(parameter => parameter.Name));

    /// <summary>Returns the message for a word that should be a target and is not.</summary>
    internal string NoTarget(string word) => $"no target of this build; {TargetHint(word)}";

    private string TargetHint(string word)
    {
        if (FindParameter(word) is { } parameter) return $"did you mean {parameter.Option}?";
        if (TypedText.Nearest(word, Targets) is { } near) return $"did you mean {near}?";

        return $"{Advice.Help} lists them";
    }
}

/// <param name="Name">The name as a parameters file has it, e.g. <c>DryRun</c>.</param>
public sealed record BuildParameter(string Name, ParameterKind Kind)
{
    public string? Description { get; init; }

    /// <summary>Whether --help and completion offer it.</summary>
    public bool IsListed { get; init; }

    /// <summary>The form of the value, or of each item of a list.</summary>
    public ValueForm Form { get; init; } = new(typeof(string));

    /// <summary>Says what is expected if a value does not convert to the parameter's type, else null.</summary>
    public Func<string, string?> Flaw { get; init; } = _ => null;

    /// <summary>The character that splits a word into the items of an <see cref="ParameterKind.Array"/>.</summary>
    public char? Separator { get; init; }

    /// <summary>A secret is never shown and never trimmed. A parameters file has it encrypted.</summary>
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

    /// <summary>
    /// <c>key=value</c> pairs. Every source adds its own, and a parameters file may have them as an object.
    /// </summary>
    Pairs,

    /// <summary>One JSON object as text; a parameters file may have the object itself.</summary>
    Json,
}

/// <summary>Says how a parameter is read, where its type does not.</summary>
[AttributeUsage(AttributeTargets.Field | AttributeTargets.Property)]
public sealed class ReadAsAttribute(ParameterKind kind) : Attribute
{
    public ParameterKind Kind { get; } = kind;
}

/// <summary>
/// Names the target after which the value may stand without the parameter's name, as in <c>Curl /_cat/nodes</c>.
/// </summary>
[AttributeUsage(AttributeTargets.Field | AttributeTargets.Property)]
public sealed class FollowsAttribute(string target) : Attribute
{
    public string Target { get; } = target;
}
