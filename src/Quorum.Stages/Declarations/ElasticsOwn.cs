using System.Text.Json.Nodes;
using Quorum.Declarations.Known;

namespace Quorum.Declarations;

/// <summary>
/// Recognizes what Elasticsearch and Kibana make for themselves without the marks of a built-in definition. A file may
/// still declare such a thing, and once a person has put something into one, it is theirs.
/// </summary>
internal static class ElasticsOwn
{
    /// <summary>Nothing but their names tells these from what people make.</summary>
    private static readonly Vocabulary Unmarked =
        new("kibana-event-log-policy kibana_sample_data_* xpack_monitoring_*");

    /// <summary>A node sets these by itself: a note of what is in use, and what an upgrade no longer knows.</summary>
    private static readonly Vocabulary OwnSettings = new("logsdb.prior_logs_usage archived.*");

    public static bool Includes(Definition stored)
    {
        var name = stored.Id.Name;
        if (stored.Id.Kind == Kind.Setting) return OwnSettings.Has(name);
        if (Unmarked.Has(name) || CallsItselfInternal(stored.Body)) return true;

        // People use these names too, so a name alone decides nothing.
        return BuiltIns.ManagedNames.Has(name) && (IsForSystemIndices(stored) || IsPlaceholder(stored));
    }

    // The mark alone proves nothing, because other projects use it too, and a copy keeps it.
    private static bool CallsItselfInternal(JsonNode body)
    {
        var description = $"{body["description"]} {body["_meta"]?["description"]}";
        return $"{body["_meta"]?["managed"]}" == "true" && description.Contains("internal", StringComparison.Ordinal);
    }

    private static bool IsForSystemIndices(Definition stored) =>
        stored.Id.Kind == Kind.Template
        && JsonTree.Texts(stored.Body["index_patterns"]).All(pattern => pattern.StartsWith('.'));

    /// <summary>
    /// Kibana leaves a policy without any action for people to fill in, and points to it from the component template
    /// <c>NAME@custom</c>.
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
