using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Quorum.LocalCloud.Apply;

/// <summary>The resource graph that the infrastructure program exports.</summary>
/// <param name="DeletesVolumes">Whether volumes that leave the graph go with their data. Else they stay, as protected ones do.</param>
public sealed record Graph(JsonObject Config, IReadOnlyList<GraphResource> Resources, bool DeletesVolumes = false)
{
    internal static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <exception cref="JsonException">The document is no graph.</exception>
    public static async Task<Graph> ReadAsync(Stream json) =>
        await JsonSerializer.DeserializeAsync<Graph>(json, Json) ?? throw new JsonException("the graph is null");

    public IEnumerable<GraphResource> OfType(string type) => Resources.Where(r => r.Type == type);

    public GraphResource? ById(string type, JsonNode? id) => id is null ? null : OfType(type).FirstOrDefault(r => r.Id == $"{id}");

    /// <summary>The stack that has this resource. An id is unique only there, because it follows from the name in the program.</summary>
    internal Graph Around(GraphResource resource)
    {
        var stack = resource.Stack;
        return this with { Resources = [.. Resources.Where(each => each.Stack == stack)] };
    }

    internal GraphResource? TemplateOf(GraphResource group) =>
        Around(group).ById(ResourceTypes.Template, group.TemplateId);

    internal IEnumerable<GraphResource> GroupsOf(GraphResource template) =>
        Around(template).OfType(ResourceTypes.Group).Where(group => $"{group.TemplateId}" == template.Id);

    internal IEnumerable<GraphResource?> SubnetsOf(GraphResource group) =>
        (group.Inputs["vpcZoneIdentifiers"] as JsonArray ?? []).Select(id => Around(group).ById(ResourceTypes.Subnet, id));

    /// <summary>Region from the configuration, e.g. <c>aws:region</c>.</summary>
    public string? Region => Config.FirstOrDefault(p => p.Key.EndsWith("region", StringComparison.Ordinal)).Value?.ToString();
}

/// <param name="Custom">False for a component, which groups and is nothing itself.</param>
public sealed record GraphResource(string Type, string Name, string Urn, JsonObject Inputs, bool Custom, string? Id = null)
{
    public const string SlotTag = "quorum:slot", ClusterTag = "quorum:cluster";

    internal const string ShareInput = "onDemandPercentageAboveBaseCapacity", TargetGroupsInput = "targetGroupArns";

    /// <summary>The account keeps this and <see cref="Protect"/> only so that a lost stack can be read back from it.</summary>
    public IReadOnlyList<string> Dependencies { get; init; } = [];

    public bool Protect { get; init; }

    /// <summary>What AWS calls it.</summary>
    [JsonIgnore]
    public string AwsName => Text("name") ?? Name;

    /// <summary>The slot that it belongs to; empty when it is no slot's.</summary>
    [JsonIgnore]
    public string Slot => Tags().GetValueOrDefault(SlotTag, "");

    /// <summary>The start of its URN, which names the stack.</summary>
    internal string Stack { get; } = Urn.Split("::") is [var stack, _, ..] ? stack : "";

    internal string NameTag => Tags().GetValueOrDefault("Name", Name);

    /// <summary>What its site calls an Auto Scaling group.</summary>
    internal string GroupName => Slot.Length > 0 ? Slot : NameTag;

    /// <summary>The launch template of an Auto Scaling group.</summary>
    internal JsonNode? TemplateId =>
        Inputs["launchTemplate"]?["id"] ?? MixedTemplate?["launchTemplateSpecification"]?["launchTemplateId"];

    /// <summary>The instance types that an Auto Scaling group tries in turn; null when it takes its template's.</summary>
    internal string[]? Types => (MixedTemplate?["overrides"] as JsonArray)?.Select(each => $"{each!["instanceType"]}").ToArray();

    /// <summary>The On-Demand percentage of a mixed policy. The provider sends 0 when a distribution leaves it out.</summary>
    internal int? OnDemandShare => Inputs["mixedInstancesPolicy"] switch
    {
        null => null,
        var policy when policy["instancesDistribution"] is { } distribution => (int?)(double?)distribution[ShareInput] ?? 0,
        _ => 100,
    };

    /// <summary>The ARNs of the target groups that are attached to an Auto Scaling group.</summary>
    internal IEnumerable<string> TargetGroups => (Inputs[TargetGroupsInput] as JsonArray ?? []).Select(arn => $"{arn}");

    internal bool IsTargetGroup(string arn) =>
        Type == ResourceTypes.Targets && arn.Contains($":targetgroup/{AwsName}/", StringComparison.Ordinal);

    private JsonNode? MixedTemplate => Inputs["mixedInstancesPolicy"]?["launchTemplate"];

    internal int? HealthCheck(string name) => int.TryParse($"{Inputs["healthCheck"]?[name]}", out var number) ? number : null;

    public string? Text(string input) => Inputs[input]?.ToString();

    public int? Number(string input) => (int?)(double?)Inputs[input];

    /// <summary>Tags as a map or as the list that auto scaling groups have.</summary>
    public SortedDictionary<string, string> Tags()
    {
        var tags = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in Inputs["tags"] as JsonObject ?? []) tags[key] = $"{value}";
        foreach (var tag in Inputs["tags"] as JsonArray ?? []) tags[$"{tag!["key"]}"] = $"{tag["value"]}";
        return tags;
    }

    /// <param name="without">An input that is left out.</param>
    public string InputHash(string? without = null)
    {
        var inputs = Inputs.Where(input => input.Key != without).OrderBy(input => input.Key, StringComparer.Ordinal);
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Type}\n{string.Join('\n', inputs)}")));
    }
}
