using System.IO.Enumeration;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>The cluster settings that the model obeys or at least keeps, and what the real server says about others.</summary>
internal static class ClusterSettings
{
    /// <summary>Obeyed, with the default of 8.17.2.</summary>
    public static readonly IReadOnlyDictionary<string, string> Defaults = new Dictionary<string, string>
    {
        ["cluster.auto_shrink_voting_configuration"] = "true",
        ["cluster.max_voting_config_exclusions"] = "10",
        ["cluster.routing.allocation.awareness.attributes"] = "",
        ["cluster.routing.allocation.disk.threshold_enabled"] = "true",
        ["cluster.routing.allocation.disk.watermark.flood_stage"] = "95%",
        ["cluster.routing.allocation.disk.watermark.high"] = "90%",
        ["cluster.routing.allocation.disk.watermark.low"] = "85%",
        ["cluster.routing.allocation.enable"] = "all",
        ["cluster.routing.allocation.node_concurrent_recoveries"] = "2",
        ["cluster.routing.rebalance.enable"] = "all",
    };

    private static readonly string[] ObeyedWithoutDefault =
    [
        "cluster.routing.allocation.exclude.*",
        "cluster.routing.allocation.include.*",
        "cluster.routing.allocation.require.*",
        "cluster.routing.allocation.awareness.force.zone.values",
    ];

    private static readonly string[] KeptWithoutEffect =
    [
        "cluster.max_shards_per_node", "cluster.metadata.*", "indices.recovery.*", "logger.*", "action.destructive_requires_name",
        "action.auto_create_index", "cluster.indices.close.enable", "cluster.info.update.interval", "cluster.routing.allocation.balance.*",
        "cluster.routing.allocation.cluster_concurrent_rebalance", "indices.breaker.*.limit", "indices.lifecycle.poll_interval",
        "ingest.geoip.downloader.enabled", "script.max_compilations_rate", "search.allow_expensive_queries",
        "search.default_search_timeout", "search.max_buckets", "search.max_open_scroll_context", "slm.retention_schedule",
    ];

    private static readonly string[] Static =
        ["node.*", "path.*", "network.*", "discovery.*", "http.*", "bootstrap.*", "cluster.name", "cluster.initial_master_nodes"];

    /// <summary>The defaults that depend on the version and on other settings.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Headrooms(ElasticsearchNode node, ClusterState state) =>
        from mark in new[] { Watermark.Low, Watermark.High, Watermark.Flood }
        where node.Version >= Watermark.FirstWithHeadroom
        select KeyValuePair.Create($"{mark.Setting}.max_headroom", mark.Given(state) is null ? $"{mark.HeadroomGiB}GB" : "-1");

    /// <exception cref="RestError">As the real server refuses it.</exception>
    public static void Check(string scope, string key, string? value)
    {
        // A reset of several at once.
        if (key.EndsWith('*') && value is null) return;
        if (key.EndsWith(".max_headroom", StringComparison.Ordinal))
            throw RestError.Argument($"not modelled by the embedded Elasticsearch: {key} other than its default");
        if (!Defaults.ContainsKey(key) && !IsOneOf(ObeyedWithoutDefault, key) && !IsOneOf(KeptWithoutEffect, key))
            throw RestError.Argument($"{scope} setting [{key}], not {(IsOneOf(Static, key) ? "dynamically updateable" : "recognized")}");
        if (IsOneOf(["cluster.max_*", "search.max_*"], key) && !uint.TryParse(value ?? "0", out _))
            throw RestError.Argument($"Failed to parse value [{value}] for setting [{key}]");
        if (key == "cluster.routing.allocation.enable" && value is not null && AllocationSettings.ParseEnable(value) is null)
            throw RestError.Argument(
                "No enum constant org.elasticsearch.cluster.routing.allocation.decider.EnableAllocationDecider.Allocation."
                    + value.ToUpperInvariant());
        if (key.Contains(".disk.watermark.") && value is not null && !value.EndsWith('%') && !double.TryParse(value, out _))
            throw RestError.Argument($"not modelled by the embedded Elasticsearch: {key} as an absolute value [{value}]; use a percentage");
    }

    private static bool IsOneOf(string[] patterns, string key) =>
        Array.Exists(patterns, pattern => FileSystemName.MatchesSimpleExpression(pattern, key, ignoreCase: false));
}
