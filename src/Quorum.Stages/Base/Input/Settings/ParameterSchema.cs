using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Base.Input.Settings;

/// <summary>
/// The JSON schema of the parameters files. It uses the layout of Nuke 8, because shell completion depends on that layout.
/// </summary>
internal static partial class ParameterSchema
{
    public const string FileName = ".nuke/build.schema.json";

    /// <summary>Writes the file when it is missing or differs.</summary>
    public static void Update(string root, string schema)
    {
        var file = Path.Combine(root, FileName);
        try
        {
            var isCurrent = File.Exists(file) && File.ReadAllText(file).ReplaceLineEndings("\n") == schema;
            if (!isCurrent) File.WriteAllText(file, schema);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Ignore the error. The build does not need the schema file, and the next run tries to write it again.
        }
    }

    /// <param name="skippableRules">The valid values of <c>SkipRules</c>.</param>
    internal static string Of(BuildShape build, IReadOnlyList<string> skippableRules)
    {
        var listed = new JsonObject();
        var unlisted = new JsonObject { [@"^\$schema$"] = true };
        foreach (var parameter in build.Parameters.OrderBy(parameter => parameter.Name, StringComparer.Ordinal))
        {
            if (parameter.IsListed) listed[parameter.Name] = SchemaOf(parameter, build, skippableRules);
            else unlisted[$"^{Regex.Escape(parameter.Name)}$"] = true;
        }

        var fileSchema = new JsonObject
        {
            ["type"] = "object",
            ["additionalProperties"] = false,
            ["patternProperties"] = unlisted,
            ["properties"] = listed,
        };
        var schema = new JsonObject
        {
            ["$schema"] = "http://json-schema.org/draft-07/schema#",
            ["$ref"] = "#/definitions/build",
            ["title"] = "Parameters of this build. Each run keeps this file up to date.",
            ["allowComments"] = true,
            ["allowTrailingCommas"] = true,
            ["definitions"] = new JsonObject { ["build"] = fileSchema },
        };

        var json = schema.ToJsonString(JsonFormats.Readable);
        return ListToCollapse().Replace(json, CollapseToOneLine) + "\n";
    }

    private static string CollapseToOneLine(Match list) =>
        string.Join(' ', list.Value.Split('\n', StringSplitOptions.TrimEntries));

    private static JsonObject SchemaOf(BuildParameter parameter, BuildShape build, IReadOnlyList<string> skippableRules)
    {
        var format = Setting.FindByParameter(parameter.Name)?.Format ?? parameter.Form;
        var schema = parameter switch
        {
            // As in Nuke's own schema, a placeholder default value marks the parameter as a secret.
            { IsSecret: true } =>
                new() { ["type"] = Array("string", "array", "null"), ["default"] = "Enter it with nuke :secrets" },
            { Name: BuildShape.Target or BuildShape.Skip } => NameListSchema([.. build.Targets.Order(StringComparer.Ordinal)]),
            { Name: nameof(QuorumSettings.SkipRules) } => NameListSchema(skippableRules),
            { Name: InfraOptions.Parameter } => InfraOptionsSchema(),
            { Name: nameof(QuorumSettings.NodeGroups) } => NodeGroupsSchema(),
            { Kind: ParameterKind.Names } => NameListSchema(format.Choices),
            { Kind: ParameterKind.Array } => new()
            {
                ["items"] = ValueSchema(parameter.Name, format),
                ["type"] = Array("array", "string", "number", "null"),
            },
            _ => ValueSchema(parameter.Name, format),
        };

        if (parameter.Description is { } description) schema["description"] = description;
        return schema;
    }

    private static JsonObject InfraOptionsSchema()
    {
        var keys = new JsonObject();
        foreach (var key in InfraOptions.Keys)
        {
            var value = ValueSchema(key, InfraOptions.FormatOf(key)!);
            var option = InfraConfigKeys.Find(key)?.Option;
            if (option is not null) value["description"] = Link().Replace(option.Description, "${text}");
            if (option?.Example is { } example)
                value["examples"] ??= option.IsJson ? new JsonArray(JsonNode.Parse(example)) : Array(example);
            keys[key] = value;
        }

        return new()
        {
            ["type"] = Array("object", "array", "string", "null"),
            ["additionalProperties"] = false,
            ["properties"] = keys,
        };
    }

