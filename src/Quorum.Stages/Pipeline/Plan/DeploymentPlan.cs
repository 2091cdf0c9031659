using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan;

/// <summary>The result of the Plan command: what Deploy would do.</summary>
/// <param name="Facts">What the comparison found. The other properties are the conclusions drawn from it.</param>
/// <param name="Kept">The content of <c>artifacts/plan.json</c>. A later <c>Plan --since</c> reads that file to show what a pull request
/// changes.</param>
internal sealed record DeploymentPlan(PlanFacts Facts, string Image, KeptPlan Kept)
{
    /// <summary>Why Deploy would refuse this plan, or null if it would not.</summary>
    public StageException? Refusal { get; init; }

    /// <summary>The slots that would restart, or null if the plan cannot tell.</summary>
    public IReadOnlyList<string>? RestartedSlots { get; init; }

    public IReadOnlyList<PlannedLoss> Losses { get; init; } = [];

    /// <summary>The team's own targets that Deploy would run. Quorum cannot know what they change.</summary>
    public IReadOnlyList<string> OwnTargets { get; init; } = [];

    /// <summary>A short list of everything that Deploy would do. It is empty only if Deploy would change nothing.</summary>
    internal IReadOnlyList<PlanEffect> Effects { get; init; } = [];

    /// <summary>What an administrator must do before a workflow can deploy this plan, or null if no administrator is needed.</summary>
    internal string? AdministratorSteps { get; init; }

    internal IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Warnings and advice that are printed even when the plan's details are hidden.</summary>
    internal IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The body of the short plan. It is null for a first deployment, whose plan is always complete.</summary>
    internal PlanOutline? Outline { get; init; }
}

/// <summary>The part of a plan that is saved in <c>artifacts/plan.json</c>.</summary>
/// <param name="Tag">The image's tag, which is a hash of its content.</param>
/// <param name="Graph">The resources.</param>
/// <param name="Declared">A hash of each definition in <c>cluster/</c>.</param>
internal sealed record KeptPlan(string Tag, JsonElement Graph, Dictionary<string, string>? Declared = null)
{
    /// <summary>The values in <c>cluster/</c>, without those that look like secrets.</summary>
    public Dictionary<string, string>? Values { get; init; }

    /// <summary>The tag of Kibana's image. It is null without Kibana.</summary>
    public string? KibanaTag { get; init; }

    /// <summary>The Quorum version that created the plan. Plans from older releases lack this property and the properties below.</summary>
    public string? Release { get; init; }

    /// <summary>The commit that was planned. It is null outside a repository.</summary>
    public string? Commit { get; init; }

    /// <summary>The version of Elasticsearch.</summary>
    public string? Version { get; init; }

    /// <summary>The parameter <c>ClusterSecurity</c>.</summary>
    public string? Security { get; init; }

    /// <summary>The base image if it is not pinned and so cannot be deployed to AWS. Otherwise null.</summary>
    public string? Unpinned { get; init; }

    /// <summary>A hash of each slot's task definition.</summary>
    public Dictionary<string, string>? Revisions { get; init; }

    /// <summary>The settings and hashes that the deployment history would record.</summary>
    public Dictionary<string, string>? Manifest { get; init; }

    /// <summary>A hash of each value that is masked in this plan, keyed by its JSON path. It is null if there is none.</summary>
    public Dictionary<string, string>? Masked { get; init; }
}

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(KeptPlan))]
internal sealed partial class PlanJson : JsonSerializerContext;
