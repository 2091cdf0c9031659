using System.Globalization;
using System.Text;
using System.Text.Json;
using Quorum.Foundation;

namespace Quorum.Settings;

/// <summary><c>.nuke/parameters.json</c> or <c>.nuke/parameters.PROFILE.json</c>.</summary>
/// <param name="Name">Path from the repository root, with slashes.</param>
public sealed record ParameterFile(string Name, string Text)
{
    internal const string Common = ".nuke/parameters.json";

    private static readonly JsonReaderOptions Lenient = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    public static string NameOf(string profile) => $".nuke/parameters.{profile}.json";

    /// <summary>Where a value for this profile belongs; the local one has the file that all others build on.</summary>
    public static string For(string profile) => profile == "local" ? Common : NameOf(profile);

    /// <returns>The values as they were written.</returns>
    internal List<GivenValue> Read(BuildShape build, List<InputProblem> problems)
    {
        var values = new List<GivenValue>();
        var bytes = Encoding.UTF8.GetBytes(Text);
        var json = new Utf8JsonReader(bytes, Lenient);
        try
        {
            if (json.Read() && json.TokenType != JsonTokenType.StartObject)
                throw new JsonException($"it holds a JSON {JsonElement.ParseValue(ref json).ValueKind.ToString().ToLowerInvariant()}");
            while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
                Add(json.GetString()!, PlaceOf(json.TokenStartIndex), JsonElement.ParseValue(ref json));
            // Throws when anything follows the object.
            json.Read();
        }
        // The second is thrown for an escape that is half a character.
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            var place = error is JsonException { LineNumber: { } line } ? new(Name, (int)line + 1) : PlaceOf(json.TokenStartIndex);
            problems.Add(new(Name, "(unreadable)", $"a JSON object: {Why(error)}") { Place = place });
        }

        return values;

        InputPlace PlaceOf(long index) => new(Name, bytes.AsSpan(0, (int)index).Count((byte)'\n') + 1);

        void Add(string key, InputPlace place, JsonElement value)
        {
            if (key == "$schema") return;
            if (build.FindParameter(key) is not { } parameter || (parameter.Name != key && !parameter.OfEngine))
            {
                var hint = build.NearestParameter(key) is { } near ? $"did you mean {near}?" : $"{Advice.Help} lists them";
                problems.Add(new("Key", key, $"no parameter of this build; {hint}") { Place = place });
            }
            else if (values.Find(each => each.Parameter == parameter) is { } earlier)
                problems.Add(new("Key", key, $"line {earlier.Place.Line} has it too; keep one of them") { Place = place });
            else if (WordsOf(parameter, value) is var words && words.Contains(null))
                problems.Add(parameter.Problem(value.GetRawText().ReplaceLineEndings(" "), Expected(parameter), place));
            else
                values.Add(new(parameter, words!, place));
        }
    }

    private static string Expected(BuildParameter parameter) => parameter.Kind == ParameterKind.Pairs
        ? """one plain value or list for each key, e.g. { "natGateways": "one" }"""
        : "text, a number, true or false";

    /// <returns>Null in the place of whatever is nested too deeply.</returns>
    private static string?[] WordsOf(BuildParameter parameter, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => [],
        JsonValueKind.Object when parameter.Kind == ParameterKind.Pairs => [.. value.EnumerateObject().Select(Pair)],
        not JsonValueKind.String when parameter.Kind == ParameterKind.Json => [JsonSerializer.Serialize(value)],
        _ => Words(value),
    };

    private static string? Pair(JsonProperty pair) => Words(pair.Value) is var words && words.All(word => word?.Contains(';') == false)
        ? $"{TypedText.Trim(pair.Name)}={string.Join(',', words.Select(word => TypedText.Trim(word!)))}"
        : null;

    private static string?[] Words(JsonElement value) =>
        value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray().Select(Word)] : [Word(value)];

    private static string? Word(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        // In JSON, 300.0 is 300.
        JsonValueKind.Number when value.TryGetDecimal(out var number) && number != 0 && decimal.IsInteger(number) =>
            number.ToString("0", CultureInfo.InvariantCulture),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => null,
    };

    // The parser counts lines from 0, and names a character by its first byte.
    private string Why(Exception error) => error.Message switch
    {
        _ when string.IsNullOrWhiteSpace(Text) => "the file is empty",
        ['\'', '0', 'x', 'C' or 'E', '2', ..] => "this line has a pasted character, such as a curly quote or a non-breaking space",
        var message => message.Split(" LineNumber:")[0].ReplaceLineEndings(" "),
    };
}
