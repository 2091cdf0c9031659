using System.Globalization;
using System.Text.Json;
using Quorum.Foundation;
using Quorum.Input.Settings;

namespace Quorum.Settings;

/// <summary><c>.nuke/parameters.json</c> or <c>.nuke/parameters.PROFILE.json</c>.</summary>
/// <param name="Name">Path from the repository root, with slashes.</param>
public sealed record ParameterFile(string Name, string Text)
{
    internal const string Common = ".nuke/parameters.json";

    public static string NameOf(string profile) => $".nuke/parameters.{profile}.json";

    /// <summary>Where a value for this profile belongs; the local one has the file that all others build on.</summary>
    public static string For(string profile) => profile == "local" ? Common : NameOf(profile);

    /// <returns>The values as they were written.</returns>
    internal List<GivenValue> Read(BuildShape build, List<InputProblem> problems)
    {
        var values = new List<GivenValue>();
        var json = new JsonText(Text);
        if (json.Root.ValueKind == JsonValueKind.Object)
        {
            foreach (var pair in json.Root.EnumerateObject()) Add(pair.Name, new(Name, json.LineOf(pair)), pair.Value);
            return values;
        }

        var (line, why) = json.Problem ?? (json.LineOf(json.Root), $"it holds a JSON {json.Root.ValueKind.ToString().ToLowerInvariant()}");
        problems.Add(new(Name, "(unreadable)", $"expected a JSON object: {why}") { Place = new(Name, line) });
        return values;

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
        ? """expected one plain value or list for each key, e.g. { "natGateways": "one" }"""
        : "text, a number, true or false";

    /// <returns>Null in the place of whatever is nested too deeply.</returns>
    private static string?[] WordsOf(BuildParameter parameter, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => [],
        JsonValueKind.Object when parameter.Kind == ParameterKind.Pairs => [.. value.EnumerateObject().Select(Pair)],
        not JsonValueKind.String when parameter.Kind == ParameterKind.Json => [JsonSerializer.Serialize(value)],
        _ => Words(value),
    };

    private static string? Pair(JsonProperty pair)
    {
        var key = TypedText.Trim(pair.Name);
        if (InfraOptions.TakesJson(key) && IsFlat(pair.Value)) return $"{key}={JsonSerializer.Serialize(pair.Value)}";

        var words = Words(pair.Value);
        var arePlain = words.All(word => word?.Contains(';') == false);
        return arePlain ? $"{key}={string.Join(',', words.Select(word => TypedText.Trim(word!)))}" : null;
    }

    private static bool IsFlat(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().All(member => Word(member.Value) is not null),
        JsonValueKind.Array => !Words(value).Contains(null),
        _ => false,
    };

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
}
