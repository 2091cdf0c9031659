using System.Diagnostics.CodeAnalysis;

namespace Quorum.Infra.Config;

/// <summary>
/// Declares a property of <see cref="InfraConfig"/> as a configuration key. The parser, the validator, the JSON schema, the table in
/// docs/reference/profile.md and the property tests all read this declaration.
/// </summary>
/// <param name="description">The key's description for the manual and the JSON schema, in Markdown.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class OptionAttribute(string description) : Attribute
{
    public string Description { get; } = description;

    /// <summary>An example value that differs from the default and is valid for account 123456789012 in eu-central-1.</summary>
    public string? Example { get; init; }

    /// <summary>Another key that must be set for this key to have an effect.</summary>
    public string? RequiresKey { get; init; }

    /// <summary>
    /// A regular expression that decides at which plus signs a list is split. Needed only if an item can contain a plus sign, as in the
    /// email address <c>ops+alarms@example.org</c>.
    /// </summary>
    [StringSyntax(StringSyntaxAttribute.Regex)]
    public string? SeparatorPattern { get; init; }

    /// <summary>Whether the value is written as a JSON array or object, because its strings may contain spaces and separators.</summary>
    public bool IsJson { get; init; }

    /// <summary>Whether the pipeline writes this key. Users cannot set such a key.</summary>
    public bool IsSetByPipeline { get; init; }

    /// <summary>
    /// Whether this option is left out of the stack's JSON export while it has its default value. This lets a release add an option without
    /// changing the exports of existing clusters.
    /// </summary>
    public bool OmitIfDefault { get; init; }
}

/// <summary>Specifies a pattern that a key's value, or each list item, must match. The default value is always accepted.</summary>
/// <param name="expectation">A description of a valid value. It follows the word "expected" in the message.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class MatchesAttribute([StringSyntax(StringSyntaxAttribute.Regex)] string pattern, string expectation) : Attribute
{
    public string Pattern { get; } = pattern;

    public string Expectation { get; } = expectation;
}
