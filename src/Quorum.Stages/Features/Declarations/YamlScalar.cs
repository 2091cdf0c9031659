using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Quorum.Features.Declarations;

/// <summary>Reads a single value by the rules of YAML's core schema.</summary>
internal static partial class YamlScalar
{
    public const string TagPrefix = "tag:yaml.org,2002:";

    /// <returns>False if the value cannot be converted to JSON, or if its tag is unknown or does not match the value.</returns>
    public static bool TryRead(Scalar scalar, out JsonNode? value)
    {
        var tag = scalar.Tag.IsEmpty ? null : scalar.Tag.Value;
        value = scalar.Value;

        var isTaggedAsText = tag is "!" or TagPrefix + "str";
        var isQuotedOrBlock = tag is null && scalar.Style != ScalarStyle.Plain;
        if (isTaggedAsText || isQuotedOrBlock) return true;

        var json = ToJsonLiteral(scalar.Value);
        if (json is null) return tag is null && !YamlNumber().IsMatch(scalar.Value);

        value = JsonNode.Parse(json);
        return MatchesTag(tag, value?.GetValueKind());
    }

    /// <summary>
    /// Detects an ambiguous value such as 010. Quorum reads it as ten, YAML 1.1 reads it as eight, and the author often means a string.
    /// </summary>
    public static bool HasLeadingZero(Scalar scalar) =>
        scalar is { Style: ScalarStyle.Plain, Tag.IsEmpty: true, Value: ['0', _, ..] }
        && scalar.Value.All(char.IsAsciiDigit);

    private static bool MatchesTag(string? tag, JsonValueKind? kind) => tag switch
    {
        null => true,
        TagPrefix + "null" => kind is null,
        TagPrefix + "bool" => kind is JsonValueKind.True or JsonValueKind.False,
        TagPrefix + "int" or TagPrefix + "float" => kind is JsonValueKind.Number,
        _ => false,
    };

    /// <returns>The JSON for a YAML null, boolean or number. Null if the value is a string, or a number that is out of range.</returns>
    private static string? ToJsonLiteral(string text) => text switch
    {
        "" or "~" or "null" or "Null" or "NULL" => "null",
        "true" or "True" or "TRUE" => "true",
        "false" or "False" or "FALSE" => "false",
        _ when JsonNumber().IsMatch(text) => text,
        _ when YamlNumber().IsMatch(text) => NumberAsJson(text),
        _ => null,
    };

    private static string? NumberAsJson(string text)
    {
        if (text is ['0', 'x', .. var hex]) return hex.Length <= 16 ? $"{Convert.ToUInt64(hex, 16)}" : null;
        if (text is ['0', 'o', .. var octal]) return octal.Length <= 21 ? $"{Convert.ToUInt64(octal, 8)}" : null;

        var culture = CultureInfo.InvariantCulture;
        if (Int128.TryParse(text, culture, out var integer)) return integer.ToString(culture);

        var isFinite = double.TryParse(text, culture, out var real) && double.IsFinite(real);
        return isFinite ? JsonSerializer.Serialize(real) : null;
    }

    // Matches numbers that can be copied to JSON unchanged. 1e3 does not match: it must be converted to 1000, because Elasticsearch's
    // integer settings reject exponents.
    [GeneratedRegex(@"\A-?(0|[1-9][0-9]*)(\.[0-9]+)?\z")]
    private static partial Regex JsonNumber();

    [GeneratedRegex(
        @"\A(0o[0-7]+|0x[0-9a-fA-F]+|[-+]?((\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?"
        + @"|\.(inf|Inf|INF))|\.(nan|NaN|NAN))\z")]
    private static partial Regex YamlNumber();
}
