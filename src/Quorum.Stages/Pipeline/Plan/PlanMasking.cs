using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan;

/// <summary>Keeps secrets out of <c>plan.json</c>, without changing what <c>Plan --since</c> finds.</summary>
internal static class PlanMasking
{
    /// <summary>Masks the plan's secrets, and adds a hash of each value that had one.</summary>
    public static KeptPlan Mask(KeptPlan plan)
    {
        var json = ToJson(plan);
        var graph = json[nameof(plan.Graph)]!;
        var hasBootCommands = graph["config"]?[InfraOptions.BootCommands] is not null;

        // Outside the graph, a key is a name that the team chose, and says nothing about its value.
        var secretValues = Strings(graph).Where(value => HasSecretName(value) || (hasBootCommands && IsBootScript(value))).ToHashSet();

        var hashes = new Dictionary<string, string>();
        foreach (var value in Strings(json).ToList())
        {
            var text = $"{value}";
            var masked = secretValues.Contains(value) ? Redaction.Mark : Redaction.Shared.Apply(text);
            if (masked == text) continue;

            hashes[value.GetPath()] = ShortHash.Of(text);
            value.ReplaceWith(masked);
        }

        return hashes.Count == 0 ? plan : FromJson(json) with { Masked = hashes };
    }

    public static bool HasMasks(KeptPlan plan) => Strings(ToJson(plan)).Any(IsMasked);

    /// <summary>Restores each masked value that the checkout still has. The other values keep their masks, and so differ.</summary>
    /// <param name="currentPlan">The checkout's plan, without masks.</param>
    public static KeptPlan Unmask(KeptPlan earlier, KeptPlan currentPlan)
    {
        var currentValues = Strings(ToJson(currentPlan)).ToList();
        var byHash = currentValues.Select(value => $"{value}").ToLookup(text => ShortHash.Of(text));

        // Earlier releases masked only the certain forms, and saved no hashes.
        var byMask = currentValues.ToLookup(value => Redaction.Shared.MaskDefinite($"{value}"));

        var json = ToJson(earlier);
        foreach (var value in Strings(json).Where(IsMasked).ToList())
        {
            var path = value.GetPath();
            var original = earlier.Masked?.GetValueOrDefault(path) is { } hash
                ? byHash[hash].FirstOrDefault()
                : byMask[$"{value}"].MaxBy(candidate => candidate.GetPath() == path)?.ToString();
            if (original is not null) value.ReplaceWith(original);
        }

        return FromJson(json);
    }

    private static bool IsMasked(JsonNode value) => $"{value}".Contains(Redaction.Mark, StringComparison.Ordinal);

    private static bool IsBootScript(JsonNode value) => NameOf(value) is InfraOptions.BootCommands or "userData";

    private static bool HasSecretName(JsonNode value) => SecretPatterns.IsSecretField(NameOf(value), $"{value}");

    private static string NameOf(JsonNode value)
    {
        if (value.Parent is not JsonObject parent) return NameOf(value.Parent!);

        var name = value.GetPropertyName();
        if (name != "value") return name;

        return $"{FlatDefinition.NamingFields.Select(field => parent[field]).OfType<JsonValue>().FirstOrDefault()}";
    }

    private static IEnumerable<JsonNode> Strings(JsonNode? node) => node switch
    {
        JsonObject map => map.SelectMany(pair => Strings(pair.Value)),
        JsonArray list => list.SelectMany(Strings),
        JsonValue value when value.GetValueKind() == JsonValueKind.String => [value],
        _ => [],
    };

    private static JsonNode ToJson(KeptPlan plan) => JsonSerializer.SerializeToNode(plan, PlanJson.Default.KeptPlan)!;

    private static KeptPlan FromJson(JsonNode json) => json.Deserialize(PlanJson.Default.KeptPlan)!;
}
