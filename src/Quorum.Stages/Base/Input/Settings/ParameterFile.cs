using System.Globalization;
using System.Text.Json;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary><c>.nuke/parameters.json</c> or <c>.nuke/parameters.PROFILE.json</c>.</summary>
/// <param name="Name">Path from the repository root, with slashes.</param>
internal sealed record ParameterFile(string Name, string Text)
{
    internal const string Common = ".nuke/parameters.json";

    public static string NameOf(string profile) => $".nuke/parameters.{profile}.json";

    /// <summary>
    /// Returns the parameters file of a profile. The local profile uses parameters.json, which all other profiles inherit from.
    /// </summary>
    public static string For(string profile) => profile == "local" ? Common : NameOf(profile);

    /// <summary>Returns the profiles that have a file, and the local profile, which needs none.</summary>
    internal static List<string> ProfilesIn(string root)
    {
        var folder = Path.Combine(root, ".nuke");
        var files = Directory.Exists(folder) ? Directory.GetFiles(folder, "parameters.*.json") : [];
        var profilesWithFile = files.Select(file => Path.GetFileNameWithoutExtension(file)["parameters.".Length..]);
        return [.. profilesWithFile.Union(["local"])];
    }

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
            if (build.FindParameter(key) is not { } parameter)
            {
                problems.Add(new("JSON key", key, $"not a parameter of this build; {UnknownKeyHint(build, key)}") { Place = place });
            }
            else if (values.Find(each => each.Parameter == parameter) is { } earlier)
                problems.Add(new("JSON key", key, $"already set on line {earlier.Place.Line}; keep one of them") { Place = place });
            else if (ValueTexts(parameter, value) is var words && words.Contains(null))
                problems.AddRange(ValueProblems(parameter, value, place));
            else
                values.Add(new(parameter, words!, place));
        }
    }

    private static string UnknownKeyHint(BuildShape build, string key)
    {
        var option = InfraOptions.NearestKey(key);
        var parameter = build.NearestParameter(key);
        var isOption = option is not null && (parameter is null || option.Equals(key, StringComparison.OrdinalIgnoreCase));
        if (isOption) return $$"""this is an infrastructure option, so write it as "{{InfraOptions.Parameter}}": { "{{option}}": … }""";

        return parameter is null ? $"{Advice.Help} lists the parameters" : $"did you mean {parameter}?";
    }

    /// <summary>
    /// Returns the problems with a value that cannot be parsed. For an object of options, only the invalid members are reported.
    /// </summary>
    private static IEnumerable<InputProblem> ValueProblems(BuildParameter parameter, JsonElement value, InputPlace place)
    {
        if (parameter.Kind != ParameterKind.Pairs) return [Problem(value.GetRawText(), "expected text, a number, true or false")];
        if (value.ValueKind != JsonValueKind.Object)
            return [Problem(value.GetRawText(), """expected an object, e.g. { "natGateways": "one" }""")];

        return value.EnumerateObject().Where(pair => PairText(pair) is null).SelectMany(OptionProblems);

        IEnumerable<InputProblem> OptionProblems(JsonProperty option)
        {
            if (InfraOptions.FormatOf(option.Name) is null && InfraOptions.NearestKey(option.Name) is { } near)
                return [Problem(option.Name, $"is not a known option; did you mean {near}?")];
            if (!InfraOptions.TakesJson(option.Name) || option.Value.ValueKind != JsonValueKind.Object)
                return [Problem(
                    $"{{ {option} }}", """expected one plain value, or a list such as ["a", "b"]; semicolons are not allowed""")];

            return from member in option.Value.EnumerateObject()
                   where ScalarText(member.Value) is null
                   select Problem(
                       $"{{ \"{option.Name}\": {{ {member} }} }}",
                       $"expected one plain value for {member.Name}, such as a string; to set no value, delete the key {member.Name}");
        }

        InputProblem Problem(string given, string expectation) => parameter.Problem(given.ReplaceLineEndings(" "), expectation, place);
    }

    /// <returns>The value's items as strings, with null for each item that is nested too deeply.</returns>
    private static string?[] ValueTexts(BuildParameter parameter, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => [],
        JsonValueKind.Object when parameter.Kind == ParameterKind.Pairs => [.. value.EnumerateObject().Select(PairText)],
        not JsonValueKind.String when parameter.Kind == ParameterKind.Json => [JsonSerializer.Serialize(value)],
        _ => ItemTexts(value),
    };

    private static string? PairText(JsonProperty pair)
    {
        var key = TypedText.KnownSpelling(TypedText.Trim(pair.Name), InfraOptions.Keys);
        if (InfraOptions.TakesJson(key) && IsFlat(pair.Value)) return $"{key}={JsonSerializer.Serialize(pair.Value)}";

        var words = ItemTexts(pair.Value);
        var areValid = words.All(word => word?.Contains(';') == false);
        return areValid ? $"{key}={string.Join(',', words.Select(word => TypedText.Trim(word!)))}" : null;
    }

    private static bool IsFlat(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().All(member => ScalarText(member.Value) is not null),
        JsonValueKind.Array => !ItemTexts(value).Contains(null),
        _ => false,
    };

    private static string?[] ItemTexts(JsonElement value) =>
        value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray().Select(ScalarText)] : [ScalarText(value)];

    private static string? ScalarText(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        // Accept a number such as 300.0 as the integer 300.
        JsonValueKind.Number when value.TryGetDecimal(out var number) && number != 0 && decimal.IsInteger(number) =>
            number.ToString("0", CultureInfo.InvariantCulture),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => null,
    };
}
