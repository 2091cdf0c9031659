using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.Features.Declarations.Known;

/// <summary>
/// The templates, policies, pipelines and roles that come with Elasticsearch. Only the details needed to check <c>cluster/</c> are
/// included, such as names, index patterns and priorities.
/// </summary>
internal static class BuiltIns
{
    private const int TemplatePriority = 100;

    private static readonly string[] StreamTypes = ["logs", "metrics", "synthetics"];
    private static readonly string[] RetentionDays = ["7", "30", "90", "180", "365"];

    private static readonly object ManagedMeta = new { managed = true };

    public static readonly string[] Roles =
    [
        "apm_system", "beats_admin", "beats_system", "editor", "enrich_user", "inference_admin", "inference_user",
        "ingest_admin", "kibana_admin", "kibana_system", "kibana_user", "logstash_admin", "logstash_system",
        "machine_learning_admin", "machine_learning_user", "monitoring_user", "remote_monitoring_agent",
        "remote_monitoring_collector", "reporting_user", "rollup_admin", "rollup_user", "snapshot_user", "superuser",
        "transform_admin", "transform_user", "transport_client", "viewer", "watcher_admin", "watcher_user",
    ];

    /// <summary>
    /// The names of the templates, policies and pipelines that ship with Elasticsearch and Kibana. The flag <c>_meta.managed</c> alone
    /// proves nothing, because a copy keeps it. So no pattern here may match what a team would call its copy, such as <c>logs-shop</c>.
    /// </summary>
    public static readonly Vocabulary ManagedNames = new(
    [
        .. Policies(), .. Pipelines(), .. Components(), .. OpenTelemetryComponents(), .. ProductComponents(),
        .. StreamTypes.Append("traces").Select(signal => $"{signal}@template {signal}-otel@* {signal}-apm@* {signal}-apm.*@*"),
        "*-apm.*-default_policy metrics-*.otel@template metrics-service_destination.*@template traces@lifecycle apm@pipeline agentless",
        "behavioral_analytics-events-* elastic-connectors* ent-search-generic-ingestion entities_v* ilm-history ilm-history-?",
        "profiling profiling-* search-acl-filter search-default-ingestion watch-history-ilm-policy*",
    ]);

    /// <param name="api">The path of an API, such as <c>/_ilm/policy</c>.</param>
    /// <returns>The bodies of the built-in definitions, keyed by name.</returns>
    public static Dictionary<string, JsonNode> Of(string api, Version version)
    {
        // Elasticsearch 8.11 added names such as logs@settings. The older names, such as logs-settings, still exist.
        var hasNewNames = version >= new Version(8, 11);

        object policy = new { policy = new { phases = new { }, _meta = ManagedMeta } };
        object pipeline = new { processors = Array.Empty<object>(), _meta = ManagedMeta };
        object role = new { metadata = new { _reserved = true } };
        IEnumerable<(string Name, object Body)> all = api switch
        {
            "/_ilm/policy" => Policies().Select(name => (name, policy)),
            "/_ingest/pipeline" => Pipelines().Select(name => (name, pipeline)),
            "/_component_template" => Components(version).Select(name => (name, Component(name))),
            "/_index_template" => StreamTypes.Select(signal => (signal, Template(signal, hasNewNames))),
            "/_security/role" => Roles.Select(name => (name, role)),
            _ => [],
        };

        return all.Where(each => hasNewNames || !each.Name.Contains('@'))
            .ToDictionary(each => each.Name, each => JsonSerializer.SerializeToNode(each.Body)!);
    }

    private static string[] Policies() =>
    [
        .. StreamTypes.SelectMany(signal => new[] { signal, $"{signal}@lifecycle" }),
        .. RetentionDays.SelectMany(days => new[] { $"{days}-days-default", $"{days}-days@lifecycle" }),
        "ilm-history-ilm-policy", "slm-history-ilm-policy", "ml-size-based-ilm-policy",
    ];

    private static string[] Pipelines() =>
        ["logs@default-pipeline", "logs@json-pipeline", "logs@json-message", "logs-default-pipeline"];

    private static string[] Components() =>
    [
        .. from signal in StreamTypes
           from part in new[] { "-mappings", "-settings", "@mappings", "@settings" }
           select signal + part,
        "data-streams-mappings", "data-streams@mappings", "ecs@mappings", "ecs@dynamic_templates",
        "metrics-tsdb-settings", "metrics@tsdb-settings", "traces@mappings", "traces@settings",
        "otel@mappings", "otel@settings", "apm@mappings", "apm@settings",
    ];

    private static IEnumerable<string> Components(Version version) => Components()
        .Concat(version >= new Version(8, 16) ? OpenTelemetryComponents() : [])
        .Concat(version >= new Version(8, 19) ? ProductComponents() : []);

    private static string[] OpenTelemetryComponents() =>
        ["logs-otel@mappings", "metrics-otel@mappings", "traces-otel@mappings", "semconv-resource-to-ecs@mappings", "ecs-tsdb@mappings"];

    /// <summary>Returns the components for APM and Elastic's other products, as far as Elasticsearch 8.19 has them.</summary>
    private static IEnumerable<string> ProductComponents()
    {
        string[] summaries = ["service_destination", "service_summary", "service_transaction", "transaction"];
        string[] intervals = ["1m", "10m", "60m"];
        string[] streamsWithMappings = ["logs-apm.error", "traces-apm", "traces-apm.rum"];
        string[] streams =
        [
            .. streamsWithMappings, "logs-apm.app", "metrics-apm.app", "metrics-apm.internal", "traces-apm.sampled",
            .. summaries.SelectMany(summary => intervals.Select(interval => $"metrics-apm.{summary}.{interval}")),
        ];
        return
        [
            .. streams.Select(stream => $"{stream}-fallback@ilm"),
            .. streamsWithMappings.Select(stream => $"{stream}@mappings"),
            .. summaries.Select(summary => $"metrics-apm.{summary}@mappings"),
            "apm-10d@lifecycle", "apm-90d@lifecycle", "apm-180d@lifecycle", "apm-390d@lifecycle",
            "logs-apm@settings", "metrics-apm@mappings", "metrics-apm@settings",
            "agentless@mappings", "agentless@settings", "kibana-reporting@settings",
        ];
    }

    private static object Component(string name)
    {
        if (name.Split('-', '@') is not [var signal, "settings"] || !StreamTypes.Contains(signal))
            return new { template = new { }, _meta = ManagedMeta };

        var settings = new { index = new { lifecycle = new { name = signal } } };
        return new { template = new { settings }, _meta = ManagedMeta };
    }

    private static object Template(string signal, bool hasNewNames)
    {
        var separator = hasNewNames ? '@' : '-';
        string[] parts = [$"{signal}{separator}mappings", $"{signal}{separator}settings"];
        string[] optional = hasNewNames && signal == "logs" ? ["logs@custom"] : [];

        return new
        {
            index_patterns = new[] { $"{signal}-*-*" },
            composed_of = parts.Concat(optional),
            ignore_missing_component_templates = optional,
            priority = TemplatePriority,
            data_stream = new { hidden = false, allow_custom_routing = false },
            _meta = ManagedMeta,
        };
    }
}
