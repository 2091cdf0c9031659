namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>The system indices of Elasticsearch and Kibana. A role can access them only with <c>allow_restricted_indices</c>.</summary>
internal static class RestrictedIndices
{
    private static readonly string[] Patterns =
    [
        ".security", ".security-6*", ".security-7*", ".security-tokens*", ".security-profile*", ".tasks*", ".async-search*",
        ".kibana", ".kibana_*", ".geoip_databases*", ".synonyms*", ".watches*", ".triggered_watches*", ".logstash*", ".enrich-*",
    ];

    public static bool Contains(string index) =>
        index is ['.', ..] && Array.Exists(Patterns, pattern => Privileges.Matches(pattern, index));
}
