using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.Declarations.Known;

/// <summary>
/// The templates, policies, pipelines and roles that come with Elasticsearch. Only the details needed to check <c>cluster/</c> are
/// included, such as names, index patterns and priorities.
/// </summary>
internal static class BuiltIns
{
    private const int TemplatePriority = 100;

    private static readonly string[] Signals = ["logs", "metrics", "synthetics"];
    private static readonly string[] Days = ["7", "30", "90", "180", "365"];

    private static readonly object Managed = new { managed = true };

    public static readonly string[] Roles =
    [
        "apm_system", "beats_admin", "beats_system", "editor", "enrich_user", "inference_admin", "inference_user",
        "ingest_admin", "kibana_admin", "kibana_system", "kibana_user", "logstash_admin", "logstash_system",
        "machine_learning_admin", "machine_learning_user", "monitoring_user", "remote_monitoring_agent",
        "remote_monitoring_collector", "reporting_user", "rollup_admin", "rollup_user", "snapshot_user", "superuser",
        "transform_admin", "transform_user", "transport_client", "viewer", "watcher_admin", "watcher_user",
    ];

    /// <summary>
    /// The name patterns of the templates, policies and pipelines that ship with Elasticsearch and Kibana. Quorum checks the name as well
    /// as the flag <c>_meta.managed</c>, because anybody can set that flag.
    /// </summary>
    public static readonly Vocabulary ManagedNames = new(
        "*@* *-days-default agentless* ai-* apm* behavioral_analytics* data-streams* ecs* elastic* ent-search*",
        "entities* fleet* ilm-history* kibana* logs logs-* metrics metrics-* ml-* otel* profiling* search-* security*",
        "slm-history* slo* synthetics* traces* watch-history*");

    /// <param name="api">The path of an API, such as <c>/_ilm/policy</c>.</param>
    /// <returns>The bodies of the built-in definitions, keyed by name.</returns>
    public static Dictionary<string, JsonNode> Of(string api, Version version)
    {
        // Elasticsearch 8.11 added names such as logs@settings. The older names, such as logs-settings, still exist.
        var hasNewNames = version >= new Version(8, 11);

        object policy = new { policy = new { phases = new { }, _meta = Managed } };
        object pipeline = new { processors = Array.Empty<object>(), _meta = Managed };
        object role = new { metadata = new { _reserved = true } };
        IEnumerable<(string Name, object Body)> all = api switch
        {
            "/_ilm/policy" => Policies().Select(name => (name, policy)),
            "/_ingest/pipeline" => Pipelines().Select(name => (name, pipeline)),
            "/_component_template" => Components().Select(name => (name, Component(name))),
            "/_index_template" => Signals.Select(signal => (signal, Template(signal, hasNewNames))),
            "/_security/role" => Roles.Select(name => (name, role)),
            _ => [],
        };

        return all.Where(each => hasNewNames || !each.Name.Contains('@'))
            .ToDictionary(each => each.Name, each => JsonSerializer.SerializeToNode(each.Body)!);
    }

    private static string[] Policies() =>
    [
        .. Signals.SelectMany(signal => new[] { signal, $"{signal}@lifecycle" }),
        .. Days.SelectMany(days => new[] { $"{days}-days-default", $"{days}-days@lifecycle" }),
        "ilm-history-ilm-policy", "slm-history-ilm-policy", "ml-size-based-ilm-policy",
    ];

    private static string[] Pipelines() =>
        ["logs@default-pipeline", "logs@json-pipeline", "logs@json-message", "logs-default-pipeline"];

    private static string[] Components() =>
    [
        .. from signal in Signals
           from part in new[] { "-mappings", "-settings", "@mappings", "@settings" }
           select signal + part,
        "data-streams-mappings", "data-streams@mappings", "ecs@mappings", "ecs@dynamic_templates",
        "metrics-tsdb-settings", "metrics@tsdb-settings", "traces@mappings", "traces@settings",
        "otel@mappings", "otel@settings", "apm@mappings", "apm@settings",
    ];

    private static object Component(string name)
    {
        if (name.Split('-', '@') is not [var signal, "settings"] || !Signals.Contains(signal))
            return new { template = new { }, _meta = Managed };

        var settings = new { index = new { lifecycle = new { name = signal } } };
        return new { template = new { settings }, _meta = Managed };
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
            _meta = Managed,
        };
    }
}
