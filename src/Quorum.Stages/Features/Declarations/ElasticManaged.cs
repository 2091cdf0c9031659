using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Known;

namespace Quorum.Features.Declarations;

/// <summary>
/// Recognizes definitions that Elasticsearch or Kibana created without marking them as built in, such as <c>kibana-event-log-policy</c>.
/// Quorum does not list them as manually created, but a file in <c>cluster/</c> may still declare them.
/// </summary>
internal static class ElasticManaged
{
    /// <summary>Definitions created by Elastic's products that can be recognized only by name.</summary>
    private static readonly Vocabulary UnmarkedNames =
        new("kibana-event-log-policy kibana_sample_data_* xpack_monitoring_*");

    /// <summary>Names that Elastic's products use, but that a team may use too.</summary>
    private static readonly Vocabulary AmbiguousNames = new(
        "*@* agentless* ai-* apm* behavioral_analytics* elastic* ent-search* entities* fleet* kibana* ml-* profiling* search-*",
        "security* slo* synthetics*");

    /// <summary>Settings that Elasticsearch sets by itself: a usage flag, and the settings that it archives after an upgrade.</summary>
    private static readonly Vocabulary SettingsSetByElasticsearch = new("logsdb.prior_logs_usage archived.*");

    public static bool Includes(Definition stored)
    {
        var name = stored.Id.Name;
        if (stored.Id.Kind == Kind.Setting) return SettingsSetByElasticsearch.Contains(name);
        if (UnmarkedNames.Contains(name) || IsDescribedAsInternal(stored.Body)) return true;

        // A user's definition can have the same name as one of Elastic's, so check the content too.
        return AmbiguousNames.Contains(name) && (IsForSystemIndices(stored) || IsPlaceholder(stored));
    }

    // _meta.managed does not prove that Elastic created a definition: other projects set it too, and a user's copy keeps it.
    private static bool IsDescribedAsInternal(JsonNode body)
    {
        var description = $"{body["description"]} {body["_meta"]?["description"]}";
        return $"{body["_meta"]?["managed"]}" == "true" && description.Contains("internal", StringComparison.Ordinal);
    }

    private static bool IsForSystemIndices(Definition stored) =>
        stored.Id.Kind == Kind.Template
        && stored.IndexPatterns.All(pattern => pattern.StartsWith('.'));

    /// <summary>
    /// Returns whether the definition is a placeholder that Kibana creates for users to fill in: a lifecycle policy without actions, or the
    /// component template <c>NAME@custom</c> that refers to the policy.
    /// </summary>
    private static bool IsPlaceholder(Definition stored)
    {
        if (stored.Id.Kind == Kind.Ilm)
        {
            var phases = stored.Body["policy"]?["phases"] as JsonObject ?? [];
            return phases.All(phase => phase.Value?["actions"] is not JsonObject { Count: > 0 });
        }

        var values = JsonTree.Leaves(stored.Body).ToList();
        return values is [("template.settings.index.lifecycle.name", var policy)]
            && stored.Id.Name == $"{policy}@custom"
            && stored.Id.Name.StartsWith("kibana", StringComparison.Ordinal);
    }
}
