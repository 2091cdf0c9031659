using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Declarations.Simulation;
using static Quorum.Features.Declarations.Indices.IndexSection;

namespace Quorum.Features.Declarations.Indices;

/// <summary>An index's settings and mappings as a flat list of values, in which each value has only one spelling.</summary>
internal sealed class IndexShape(Dictionary<IndexKey, JsonNode> values)
{
    /// <summary>The settings that describe the state or the past of one index, and that a copy therefore does not inherit.</summary>
    private static readonly Known.Vocabulary NotInherited = new(
        [.. IndexDefinition.InternalSettings, "index.blocks.* index.hidden index.lifecycle.* index.resize.* index.shrink.*",
            "index.routing.allocation.exclude.quorum_* index.archived.*"]);

    public IEnumerable<IndexKey> Keys => values.Keys;

    public JsonNode? this[IndexKey key] => values.GetValueOrDefault(key);

    public static IndexShape Of(Definition file) => new(ValuesOf(file.Body["settings"], file.Body["mappings"]).ToDictionary());

    public static IndexShape Of(IndexDefinition live) =>
        new(ValuesOf(live.Settings, live.Mappings).Where(value => !NotInherited.Contains(value.Key.Parameter)).ToDictionary());

    /// <summary>Returns the names of the fields that could contain this one, the nearest first and the root last.</summary>
    public static IEnumerable<string> ParentsOf(string field) =>
        field.Index().Where(letter => letter.Item == '.').Select(dot => field[..dot.Index]).Reverse().Append("");

    public bool HasField(string field) => field == "" || TypeOf(field) is not null;

    public bool IsObject(string field) => field == "" || TypeOf(field) is "object" or "nested" or "passthrough";

    /// <summary>Returns this shape with the file's values for these keys. Everything that the file does not declare stays.</summary>
    public IndexShape With(IndexShape file, IReadOnlyList<IndexKey> keys)
    {
        var retyped = keys.Where(key => key.IsType && HasField(key.Field)).Select(key => key.Field).ToHashSet();
        var kept = values.Where(value => file[value.Key] is not null || FitsNewTypes(value.Key.Field)).ToDictionary();
        foreach (var key in keys)
        {
            if (file[key] is { } value) kept[key] = value;
            else kept.Remove(key);
        }

        return new(kept);

        // A field's parameters belong to its type. An object has no multi-fields, and no other type has properties.
        bool FitsNewTypes(string field) => !retyped.Contains(field)
            && ParentsOf(field).Where(retyped.Contains).All(parent => IsObject(parent) == file.IsObject(parent));
    }

    /// <summary>Returns the body of a request that creates the index.</summary>
    /// <param name="overrides">Settings that replace those of this shape.</param>
    public JsonObject ToRequest(JsonObject overrides)
    {
        var settings = ObjectOf(values.Where(value => value.Key.Section == Setting));
        foreach (var (name, value) in overrides) settings[name] = value?.DeepClone();
        return new() { ["settings"] = settings, ["mappings"] = ToMappings() };
    }

    /// <summary>Returns the body of a request that gives these settings this shape's values, or their defaults.</summary>
    public JsonObject SettingsNamed(IEnumerable<string> names) =>
        new(names.Select(name => KeyValuePair.Create(name, this[new(Setting, name)]?.DeepClone())));

    public JsonObject ToMappings()
    {
        var fields = values.Where(value => value.Key.Section is Field or MultiField).ToLookup(value => value.Key.Field);
        var nodes = new Dictionary<string, JsonObject> { [""] = ObjectOf(fields[""]) };
        foreach (var field in fields.Where(field => field.Key != "").OrderBy(field => field.Key.Length))
        {
            var isMultiField = field.First().Key.Section == MultiField;
            var parent = ParentsOf(field.Key).First(name => nodes.ContainsKey(name) && (isMultiField || IsObject(name)));
            var siblings = nodes[parent][isMultiField ? "fields" : "properties"] ??= new JsonObject();
            nodes[field.Key] = ObjectOf(field);
            siblings[parent == "" ? field.Key : field.Key[(parent.Length + 1)..]] = nodes[field.Key];
        }

        var runtime = ObjectOf(values.Where(value => value.Key.Section == RuntimeField));
        if (runtime.Count > 0) nodes[""]["runtime"] = runtime;
        return nodes[""];
    }

    private static JsonObject ObjectOf(IEnumerable<KeyValuePair<IndexKey, JsonNode>> members) =>
        new(members.Select(member => KeyValuePair.Create(member.Key.Parameter, (JsonNode?)member.Value.DeepClone())));

    /// <summary>A file may spell one field twice, as <c>a.b</c> and inside <c>a</c>. The first spelling wins.</summary>
    private static IEnumerable<(IndexKey Key, JsonNode Value)> ValuesOf(JsonNode? settings, JsonNode? mappings) =>
        MembersOf(TemplateComposition.Flatten(settings), Setting, "")
            .Concat(MembersOf(mappings?["runtime"], RuntimeField, ""))
            .Concat(ValuesOfField(mappings as JsonObject ?? [], Field, ""))
            .DistinctBy(value => value.Key);

    private static IEnumerable<(IndexKey Key, JsonNode Value)> ValuesOfField(JsonObject field, IndexSection section, string name)
    {
        var own = MembersOf(field, section, name).Where(value => value.Key.Parameter is not ("properties" or "fields" or "runtime"));
        if (name != "") own = own.Append((new(section, IndexKey.Type, name), "object"));
        return own.Concat(ValuesOfChildren("properties", Field)).Concat(ValuesOfChildren("fields", MultiField));

        IEnumerable<(IndexKey, JsonNode)> ValuesOfChildren(string container, IndexSection kind) =>
            from child in field[container] as JsonObject ?? []
            from value in ValuesOfField(child.Value as JsonObject ?? [], kind, name == "" ? child.Key : $"{name}.{child.Key}")
            select value;
    }

    private static IEnumerable<(IndexKey Key, JsonNode Value)> MembersOf(JsonNode? node, IndexSection section, string field) =>
        from member in node as JsonObject ?? []
        where member.Value is not null
        select (new IndexKey(section, member.Key, field), member.Value);

    private string? TypeOf(string field) =>
        (this[new(Field, IndexKey.Type, field)] ?? this[new(MultiField, IndexKey.Type, field)])?.ToString();
}
