using System.Diagnostics.CodeAnalysis;

namespace Quorum.Infra.Config;

/// <summary>
/// Declares a property of <see cref="InfraConfig"/> as a key. The parser, the validator, the JSON schema, the table in
/// docs/profile.md and the laws of the tests all read this declaration.
/// </summary>
/// <param name="meaning">The key's cell in the manual, in Markdown.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class OptionAttribute(string meaning) : Attribute
{
    public string Meaning { get; } = meaning;

    /// <summary>A value other than the default, for the account 123456789012 in eu-central-1.</summary>
    public string? Example { get; init; }

    /// <summary>Another key, without which this one has no effect.</summary>
    public string? Needs { get; init; }

    /// <summary>
    /// Matches the plus signs that separate the items of a list. Only a list whose items may have one needs it.
    /// </summary>
    [StringSyntax(StringSyntaxAttribute.Regex)]
    public string? SeparatingPlus { get; init; }

    /// <summary>The value is a list or an object in JSON, because its texts may have spaces and separators.</summary>
    public bool IsJson { get; init; }

    /// <summary>People cannot set the key, because the pipeline writes it.</summary>
    public bool ByPipeline { get; init; }

    /// <summary>The graph names the key only when it is set, so that the graphs of other clusters stay the same.</summary>
    public bool Quiet { get; init; }
}

/// <summary>Gives the form of a key's text, or of each item of its list. The default is always right.</summary>
/// <param name="right">Says what would be right. It follows the word "expected".</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class MatchesAttribute([StringSyntax(StringSyntaxAttribute.Regex)] string pattern, string right) : Attribute
{
    public string Pattern { get; } = pattern;

    public string Right { get; } = right;
}
