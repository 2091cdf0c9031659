using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Infra;

namespace Quorum.Settings;

/// <summary>The JSON schema of the parameters files. It keeps the layout of Nuke 8, in which shell completion looks for names.</summary>
public static partial class ParameterSchema
{
    public const string FileName = ".nuke/build.schema.json";

    /// <summary>Writes the file when it is missing or differs.</summary>
    public static void Update(string root, string schema)
    {
        var file = Path.Combine(root, FileName);
        try
        {
            if (!File.Exists(file) || File.ReadAllText(file).ReplaceLineEndings("\n") != schema) File.WriteAllText(file, schema);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // No run depends on the file, and the next one tries again.
        }
    }

    /// <param name="rules">What <c>SkipRules</c> may name.</param>
    internal static string Of(BuildShape build, IReadOnlyList<string> rules)
    {
        var (listed, unlisted) = (new JsonObject(), new JsonObject { [@"^\$schema$"] = true });
        foreach (var parameter in build.Parameters.OrderBy(parameter => parameter.Name, StringComparer.Ordinal))
        {
            if (parameter.IsListed) listed[parameter.Name] = Describe(parameter, build, rules);
            else unlisted[$"^{Regex.Escape(parameter.Name)}$"] = true;
        }

        var file = new JsonObject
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
            ["definitions"] = new JsonObject { ["build"] = file },
        };
        var format = new JsonSerializerOptions(JsonSerializerOptions.Default)
        {
            WriteIndented = true,
            NewLine = "\n",
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        };
        return OneLineList().Replace(
            schema.ToJsonString(format), list => string.Join(' ', list.Value.Split('\n', StringSplitOptions.TrimEntries))) + "\n";
    }

    private static JsonObject Describe(BuildParameter parameter, BuildShape build, IReadOnlyList<string> rules)
    {
        var form = Setting.All.FirstOrDefault(setting => setting.Parameter == parameter.Name)?.Form ?? parameter.Form;
        var schema = parameter switch
        {
            // Nuke's own schema marks a secret with a default.
            { IsSecret: true } => new() { ["type"] = Array("string", "array", "null"), ["default"] = "Enter it with nuke :secrets" },
            { Name: BuildShape.Target or BuildShape.Skip } => Names([.. build.Targets.Order(StringComparer.Ordinal)]),
            { Name: nameof(QuorumSettings.SkipRules) } => Names(rules),
            { Name: InfraOptions.Parameter } => Options(),
            { Name: nameof(QuorumSettings.NodeGroups) } => Groups(),
            { Kind: ParameterKind.Names } => Names(form.Choices),
            { Kind: ParameterKind.Array } =>
                new() { ["items"] = Value(parameter.Name, form), ["type"] = Array("array", "string", "number", "null") },
            _ => Value(parameter.Name, form),
        };
        if (parameter.Description is { } description) schema["description"] = description;
        return schema;
    }

    private static JsonObject Options()
    {
        var keys = new JsonObject();
        foreach (var key in InfraOptions.Keys) keys[key] = Value(key, InfraOptions.FormOf(key)!);
        return new() { ["type"] = Array("object", "array", "string", "null"), ["additionalProperties"] = false, ["properties"] = keys };
    }

    private static JsonObject Groups()
    {
        var keys = new JsonObject();
        foreach (var key in NodeGroup.Keys)
            keys[key.Name] = key.Name switch
            {
                nameof(NodeGroup.Roles) => Names([.. NodeRole.All, SlotSpec.CoordinatingOnly]),
                nameof(NodeGroup.Heap) => new() { ["type"] = Array("string", "null"), ["pattern"] = Whole(NodeGroup.HeapPattern) },
                nameof(NodeGroup.Attributes) => new() { ["type"] = Array("object", "null") },
                nameof(NodeGroup.LoadBalancer) =>
                    new() { ["type"] = Array("boolean", "string", "null"), ["pattern"] = AnyCase("true|false") },
                _ => Value(key.Name, ValueForm.Of(key)),
            };
        var group = new JsonObject { ["type"] = "object", ["additionalProperties"] = false, ["properties"] = keys };
        return new()
        {
            ["type"] = Array("object", "string", "null"),
            ["additionalProperties"] = false,
            ["patternProperties"] = new JsonObject { [$"^{NodeGroup.NamePattern}$"] = group },
        };
    }

    // Completion in bash takes the first list below "Skip" for the targets.
    private static JsonObject Names(IReadOnlyList<string>? choices) => choices is null
        ? new() { ["type"] = Array("array", "string", "null") }
        : new()
        {
            ["items"] = new JsonObject { ["enum"] = Array(choices) },
            ["type"] = Array("array", "string", "null"),
            ["examples"] = Array(choices),
        };

    private static JsonObject Value(string name, ValueForm form) => form switch
    {
        { IsList: true } => Names(form.Choices),
        { Choices: { } choices } => Choice(choices, form.Type),
        { Range: var (min, max) } =>
            new() { ["type"] = Array("integer", "string", "null"), ["minimum"] = min, ["maximum"] = max, ["pattern"] = Whole("[0-9]+") },
        _ when form.Type == typeof(int) || form.Type == typeof(long) =>
            new() { ["type"] = Array("integer", "string", "null"), ["pattern"] = Whole("-?[0-9]+") },
        _ when form.Type == typeof(bool) =>
            new() { ["type"] = Array("boolean", "string", "integer", "null"), ["pattern"] = AnyCase("true|false|yes|no|on|off|1|0") },
        _ when name.EndsWith(nameof(InfraConfig.InstanceType), StringComparison.Ordinal) =>
            new() { ["type"] = Array("string", "null"), ["examples"] = Array(InstanceTypes.Names) },
        _ => new() { ["type"] = Array("string", "number", "null") },
    };

    /// <summary>An editor offers the list. The pattern lets pass what else is read: a number as text, an enum in any case.</summary>
    private static JsonObject Choice(IReadOnlyList<string> choices, Type type)
    {
        var offered = new JsonArray([.. choices.Select(choice => type == typeof(int) ? JsonNode.Parse(choice) : (JsonNode)choice)]);
        var any = string.Join('|', choices.Select(Regex.Escape));
        var text = new JsonObject { ["type"] = Array("string", "null"), ["pattern"] = type == typeof(string) ? Whole(any) : AnyCase(any) };
        return new() { ["anyOf"] = new JsonArray(new JsonObject { ["enum"] = offered }, text) };
    }

    private static string Whole(string pattern) => $@"^\s*({pattern})\s*$";

    // Patterns in a schema have no flags.
    private static string AnyCase(string words) => Whole(
        string.Concat(words.Select(ch => char.IsLetter(ch) ? $"[{char.ToUpperInvariant(ch)}{char.ToLowerInvariant(ch)}]" : $"{ch}")));

    private static JsonArray Array(params IEnumerable<string> words) => new([.. words.Select(word => (JsonNode)word)]);

    [GeneratedRegex("""\"(type|examples)": \[[^\]]*\]""")]
    private static partial Regex OneLineList();
}
