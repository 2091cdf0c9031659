using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Declarations.Known;
using Quorum.Foundation;

namespace Quorum.Declarations.Checks;

/// <summary>What Elasticsearch's parsers take as the value of a field.</summary>
internal sealed record Shape(string Noun, string Example, Func<JsonNode?, bool> Fits)
{
    private static readonly Dictionary<string, Shape> ByName = new()
    {
        [""] = new("value", "", _ => true),
        ["{}"] = new("an object", "{ … }", value => value is JsonObject),
        ["[]"] = new("a list", "[ … ]", value => value is JsonArray),
        ["texts"] = new("a list of texts", "[\"a\", \"b\"]", value => value is JsonArray list && list.All(IsText)),
        ["text"] = new("text", "a name in quotes", value => IsText(value) && $"{value}".Length > 0),
        ["plain"] = new("text", "text in quotes", value => value is JsonValue),
        ["flag"] = new("truth value", "true or false", value => value is JsonValue && $"{value}" is "true" or "false"),
        ["boolean"] = new("truth value", "true or false, without quotes", IsBoolean),
        ["age"] = new("time span", "one such as 30d", value => value is JsonValue && IsSpan(value)),
        ["time"] = new("time span", "one such as 30d, in d, h, m or s", value => IsText(value) && IsSpan(value)),
        ["size"] = new("size", "one such as 50gb", value => IsText(value) && EsValue.Bytes($"{value}") is not null),
        ["whole"] = new("whole number", "one such as 1000", value => IsWhole(value, long.MinValue, long.MaxValue)),
        ["count"] = new("whole number from 1", "one such as 1", value => IsWhole(value, 1, int.MaxValue)),
        ["natural"] = new("whole number from 0", "one such as 1", value => IsWhole(value, 0, int.MaxValue)),
        ["limit"] = new("whole number from -1", "one such as 2", value => IsWhole(value, -1, int.MaxValue)),
    };

    /// <summary>Whether the value is meant to hold others. A message then names the field and not the value.</summary>
    private bool HoldsOthers => Noun.StartsWith("a ", StringComparison.Ordinal) || Noun == "an object";

    public static Shape Named(string name) => ByName[name];

    public static bool IsText(JsonNode? value) => value?.GetValueKind() == JsonValueKind.String;

    public Problem? ProblemWith(string field, JsonNode? value)
    {
        if (Fits(value)) return null;
        if (HoldsOthers) return new($"{field} is not {Noun}", $"write {Example}");
        if (value is JsonValue && $"{value}".Length > 0) return new($"{value} is no {Noun}", $"give {field} {Example}");

        return new($"{field} has no {Noun}", $"write {Example}");
    }

    private static bool IsBoolean(JsonNode? value) =>
        value?.GetValueKind() is JsonValueKind.True or JsonValueKind.False;

    private static bool IsSpan(JsonNode? value) => EsValue.Milliseconds($"{value}") is not null;

    // Elasticsearch takes a number in quotes, and cuts a fraction off.
    private static bool IsWhole(JsonNode? value, long least, long most)
    {
        var number = value is JsonValue ? EsValue.Number($"{value}") : null;
        return number is not null && Math.Truncate(number.Value) >= least && Math.Truncate(number.Value) <= most;
    }
}
