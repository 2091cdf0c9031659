using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Quorum.LocalCloud.Apply;

/// <summary>The resource graph that the infrastructure program exports.</summary>
/// <param name="DeletesVolumes">Whether a volume that is removed from the graph is deleted with its data. If false, the volume is kept,
/// like a protected volume.</param>
internal sealed record Graph(JsonObject Config, IReadOnlyList<GraphResource> Resources, bool DeletesVolumes = false)
{
    internal static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <exception cref="JsonException">The document is not a resource graph.</exception>
    public static async Task<Graph> ReadAsync(Stream json) =>
        await JsonSerializer.DeserializeAsync<Graph>(json, Json) ?? throw new JsonException("the graph is null");

    public IEnumerable<GraphResource> OfType(string type) => Resources.Where(r => r.Type == type);

    public GraphResource? ById(string type, JsonNode? id) => id is null ? null : OfType(type).FirstOrDefault(r => r.Id == $"{id}");

    /// <summary>
    /// Returns the graph of the stack that contains this resource. Resource IDs are unique only within a stack, because they are derived
    /// from the names in the Pulumi program.
    /// </summary>
    internal Graph StackContaining(GraphResource resource)
    {
        var stack = resource.Stack;
        return this with { Resources = [.. Resources.Where(each => each.Stack == stack)] };
    }

    internal GraphResource? TemplateOf(GraphResource group) =>
        StackContaining(group).ById(ResourceTypes.LaunchTemplate, group.TemplateId);

    internal IEnumerable<GraphResource> GroupsOf(GraphResource template) =>
        StackContaining(template).OfType(ResourceTypes.Group).Where(group => $"{group.TemplateId}" == template.Id);

    internal IEnumerable<GraphResource?> SubnetsOf(GraphResource group) =>
        (group.Inputs["vpcZoneIdentifiers"] as JsonArray ?? []).Select(id => StackContaining(group).ById(ResourceTypes.Subnet, id));

    /// <summary>Region from the configuration, e.g. <c>aws:region</c>.</summary>
    public string? Region => Config.FirstOrDefault(p => p.Key.EndsWith("region", StringComparison.Ordinal)).Value?.ToString();
}

/// <param name="Custom">False for a Pulumi component, which only groups other resources and does not exist in AWS.</param>
internal sealed record GraphResource(string Type, string Name, string Urn, JsonObject Inputs, bool Custom, string? Id = null)
{
    public const string SlotTag = "quorum:slot", ClusterTag = "quorum:cluster";

    internal const string OnDemandShareInput = "onDemandPercentageAboveBaseCapacity", TargetGroupsInput = "targetGroupArns";

    /// <summary>
    /// The resource's dependencies. The simulated account stores them and <see cref="Protect"/> only so that a lost stack can be rebuilt
    /// from the account.
    /// </summary>
    public IReadOnlyList<string> Dependencies { get; init; } = [];

    public bool Protect { get; init; }

    /// <summary>The resource's name in AWS.</summary>
    [JsonIgnore]
    public string AwsName => Text("name") ?? Name;

    /// <summary>The slot that the resource belongs to, or an empty string if there is none.</summary>
    [JsonIgnore]
    public string Slot => Tags().GetValueOrDefault(SlotTag, "");

    /// <summary>The first part of the URN, which identifies the stack.</summary>
    internal string Stack { get; } = Urn.Split("::") is [var stack, _, ..] ? stack : "";

    internal string NameTag => Tags().GetValueOrDefault("Name", Name);

    /// <summary>The name that identifies an Auto Scaling group within its stack: the slot name, or else the Name tag.</summary>
    internal string GroupName => Slot.Length > 0 ? Slot : NameTag;

    /// <summary>The launch template of an Auto Scaling group.</summary>
    internal JsonNode? TemplateId =>
        Inputs["launchTemplate"]?["id"] ?? MixedTemplate?["launchTemplateSpecification"]?["launchTemplateId"];

    /// <summary>The instance types that an Auto Scaling group tries in order, or null if it uses the launch template's type.</summary>
    internal string[]? InstanceTypes => (MixedTemplate?["overrides"] as JsonArray)?.Select(each => $"{each!["instanceType"]}").ToArray();

    /// <summary>
    /// The On-Demand percentage of a mixed instances policy. Pulumi's AWS provider sends 0 if the instances distribution omits the
    /// percentage.
    /// </summary>
    internal int? OnDemandShare => Inputs["mixedInstancesPolicy"] switch
    {
        null => null,
        var policy when policy["instancesDistribution"] is { } distribution => (int?)(double?)distribution[OnDemandShareInput] ?? 0,
        _ => 100,
    };

    /// <summary>The ARNs of the target groups that are attached to an Auto Scaling group.</summary>
    internal IEnumerable<string> TargetGroups => (Inputs[TargetGroupsInput] as JsonArray ?? []).Select(arn => $"{arn}");

    internal bool IsTargetGroup(string arn) =>
        Type == ResourceTypes.TargetGroup && arn.Contains($":targetgroup/{AwsName}/", StringComparison.Ordinal);

    private JsonNode? MixedTemplate => Inputs["mixedInstancesPolicy"]?["launchTemplate"];

    internal int? HealthCheckNumber(string name) => int.TryParse($"{Inputs["healthCheck"]?[name]}", out var number) ? number : null;

    public string? Text(string input) => Inputs[input]?.ToString();

    public int? Number(string input) => (int?)(double?)Inputs[input];

    /// <summary>Returns the resource's tags. The input can be a map or, for Auto Scaling groups, a list.</summary>
    public SortedDictionary<string, string> Tags()
    {
        var tags = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in Inputs["tags"] as JsonObject ?? []) tags[key] = $"{value}";
        foreach (var tag in Inputs["tags"] as JsonArray ?? []) tags[$"{tag!["key"]}"] = $"{tag["value"]}";
        return tags;
    }

    /// <param name="excludedInput">The name of an input to exclude from the hash.</param>
    public string InputHash(string? excludedInput = null)
    {
        var inputs = Inputs.Where(input => input.Key != excludedInput).OrderBy(input => input.Key, StringComparer.Ordinal);
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Type}\n{string.Join('\n', inputs)}")));
    }
}
