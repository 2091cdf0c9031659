using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Values;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Checks;

/// <summary>A type of value that Elasticsearch accepts for a field, such as a size or a time span.</summary>
internal sealed record FieldType(string Noun, string Example, Func<JsonNode?, bool> Accepts)
{
    private static readonly Dictionary<string, FieldType> ByName = new()
    {
        [""] = new("value", "", _ => true),
        ["{}"] = new("an object", "{ … }", value => value is JsonObject) { IsContainer = true },
        ["[]"] = new("a list", "[ … ]", value => value is JsonArray) { IsContainer = true },
        ["texts"] = new("a list of strings", "[\"a\", \"b\"]", value => value is JsonArray list && list.All(IsText)) { IsContainer = true },
        ["names"] = new("a list", "[ … ]", value => value is JsonArray || IsText(value)) { IsContainer = true },
        ["switch"] = new("boolean", "true or false", value => value is JsonValue && TypedText.ParseBoolean($"{value}") is not null),
        ["text"] = new("string", "a name in quotes", value => IsText(value) && $"{value}".Length > 0),
        ["plain"] = new("string", "text in quotes", value => value is JsonValue),
        ["flag"] = new("boolean", "true or false", value => value is JsonValue && $"{value}" is "true" or "false"),
        ["boolean"] = new("boolean", "true or false, without quotes", IsBoolean),
        ["age"] = new("time span", "a value such as 30d", value => value is JsonValue && IsTimeSpan(value)),
        ["time"] = new("time span", "a value such as 30d, in d, h, m or s", value => IsText(value) && IsTimeSpan(value)),
        ["size"] = new("size", "a value such as 50gb", value => IsText(value) && EsValue.Bytes($"{value}") is not null),
        ["whole"] = new("whole number", "a value such as 1000", value => IsInteger(value, long.MinValue, long.MaxValue)),
        ["count"] = new("whole number of at least 1", "a value such as 1", value => IsInteger(value, 1, int.MaxValue)),
        ["natural"] = new("whole number of at least 0", "a value such as 1", value => IsInteger(value, 0, int.MaxValue)),
        ["limit"] = new("whole number of at least -1", "a value such as 2", value => IsInteger(value, -1, int.MaxValue)),
    };

    /// <summary>True if the field must contain a list or an object, rather than a single value.</summary>
    private bool IsContainer { get; init; }

    public static FieldType FindByName(string name) => ByName[name];

    public static bool IsText(JsonNode? value) => value?.GetValueKind() == JsonValueKind.String;

    public Problem? ProblemWith(string field, JsonNode? value)
    {
        if (Accepts(value)) return null;
        if (value is null) return new($"{field} has no value", $"write {Example}");
        if (IsContainer) return new($"{field} is not {Noun}", $"write {Example}");
        if (value is JsonValue && $"{value}".Length > 0) return new($"{value} is not a {Noun}", $"set {field} to {Example}");

        return new($"{field} needs a {Noun}", $"write {Example}");
    }

    private static bool IsBoolean(JsonNode? value) =>
        value?.GetValueKind() is JsonValueKind.True or JsonValueKind.False;

    private static bool IsTimeSpan(JsonNode? value) => EsValue.Milliseconds($"{value}") is not null;

    // Elasticsearch accepts a number in quotes, and truncates decimals.
    private static bool IsInteger(JsonNode? value, long min, long max)
    {
        var number = value is JsonValue ? EsValue.Number($"{value}") : null;
        return number is not null && Math.Truncate(number.Value) >= min && Math.Truncate(number.Value) <= max;
    }
}
