using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>Validates JSON against the specification's types. Each finding contains the field's path, with * for dictionary keys.</summary>
/// <param name="isUnfiltered">False if <c>filter_path</c> may have removed required fields.</param>
/// <param name="acceptsStrings">Whether numbers and booleans may be strings. Elasticsearch accepts them in requests,
/// but does not respond with them.</param>
internal sealed class ApiTypes(IReadOnlyDictionary<string, JsonNode> types, bool isUnfiltered, bool acceptsStrings)
{
    private static readonly Dictionary<string, BoundType> NoGenerics = [];

    /// <summary>A type, together with the arguments of the generic parameters that it may refer to.</summary>
    private sealed record BoundType(JsonNode Type, Dictionary<string, BoundType> Generics);

    public static string Key(JsonNode? name) => $"{name?["namespace"]}.{name?["name"]}";

    public static IEnumerable<JsonNode> Items(JsonNode? list) => list?.AsArray().OfType<JsonNode>() ?? [];

    public static bool IsNamed(JsonNode member, string name) =>
        $"{member["name"]}" == name || Items(member["aliases"]).Any(alias => $"{alias}" == name);

    public IEnumerable<string> CheckValue(JsonNode type, JsonNode? value, string path) => Check(new(type, NoGenerics), value, path);

    public IEnumerable<string> CheckNamed(string name, JsonNode? value, string path) =>
        CheckDefinition(types[name], NoGenerics, value, path);

    /// <param name="owner">The request or response, which may inherit fields.</param>
    public IEnumerable<string> CheckBody(JsonNode owner, JsonNode body, JsonNode? value, string path) => $"{body["kind"]}" switch
    {
        "no_body" => [$"{path} is unknown"],
        "value" => CheckValue(body["value"]!, value, path),
        _ => CheckFields(owner, NoGenerics, value, path),
    };

    private IEnumerable<string> Check(BoundType bound, JsonNode? value, string path)
    {
        var type = bound.Type;
        return ($"{type["kind"]}", value) switch
        {
            ("user_defined_value", _) => [],
            ("literal_value", _) => $"{type["value"]}" == $"{value}" ? [] : [$"{path} is not {type["value"]}"],
            ("array_of", JsonArray items) => items.SelectMany(item => CheckInner(type["value"]!, item, $"{path}[]")),
            ("dictionary_of", JsonObject pairs) => pairs.SelectMany(pair => CheckInner(type["value"]!, pair.Value, $"{path}.*")),
            ("array_of", _) => [$"{path} is no list"],
            ("dictionary_of", _) => [$"{path} is no object"],
            // Report the union member that matches best: its JSON kind must fit, and it must have the fewest findings.
            ("union_of", _) => Items(type["items"]).Select(choice => CheckInner(choice, value, path).ToList())
                .MinBy(differences =>
                    (differences.Exists(difference => difference.StartsWith($"{path} ", StringComparison.Ordinal)), differences.Count))!,
            _ => CheckInstance(bound, value, path),
        };

        IEnumerable<string> CheckInner(JsonNode inner, JsonNode? part, string innerPath) =>
            Check(bound with { Type = inner }, part, innerPath);
    }

    private IEnumerable<string> CheckInstance(BoundType bound, JsonNode? value, string path)
    {
        var name = bound.Type["type"]!;
        if (bound.Generics.TryGetValue(Key(name), out var typeArgument)) return Check(typeArgument, value, path);
        if ($"{name["namespace"]}" == "_builtins") return IsOfKind($"{name["name"]}", value) ? [] : [$"{path} is no {name["name"]}"];
        // A type without a definition is a generic parameter for the user's document, so any value is valid.
        return types.TryGetValue(Key(name), out var definition) ? CheckDefinition(definition, Bind(definition, bound), value, path) : [];
    }

    private static Dictionary<string, BoundType> Bind(JsonNode definition, BoundType reference) => Items(definition["generics"])
        .Zip(Items(reference.Type["generics"])).ToDictionary(pair => Key(pair.First), pair => reference with { Type = pair.Second });

    private bool IsOfKind(string kind, JsonNode? value) => (kind, value?.GetValueKind() ?? JsonValueKind.Null) switch
    {
        ("string", JsonValueKind.String) or ("number", JsonValueKind.Number) or ("null", JsonValueKind.Null) => true,
        ("boolean", JsonValueKind.True or JsonValueKind.False) => true,
        ("number", JsonValueKind.String) => acceptsStrings && double.TryParse($"{value}", out _),
        ("boolean", JsonValueKind.String) => acceptsStrings && $"{value}" is "true" or "false",
        _ => false,
    };

    private IEnumerable<string> CheckDefinition(JsonNode definition, Dictionary<string, BoundType> generics, JsonNode? value, string path)
    {
        if ($"{definition["kind"]}" == "type_alias") return Check(new(definition["type"]!, generics), value, path);
        if ($"{definition["kind"]}" == "enum")
        {
            var isMember = Items(definition["members"]).Any(member => IsNamed(member, $"{value}"));
            return value is JsonValue && (isMember || (bool?)definition["isOpen"] == true) ? [] : [$"{path} is not in its enumeration"];
        }
        return value is not JsonObject && (string?)definition["shortcutProperty"] is { } shortcut
            ? CheckFields(definition, generics, new JsonObject { [shortcut] = value?.DeepClone() }, path)
            : CheckFields(definition, generics, value, path);
    }

    private IEnumerable<string> CheckFields(JsonNode definition, Dictionary<string, BoundType> generics, JsonNode? value, string path)
    {
        if (value is not JsonObject given) return [$"{path} is no object"];
        var typeHierarchy = BaseTypes(definition, generics).ToList();
        var fields = typeHierarchy.SelectMany(each => Items(each.Type["properties"] ?? each.Type["body"]?["properties"])
            .Select(field => each with { Type = field })).DistinctBy(field => $"{field.Type["name"]}").ToList();
        var additionalFieldType = typeHierarchy.SelectMany(each => Items(each.Type["behaviors"])
            .Where(behavior => $"{behavior["type"]!["name"]}".StartsWith("AdditionalPropert", StringComparison.Ordinal))
            .Select(behavior => each with { Type = behavior["generics"]![1]! })).FirstOrDefault();
        var missing = from field in fields
                      where isUnfiltered && (bool?)field.Type["required"] == true && !given.Any(pair => IsNamed(field.Type, pair.Key))
                      select $"{path}.{field.Type["name"]} is missing";
        return missing.Concat(given.SelectMany(pair => fields.Find(field => IsNamed(field.Type, pair.Key)) switch
        {
            { } field => Check(field with { Type = field.Type["type"]! }, pair.Value, $"{path}.{pair.Key}"),
            _ => additionalFieldType is null ? [$"{path}.{pair.Key} is unknown"] : Check(additionalFieldType, pair.Value, $"{path}.*"),
        }));
    }

    private IEnumerable<BoundType> BaseTypes(JsonNode definition, Dictionary<string, BoundType> generics) =>
        definition["inherits"] is { } reference && types.TryGetValue(Key(reference["type"]), out var parent)
            ? BaseTypes(parent, Bind(parent, new(reference, generics))).Prepend(new(definition, generics))
            : [new(definition, generics)];
}