    private static JsonObject NodeGroupsSchema()
    {
        var keys = new JsonObject();
        foreach (var key in NodeGroup.Keys)
        {
            keys[key.Name] = key.Name switch
            {
                nameof(NodeGroup.Roles) => NameListSchema([.. NodeRole.All, SlotSpec.CoordinatingOnly]),
                nameof(NodeGroup.Heap) => PatternSchema(Anchored(NodeGroup.HeapPattern), "string", "null"),
                nameof(NodeGroup.Attributes) => new() { ["type"] = Array("object", "null") },
                nameof(NodeGroup.LoadBalancer) => PatternSchema(AnyCase("true|false"), "boolean", "string", "null"),
                _ => ValueSchema(key.Name, ValueForm.Of(key)),
            };
        }

        var group = new JsonObject { ["type"] = "object", ["additionalProperties"] = false, ["properties"] = keys };
        return new()
        {
            ["type"] = Array("object", "string", "null"),
            ["additionalProperties"] = false,
            ["patternProperties"] = new JsonObject { [$"^{NodeGroup.NamePattern}$"] = group },
        };
    }

    // Bash completion reads the target names from the first list under "Skip", so "items" must come first.
    private static JsonObject NameListSchema(IReadOnlyList<string>? choices)
    {
        if (choices is null) return new() { ["type"] = Array("array", "string", "null") };

        return new()
        {
            ["items"] = new JsonObject { ["enum"] = Array(choices) },
            ["type"] = Array("array", "string", "null"),
            ["examples"] = Array(choices),
        };
    }

    private static JsonObject ValueSchema(string name, ValueForm format)
    {
        if (format.IsList) return NameListSchema(format.Choices);
        if (format.Type == typeof(IReadOnlyDictionary<string, string>)) return new() { ["type"] = Array("object", "string") };
        if (format.Choices is { } choices) return ChoiceSchema(choices, format.Type);
        if (format.Range is { } range) return RangeSchema(range.Min, range.Max);

        if (format.Type == typeof(int) || format.Type == typeof(long))
            return PatternSchema(Anchored("-?[0-9]+"), "integer", "string", "null");

        if (format.Type == typeof(bool))
            return PatternSchema(AnyCase("true|false|yes|no|on|off|1|0"), "boolean", "string", "integer", "null");

        if (name.EndsWith(nameof(InfraConfig.InstanceType), StringComparison.Ordinal))
            return new() { ["type"] = Array("string", "null"), ["examples"] = Array(InstanceTypes.Names) };

        return new() { ["type"] = Array("string", "number", "null") };
    }

    private static JsonObject RangeSchema(int min, int max) => new()
    {
        ["type"] = Array("integer", "string", "null"),
        ["minimum"] = min,
        ["maximum"] = max,
        ["pattern"] = Anchored("[0-9]+"),
    };

    /// <summary>
    /// Returns the JSON schema for a parameter with fixed choices. The schema lists the choices so that editors can suggest them. It also
    /// accepts other valid spellings, such as "3" for 3 and "AWS" for "aws".
    /// </summary>
    private static JsonObject ChoiceSchema(IReadOnlyList<string> choices, Type type)
    {
        var values = choices.Select(choice => type == typeof(int) ? JsonNode.Parse(choice) : (JsonNode)choice);
        var enumSchema = new JsonObject { ["enum"] = new JsonArray([.. values]) };

        var anySpelling = PatternSchema(AnyCase(string.Join('|', choices.Select(Regex.Escape))), "string", "null");

        // The completion of Nuke's global tool throws on a parameter without a type.
        var types = type == typeof(int) ? Array("integer", "string", "null") : Array("string", "null");
        return new() { ["type"] = types, ["anyOf"] = new JsonArray(enumSchema, anySpelling) };
    }

    private static JsonObject PatternSchema(string pattern, params IEnumerable<string> types) =>
        new() { ["type"] = Array(types), ["pattern"] = pattern };

    private static string Anchored(string pattern) => $@"^\s*({pattern})\s*$";

    // JSON Schema patterns have no case-insensitive flag.
    private static string AnyCase(string pattern) => Anchored(string.Concat(pattern.Select(BothCases)));

    private static string BothCases(char ch) =>
        char.IsLetter(ch) ? $"[{char.ToUpperInvariant(ch)}{char.ToLowerInvariant(ch)}]" : $"{ch}";

    private static JsonArray Array(params IEnumerable<string> words) => new([.. words.Select(word => (JsonNode)word)]);

    [GeneratedRegex("""\"(type|examples)": \[[^\]]*\]""")]
    private static partial Regex ListToCollapse();

    [GeneratedRegex(@"\[(?<text>[^\]]+)\]\([^)]+\)")]
    private static partial Regex Link();
}
