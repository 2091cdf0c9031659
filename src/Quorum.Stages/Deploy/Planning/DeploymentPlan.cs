using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Deploy.Planning;
using Quorum.Foundation;

namespace Quorum.Pipeline;

/// <param name="Roll">The roll's order with reasons; says why when it cannot be told yet.</param>
/// <param name="Mermaid">Picture of the topology; also in <c>artifacts/topology.mmd</c>.</param>
/// <param name="Kept">What a later plan is compared with.</param>
public sealed record DeploymentPlan(
    string Image, string Infra, string Roll, string Mermaid, bool Changes, KeptPlan Kept)
{
    /// <summary>Why Deploy would not carry it out; null when nothing stands in the way.</summary>
    public StageException? Refusal { get; init; }

    /// <summary>What the folder <c>cluster/</c> would change; empty without one.</summary>
    public string Declared { get; init; } = "";

    /// <summary>What would happen to Kibana; null when nothing would.</summary>
    internal string? Kibana { get; init; }

    /// <summary>All that Deploy would do, in brief. It is empty only if Deploy would change nothing.</summary>
    internal IReadOnlyList<PlanEffect> Effects { get; init; } = [];

    /// <summary>What an administrator must do before a workflow can deploy this; null when nothing.</summary>
    internal string? Administrator { get; init; }

    internal IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>A sentence on what the checkout was compared with.</summary>
    internal string? Basis { get; init; }

    /// <summary>The settings, files and definitions that change, in the words of the history.</summary>
    internal IReadOnlyList<string> Differences { get; init; } = [];
}

/// <summary>What <c>artifacts/plan.json</c> keeps of a plan.</summary>
/// <param name="Tag">The image's tag, which is a hash of its content.</param>
/// <param name="Graph">The resources.</param>
/// <param name="Declared">A hash of each definition in <c>cluster/</c>.</param>
public sealed record KeptPlan(
    string Tag,
    JsonElement Graph,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Dictionary<string, string>? Declared = null)
{
    /// <summary>The values in <c>cluster/</c>, without those that look like secrets.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, string>? Values { get; init; }

    /// <summary>The tag of Kibana's image. It is null without Kibana.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? KibanaTag { get; set; }

    /// <summary>The version of Quorum that made the plan. Older releases wrote neither this nor what follows.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Release { get; set; }

    /// <summary>The commit that was planned. It is null outside a repository.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Commit { get; set; }

    /// <summary>The version of Elasticsearch.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Version { get; set; }

    /// <summary>The parameter <c>ClusterSecurity</c>.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Security { get; set; }

    /// <summary>The base image, if an account would refuse it for lack of a pin.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Unpinned { get; set; }

    /// <summary>A hash of each slot's task definition.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal Dictionary<string, string>? Revisions { get; set; }

    /// <summary>The settings and the hashes that the history would keep.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal Dictionary<string, string>? Manifest { get; set; }
}

[JsonSerializable(typeof(KeptPlan))]
public sealed partial class PlanJson : JsonSerializerContext;
