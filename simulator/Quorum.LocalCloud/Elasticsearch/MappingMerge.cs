using System.Text.Json.Nodes;
using static Quorum.LocalCloud.Elasticsearch.MappingForm;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Merges the mappings that make up a new index, and applies an update to the mapping of an existing one.</summary>
internal static class MappingMerge
{
    private const string Runtime = "runtime", DynamicTemplates = "dynamic_templates";

    /// <summary>The parameters that decide how a value is stored, so that existing documents would contradict a change.</summary>
    private static readonly string[] FixedParameters =
    [
        "analyzer", "index", "doc_values", "format", "store", "null_value", "normalizer", "term_vector", "similarity", "locale",
        "index_prefixes", "index_phrases", "position_increment_gap", "scaling_factor", "element_type",
    ];

    /// <summary>Returns the mapping of a new index. A later part overrides an earlier one, even with another type for a field.</summary>
    public static JsonObject Compose(IEnumerable<JsonObject> parts)
    {
        var mappings = new JsonObject();
        foreach (var part in parts.Select(ExpandDots))
        {
            OverrideFields(mappings, part);
            MergeRuntimeFields(mappings, part);
            foreach (var (key, value) in part.Where(each => each.Key is not (Properties or Runtime)))
            {
                if (key == DynamicTemplates && value is JsonArray templates) OverrideDynamicTemplates(mappings, templates);
                else Overlay(mappings, key, value);
            }
        }

        return Normalize(mappings);
    }

    /// <summary>Returns the mapping of an existing index after an update.</summary>
    /// <exception cref="RestError">The update changes something that is fixed.</exception>
    public static JsonObject Update(JsonObject current, JsonObject update)
    {
        var mappings = Normalize(current);
        foreach (var name in (string[])["_source", "_routing"])
            if (update[name] is not null && !JsonNode.DeepEquals(Normalize(update)[name], mappings[name]))
                throw RestError.Argument($"Mapper for [{name}] conflicts with existing mapper");

        var change = ExpandDots(update);
        MergeRuntimeFields(mappings, change);
        change.Remove(Runtime);
        UpdateObject(mappings, change, path: "");
        return Normalize(mappings);
    }

    /// <summary>Adds the fields of one object to another. Objects are merged, and any other field is replaced.</summary>
    public static void OverrideFields(JsonObject parent, JsonObject overrides)
    {
        foreach (var (name, field) in Children(overrides, Properties))
        {
            var fields = parent[Properties] ??= new JsonObject();
            if (fields[name] is not JsonObject existing || !IsObject(existing) || !IsObject(field))
            {
                fields[name] = field.DeepClone();
                continue;
            }

            CopyParameters(field, existing);
            OverrideFields(existing, field);
        }
    }

    private static void UpdateObject(JsonObject parent, JsonObject change, string path)
    {
        if (change["enabled"] is { } enabled && $"{enabled}" != $"{parent["enabled"] ?? true}")
            throw new RestError(500, "mapper_exception", $"the [enabled] parameter can't be updated for the object mapping [{path}]");

        CopyParameters(change, parent);
        UpdateChildren(parent, change, Properties, path);
    }

    private static void UpdateChildren(JsonObject parent, JsonObject change, string list, string parentPath)
    {
        foreach (var (name, field) in Children(change, list))
        {
            var path = parentPath == "" ? name : $"{parentPath}.{name}";
            var fields = parent[list] ??= new JsonObject();
            if (fields[name] is not JsonObject existing) fields[name] = field.DeepClone();
            else if (TypeOf(existing) != TypeOf(field)) throw TypeConflict(existing, field, path);
            else if (IsObject(existing)) UpdateObject(existing, field, path);
            else UpdateLeaf(existing, NormalizeLeaf(field), path);
        }
    }

    /// <summary>Replaces all parameters, so one that the update omits returns to its default. Only the multi-fields are merged.</summary>
    private static void UpdateLeaf(JsonObject field, JsonObject change, string path)
    {
        var conflicts = string.Concat(
            from parameter in FixedParameters
            let before = ValueOf(field, parameter)
            let after = ValueOf(change, parameter)
            where before != after
            select $"\n\tCannot update parameter [{parameter}] from [{before}] to [{after}]");
        if (conflicts != "") throw RestError.Argument($"Mapper for [{path}] conflicts with existing mapper:{conflicts}");

        foreach (var (parameter, _) in field.Where(each => each.Key != MultiFields).ToList()) field.Remove(parameter);
        foreach (var (parameter, value) in change.Where(each => each.Key != MultiFields)) field[parameter] = value?.DeepClone();
        UpdateChildren(field, change, MultiFields, path);
    }

    private static string ValueOf(JsonObject field, string parameter) => field[parameter]?.ToString() ?? parameter switch
    {
        "index" or "doc_values" => "true",
        "store" => "false",
        _ => "default",
    };

    private static RestError TypeConflict(JsonObject existing, JsonObject change, string path) => RestError.Argument(
        (IsObject(existing), IsObject(change)) switch
        {
            (true, true) => $"can't merge a non-nested mapping [{path}] with a nested mapping",
            (false, false) => $"mapper [{path}] cannot be changed from type [{TypeOf(existing)}] to [{TypeOf(change)}]",
            _ => $"can't merge a non object mapping [{path}] with an object mapping",
        });

    private static void CopyParameters(JsonObject source, JsonObject target)
    {
        foreach (var (key, value) in source.Where(each => each.Key != Properties && each.Value is not null))
            target[key] = value!.DeepClone();
    }

    private static void MergeRuntimeFields(JsonObject mappings, JsonObject change)
    {
        foreach (var (name, field) in change[Runtime] as JsonObject ?? [])
        {
            var fields = (mappings[Runtime] ??= new JsonObject()).AsObject();
            if (field is null) fields.Remove(name);
            else fields[name] = field.DeepClone();
        }
    }

    /// <summary>The first template that matches a field applies, so one that is overridden keeps its position.</summary>
    private static void OverrideDynamicTemplates(JsonObject mappings, JsonArray overrides)
    {
        var byName = new OrderedDictionary<string, JsonNode>();
        foreach (var template in (mappings[DynamicTemplates] as JsonArray ?? []).Concat(overrides).OfType<JsonObject>())
            byName[template.FirstOrDefault().Key ?? ""] = template.DeepClone();
        mappings[DynamicTemplates] = new JsonArray([.. byName.Values]);
    }

    private static void Overlay(JsonObject parent, string key, JsonNode? value)
    {
        if (parent[key] is JsonObject existing && value is JsonObject overrides)
        {
            foreach (var (innerKey, innerValue) in overrides) Overlay(existing, innerKey, innerValue);
        }
        else if (value is null) parent.Remove(key);
        else parent[key] = value.DeepClone();
    }
}
