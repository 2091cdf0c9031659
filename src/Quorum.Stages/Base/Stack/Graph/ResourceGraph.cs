using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Graph;

/// <summary>The exported infrastructure: every resource with its inputs, and the stack's outputs.</summary>
internal sealed record ResourceGraph(
    string Project, string Stack, IReadOnlyDictionary<string, string> Config, IReadOnlyList<GraphResource> Resources, JsonElement Outputs)
{
    /// <summary>The image is also built for x86, although no slot needs that. Only the pipeline's settings tell.</summary>
    internal bool HasSpareX86Image { get; init; }

    internal bool HasOnlyArmSlots => OfType("aws:ec2/launchTemplate:LaunchTemplate")
        .Where(template => template.Tag("quorum:slot") is not null)
        .All(template => InstanceTypes.Find(template.Text("instanceType") ?? "") is { Arm: true });

    /// <summary>The resources without those that a replacement has superseded. Each URN occurs once.</summary>
    internal IEnumerable<GraphResource> Current => Resources.Where(resource => !resource.IsSuperseded);

    /// <exception cref="StageException">The text is not a graph.</exception>
    public static ResourceGraph Parse(string json)
    {
        try
        {
            return JsonSerializer.Deserialize<ResourceGraph>(json, JsonFormats.Strict)!;
        }
        catch (JsonException error)
        {
            throw new StageException(
                $"The JSON file that lists the stack's resources cannot be read: {error.Message}",
                "if you used --since, the file that you passed is invalid: omit that option\n"
                    + "otherwise rebuild the file: set aside any changes to the settings that you have not deployed yet "
                    + "(they could remove a slot unchecked), "
                    + $"then delete .nuke/temp/local/<profile>/applied-graph.json and run {Advice.ProvisionInfra}",
                error);
        }
    }

    public IEnumerable<GraphResource> OfType(string type) => Resources.Where(resource => resource.Type == type);

    /// <summary>The launch template of an Auto Scaling group or instance; null when it is not in this graph.</summary>
    public GraphResource? TemplateOf(GraphResource resource) =>
        resource.TemplateId is { } id
            ? OfType("aws:ec2/launchTemplate:LaunchTemplate").FirstOrDefault(template => template.Id == id)
            : null;

    internal GraphResource? Named(string name) => Resources.FirstOrDefault(resource => resource.Custom && resource.Name == name);

    public GraphResource? ByUrn(string urn) => Resources.FirstOrDefault(resource => resource.Urn == urn);
}

/// <param name="Type">Type token, e.g. <c>aws:ec2/vpc:Vpc</c>.</param>
/// <param name="Name">Logical name, unique in the stack.</param>
/// <param name="Parent">URN of the component it belongs to; null for the outermost.</param>
/// <param name="Custom">False for a component, which exists only in the plan.</param>
/// <param name="Inputs">Plain values by wire name; a reference appears as an id or ARN, a secret as <c>{"secret":true}</c>.</param>
/// <param name="Dependencies">URNs, sorted.</param>
/// <param name="Protect">The engine refuses to delete it.</param>
internal sealed record GraphResource(
    string Type,
    string Name,
    string Urn,
    string? Parent,
    bool Custom,
    JsonElement Inputs,
    string? Id,
    IReadOnlyList<string> Dependencies,
    bool Protect)
{
    /// <summary>The inputs that the engine leaves as the account has them.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? IgnoreChanges { get; init; }

    /// <summary>A repair has imported it into the state, and has not yet confirmed that it is this cluster's.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool IsAdopted { get; init; }

    /// <summary>A replacement has deleted it from the account, and has not yet saved its successor in the state.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool IsPendingReplacement { get; init; }

    /// <summary>A replacement has created its successor, which precedes it in the state. The next update deletes this resource.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool IsSuperseded { get; init; }

    /// <summary>The values that the embedded engine has read from the account. Null if they are the inputs, or were never read.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal JsonElement? Outputs { get; init; }

    /// <summary>The id of the launch template of an Auto Scaling group, with or without a mixed policy.</summary>
    internal string? TemplateId =>
        Text("launchTemplate", "id") ?? Text("mixedInstancesPolicy", "launchTemplate", "launchTemplateSpecification", "launchTemplateId");

    /// <summary>A text input, also a nested one: <c>Text("metadataOptions", "httpTokens")</c>; null when it is not set.</summary>
    public string? Text(params ReadOnlySpan<string> path) => JsonPaths.Text(Inputs, path);

    /// <summary>A list of texts; empty when it is not set.</summary>
    public IEnumerable<string> Texts(string name) =>
        Input(name) is { ValueKind: JsonValueKind.Array } list ? list.EnumerateArray().Select(item => item.GetString()!) : [];

    /// <summary>Returns one text of each object in a list, e.g. <c>TextsIn("vpcs", "vpcId")</c>.</summary>
    internal IEnumerable<string> TextsIn(string list, params string[] path) => Input(list) is { ValueKind: JsonValueKind.Array } items
        ? items.EnumerateArray().Select(item => (this with { Inputs = item }).Text(path)).OfType<string>()
        : [];

    public int? Number(params ReadOnlySpan<string> path) =>
        Input(path) is { ValueKind: JsonValueKind.Number } value ? value.GetInt32() : null;

    public bool? Flag(params ReadOnlySpan<string> path) =>
        Input(path) is { ValueKind: JsonValueKind.True or JsonValueKind.False } value ? value.GetBoolean() : null;

    public JsonElement? Input(params ReadOnlySpan<string> path) =>
        JsonPaths.ElementAt(Inputs, path) is { ValueKind: not JsonValueKind.Undefined } value ? value : null;

    /// <summary>A tag's value, from a map of tags or from an Auto Scaling group's list.</summary>
    public string? Tag(string key) => Input("tags") switch
    {
        { ValueKind: JsonValueKind.Object } map => map.TryGetProperty(key, out var value) ? value.GetString() : null,
        { ValueKind: JsonValueKind.Array } list => list.EnumerateArray()
            .Where(tag => tag.GetProperty("key").GetString() == key)
            .Select(tag => tag.GetProperty("value").GetString())
            .FirstOrDefault(),
        _ => null,
    };
}
