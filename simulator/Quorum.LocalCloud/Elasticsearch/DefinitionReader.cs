using System.Text.Json.Nodes;
using Quorum.Base.Input.Values;
using Quorum.Features.Declarations.Known;
using Quorum.Models.Elasticsearch;
using static Quorum.LocalCloud.Elasticsearch.Definitions;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Validates a template, lifecycle policy or ingest pipeline and normalizes it as Elasticsearch does: defaults are added, and settings
/// become nested objects with string values.
/// </summary>
internal static class DefinitionReader
{
    /// <summary>The field types, including those of Elastic's own plugins.</summary>
    private static readonly Vocabulary FieldTypes = new(
        "aggregate_metric_double alias annotated_text binary boolean byte completion constant_keyword counted_keyword",
        "date date_nanos date_range dense_vector double double_range flattened float float_range geo_point geo_shape",
        "half_float histogram icu_collation_keyword integer integer_range ip ip_range join keyword long long_range",
        "match_only_text murmur3 nested object passthrough percolator point rank_feature rank_features rank_vectors",
        "scaled_float search_as_you_type semantic_text shape short sparse_vector text token_count unsigned_long",
        "version wildcard");

    private const string CommonFields = "version _meta deprecated";

    private const string FieldProcessors = "append attachment bytes circle convert csv date date_index_name dissect dot_expander enrich "
        + "foreach geo_grid geoip grok gsub html_strip ip_location join json kv lowercase redact registered_domain rename set "
        + "set_security_user sort split trim uppercase uri_parts urldecode user_agent";

    private const string OtherProcessors =
        "community_id drop fail fingerprint inference network_direction normalize_for_stream pipeline remove reroute script terminate";

    /// <summary>The last major version for which the lists of field types and processors are complete.</summary>
    private const int LastMajorKnown = 8;

    public static JsonObject ComponentTemplate(RestCall call, ClusterState state)
    {
        var body = NormalizeTemplate(call, RequireObject(call.Json(), "component_template", CommonFields, required: "template"));
        Analyzers.ValidateComponent(state, call["name"]!, body);
        return body;
    }

    public static JsonObject IndexTemplate(RestCall call, ClusterState state)
    {
        const string optional =
            $"template composed_of priority data_stream allow_auto_create ignore_missing_component_templates {CommonFields}";
        var body = NormalizeTemplate(call, RequireObject(call.Json(), "index_template", optional, required: "index_patterns"));
        var (name, priority) = (call["name"] ?? "simulate_template", Priority(body));
        foreach (var list in (string[])["index_patterns", "composed_of"])
            body[list] = new JsonArray([.. AsStrings(body[list]).Select(each => (JsonNode)each)]);
        if (body["data_stream"] is JsonObject stream)
            foreach (var flag in (string[])["hidden", "allow_custom_routing"]) stream.TryAdd(flag, false);
        if (RequiredComponents(body).Except(Of(state, Component).Keys).FirstOrDefault() is { } missing)
            throw InvalidTemplate(call, $"index template [{name}] specifies component templates [{missing}] that do not exist");
        Analyzers.ValidateTemplate(Of(state, Component), body);
        var conflicts =
            from other in Of(state, Template)
            where other.Key != name && Priority(other.Value) == priority
            from pattern in AsStrings(body["index_patterns"])
            where AsStrings(other.Value["index_patterns"]).Any(otherPattern => Vocabulary.PatternsOverlap(pattern, otherPattern))
            select $"index template [{name}] has index patterns [{pattern}] matching patterns from existing templates [{other.Key}] "
                + $"that have the same priority [{priority}], please use a different priority";
        return conflicts.FirstOrDefault() is { } conflict ? throw RestError.Argument(conflict) : body;
    }

