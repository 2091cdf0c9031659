using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;
using static Quorum.LocalCloud.Elasticsearch.MappingForm;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Reads one document against an index's mapping. It rejects what does not fit, and maps the fields that are new.</summary>
internal sealed class DocumentParser(IndexState index, string id, ElasticsearchVersion version)
{
    private const NumberStyles NumberStyle = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;

    private static readonly ElasticsearchVersion FirstWithOwnErrorType = new(8, 8, 0);

    private readonly JsonObject _mappings = Mappings.Parse(index.Outline.Mappings);
    private bool _hasNewFields;

    /// <returns>The mapping that the index needs for this document, or null if it has that mapping already.</returns>
    /// <exception cref="RestError">The mapping rejects the document.</exception>
    public string? Parse(string source)
    {
        ParseObject(_mappings, Mappings.Parse(source), prefix: "", inherited: "true");
        return _hasNewFields ? Normalize(_mappings).ToJsonString() : null;
    }

    private void ParseObject(JsonObject parent, JsonObject values, string prefix, string inherited)
    {
        if ($"{parent["enabled"]}" == "false") return;

        var dynamic = $"{parent["dynamic"] ?? inherited}";
        foreach (var (name, value) in values) ParseField(parent, name, value, prefix, dynamic);
    }

    private void ParseField(JsonObject parent, string name, JsonNode? value, string prefix, string dynamic)
    {
        var field = parent[Properties]?[name] as JsonObject;
        if (field is null && _mappings["runtime"]?[prefix + name] is not null) return;

        var keepsDots = $"{parent["subobjects"]}" == "false";
        if (field is null && keepsDots && value is JsonObject flattened)
        {
            foreach (var (inner, innerValue) in flattened) ParseField(parent, $"{name}.{inner}", innerValue, prefix, dynamic);
            return;
        }

        if (field is null && !keepsDots && name.Split('.', 2) is [var first, var rest])
        {
            ParseField(parent, first, new JsonObject { [rest] = value?.DeepClone() }, prefix, dynamic);
            return;
        }

        field ??= AddField(parent, name, value, prefix, dynamic);
        if (field is null) return;

        foreach (var item in Items(value))
        {
            if (!IsObject(field)) ParseLeaf(field, item, prefix + name);
            else if (item is JsonObject inner) ParseObject(field, inner, $"{prefix}{name}.", dynamic);
            else if ($"{field["enabled"]}" != "false")
                throw Rejected($"object mapping for [{prefix}{name}] tried to parse field [{name}] as object, but found a concrete value");
        }
    }

    private JsonObject? AddField(JsonObject parent, string name, JsonNode? value, string prefix, string dynamic)
    {
        var parentPath = prefix == "" ? "_doc" : prefix[..^1];
        if (dynamic == "strict")
            throw new RestError(
                400,
                "strict_dynamic_mapping_exception",
                $"mapping set to strict, dynamic introduction of [{name}] within [{parentPath}] is not allowed");
        if (dynamic != "true" || Items(value).FirstOrDefault() is not { } sample) return null;
        if (DynamicFields.MappingFor(_mappings, prefix + name, sample) is not { } field) return null;

        (parent[Properties] ??= new JsonObject())[name] = field;
        _hasNewFields = true;
        return field;
    }

    private void ParseLeaf(JsonObject field, JsonNode value, string path)
    {
        if (!Fits(field, value) && !IgnoresMalformed(field, value))
            throw Rejected(
                $"failed to parse field [{path}] of type [{TypeOf(field)}] in document with id '{id}'. "
                    + $"Preview of field's value: '{value}'");

        foreach (var (name, multiField) in Children(field, MultiFields)) ParseLeaf(multiField, value, $"{path}.{name}");
    }

    private bool IgnoresMalformed(JsonObject field, JsonNode value) =>
        value is JsonValue && Option(field, "ignore_malformed") == "true";

    private bool Fits(JsonObject field, JsonNode value) => TypeOf(field) switch
    {
        "byte" => IsInteger(field, value, sbyte.MinValue, sbyte.MaxValue),
        "short" => IsInteger(field, value, short.MinValue, short.MaxValue),
        "integer" => IsInteger(field, value, int.MinValue, int.MaxValue),
        "long" => IsInteger(field, value, long.MinValue, long.MaxValue),
        "float" => IsNumber(field, value, number => float.IsFinite((float)number)),
        "double" or "half_float" or "scaled_float" or "unsigned_long" => IsNumber(field, value, double.IsFinite),
        "boolean" => $"{value}" is "true" or "false" or "",
        "text" or "keyword" or "date" => value is JsonValue,
        _ => true,
    };

    private bool IsInteger(JsonObject field, JsonNode value, long least, long most) =>
        IsNumber(field, value, number => number >= least && number <= most && (Coerces(field) || double.IsInteger(number)));

    private bool IsNumber(JsonObject field, JsonNode value, Func<double, bool> isInRange)
    {
        var isText = value.GetValueKind() == JsonValueKind.String;
        if (isText && !Coerces(field)) return false;
        // An empty text counts as no value.
        if (isText && $"{value}" == "") return true;

        return double.TryParse($"{value}", NumberStyle, CultureInfo.InvariantCulture, out var number) && isInRange(number);
    }

    private bool Coerces(JsonObject field) => Option(field, "coerce") != "false";

    /// <summary>Returns a parameter of the field, or else the default that the index's settings give it.</summary>
    private string? Option(JsonObject field, string name) =>
        field[name]?.ToString() ?? index.Settings.GetValueOrDefault($"index.mapping.{name}");

    private static IEnumerable<JsonNode> Items(JsonNode? value) =>
        value is JsonArray list ? list.SelectMany(Items) : value is null ? [] : [value];

    private RestError Rejected(string reason) =>
        new(400, version < FirstWithOwnErrorType ? "mapper_parsing_exception" : "document_parsing_exception", reason);
}