    public static JsonObject Lifecycle(RestCall call, ClusterState state, string now)
    {
        var body = RequireObject(call.Json(), "put_lifecycle_request", "", required: "policy");
        var policy = RequireObject(body["policy"], "lifecycle_policy", "_meta deprecated", required: "phases");
        foreach (var (name, phaseJson) in RequireObject(policy["phases"], "phases", "hot warm cold frozen delete"))
        {
            var phase = RequireObject(phaseJson, "phase", "min_age", required: "actions");
            var age = $"{phase["min_age"] ??= "0ms"}";
            if (EsValue.Milliseconds(age) is null) RestCall.Time("min_age", age);
            var actions = RequireObject(phase["actions"], name, name switch
            {
                "hot" => "downsample forcemerge readonly rollover searchable_snapshot set_priority shrink unfollow",
                "warm" => "allocate downsample forcemerge migrate readonly set_priority shrink unfollow",
                "cold" => "allocate downsample freeze migrate readonly searchable_snapshot set_priority unfollow",
                "frozen" => "searchable_snapshot unfollow",
                _ => "delete wait_for_snapshot",
            });
            if (actions["rollover"] is JsonObject limits && !limits.Any(limit => limit.Key.StartsWith("max_", StringComparison.Ordinal)))
                throw RestError.Argument("At least one max_* rollover condition must be set.");
            if (actions["searchable_snapshot"] is not null)
                throw RestError.Argument($"policy [{call["name"]}] defines the [searchable_snapshot] action but the current license is "
                    + "non-compliant for [searchable-snapshots]");
            if (actions["wait_for_snapshot"] is JsonObject wait && !state.SlmPolicies.ContainsKey($"{wait["policy"]}"))
                throw RestError.Argument($"no such snapshot lifecycle policy [{wait["policy"]}]");
            (actions["delete"] as JsonObject)?.TryAdd("delete_searchable_snapshot", true);
        }
        body["version"] = ((int?)Of(state, Ilm).GetValueOrDefault(call["name"]!)?["version"] ?? 0) + 1;
        body["modified_date"] = now;
        return body;
    }

    public static JsonObject IngestPipeline(RestCall call, JsonNode? json)
    {
        var body = RequireObject(json, "pipeline", $"description on_failure field_access_pattern {CommonFields}", required: "processors");
        var processors = body["processors"] as JsonArray ?? throw ParseError("[processors] property isn't a list");
        foreach (var (type, options) in processors.SelectMany(each => each as JsonObject ?? throw ParseError("a processor isn't a map")))
        {
            if (IsIn(FieldProcessors, type) && (options as JsonObject)?["field"] is null)
                throw ParseError("[field] required property is missing");
            if (type == "script" && (options as JsonObject)?["id"] is { } id && !HasScript($"{id}"))
                throw RestError.Missing($"unable to find script [{id}] in cluster state");
            if (!Accepts(call, new(FieldProcessors, OtherProcessors), "the processor", type))
                throw ParseError($"No processor type exists with name [{type}]");
        }
        return body;

        bool HasScript(string id) => call.Node.Cluster?.Definitions.ContainsKey(Script + id) == true;

        static RestError ParseError(string reason) => new(400, "parse_exception", reason);
    }

    private static JsonObject NormalizeTemplate(RestCall call, JsonObject body)
    {
        if (call["name"]?.Any(char.IsUpper) == true) throw InvalidTemplate(call, "name must be lower cased");
        if (body["template"] is null) return body;
        var template = RequireObject(body["template"], "template", "settings mappings aliases lifecycle data_stream_options");
        if (template["settings"] is { } settings) template["settings"] = call.Nest(Rest.NewIndexSettings(call, settings));
        foreach (var (path, type) in RestCall.Flatten(template["mappings"]))
            if (path.Split('.') is [.., "properties" or "fields", var field, "type"] and ["properties", ..]
                && !AcceptsFieldType(call, $"{type}"))
                throw new RestError(
                    400,
                    "illegal_argument_exception",
                    $"composable template [{call["name"]}] template after composition is invalid",
                    ("caused_by", new RestError(
                        400, "mapper_parsing_exception", $"No handler for type [{type}] declared on field [{field}]").Inner(false)));
        return body;
    }

    public static bool AcceptsFieldType(RestCall call, string type) => Accepts(call, FieldTypes, "the field type", type);

    private static bool Accepts(RestCall call, Vocabulary vocabulary, string kind, string name)
    {
        if (vocabulary.Contains(name)) return true;
        if (call.Node.Version.Major <= LastMajorKnown || vocabulary.Suggest(name) is not null) return false;
        call.StoresOnly($"{kind} {name}");
        return true;
    }

    public static JsonObject RequireObject(JsonNode? node, string objectName, string optional, string? required = null)
    {
        var map = node as JsonObject ?? throw RestError.Parse($"[{objectName}] Expected START_OBJECT");
        if (map.FirstOrDefault(field => field.Key != required && !IsIn(optional, field.Key)).Key is { } unknown)
            throw RestError.Parse($"[{objectName}] unknown field [{unknown}]");
        return required is null || map[required] is not null ? map : throw RestError.Argument($"Required [{required}]");
    }

    private static bool IsIn(string names, string? name) => names.Split(' ').Contains(name);

    private static RestError InvalidTemplate(RestCall call, string cause) =>
        new(400, "invalid_index_template_exception", $"index_template [{call["name"]}] invalid, cause [{cause}]");
}
