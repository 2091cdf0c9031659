using System.IO.Enumeration;
using Quorum.Base.Input.Values;
using Quorum.Features.Declarations.Known;
using Quorum.Features.Images.Config;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>The cluster settings that affect the simulation. Other valid Elasticsearch settings are stored but have no effect.</summary>
internal static class ClusterSettings
{
    /// <summary>The simulated settings that have a default, with their defaults from Elasticsearch 8.17.2.</summary>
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

    private static readonly string[] SimulatedWithoutDefault =
    [
        "cluster.routing.allocation.exclude.*",
        "cluster.routing.allocation.include.*",
        "cluster.routing.allocation.require.*",
        "cluster.routing.allocation.awareness.force.zone.values",
        "indices.recovery.max_bytes_per_sec",
        LifecycleRunner.PollIntervalSetting,
    ];

    // These settings are stored without a warning, because a client cannot observe whether the simulator applies them.
    private static readonly string[] StoredWithoutEffect = ["cluster.metadata.*", "indices.recovery.*"];

    /// <summary>
    /// Returns the max_headroom defaults as Elasticsearch reports them. It overlooks a watermark in <c>elasticsearch.yml</c> here, although
    /// that turns the default off.
    /// </summary>
    public static IEnumerable<KeyValuePair<string, string>> Headrooms(ElasticsearchNode node, ClusterState state) =>
        from watermark in new[] { Watermark.Low, Watermark.High, Watermark.Flood }
        where node.Version >= Watermark.FirstVersionWithHeadroom
        select KeyValuePair.Create(
            $"{watermark.Setting}.max_headroom",
            state.Setting(watermark.Setting) is null ? $"{watermark.HeadroomGiB}GB" : "-1");

    /// <exception cref="RestError">Elasticsearch would reject the setting.</exception>
    public static void Check(RestCall call, string scope, string key, string? value)
    {
        // A wildcard key with a null value resets several settings at once.
        if (key.EndsWith('*') && value is null) return;
        var known = KnownSettings.For(call.Node.Version.Major, call.Node.Version.Minor);
        if (!IsKnown(call, key)) throw RestError.Argument($"{scope} setting [{key}], not recognized");
        if (known.Contains(key) && !known.MatchesOnlyModulePattern(key) && !Vocabulary.DynamicSettings.Contains(key))
            throw RestError.Argument($"{scope} setting [{key}], not dynamically updateable");
        if (IsOneOf(["cluster.max_*", "search.max_buckets", "search.max_open_scroll_context"], key) && !uint.TryParse(value ?? "0", out _))
            throw RestError.Argument($"Failed to parse value [{value}] for setting [{key}]");
        if (key == "cluster.routing.allocation.enable" && value is not null && AllocationSettings.ParseEnable(value) is null)
            throw RestError.Argument(
                "No enum constant org.elasticsearch.cluster.routing.allocation.decider.EnableAllocationDecider.Allocation."
                    + value.ToUpperInvariant());
        var changeable = ChangeableSettings.For(call.Version);
        var valueFormat = changeable.List.DistanceTo(call.Version) == 0 ? changeable.Find(key) : null;
        if (value is not null && valueFormat?.ExpectedIfInvalid(value) is not null)
            throw RestError.Argument($"Failed to parse value [{value}] for setting [{key}]");
        var isAbsolute = key.Contains(".disk.watermark.") && value?.EndsWith('%') == false && !double.TryParse(value, out _);
        if (value is not null && (!IsSupported(key) || isAbsolute)) call.StoresOnly($"the setting {key}");
    }

    public static bool IsKnown(RestCall call, string key) => IsSupported(key) || NodeSettings.Knows(call.Node.Version, key);

    private static bool IsSupported(string key) =>
        Defaults.ContainsKey(key) || IsOneOf(SimulatedWithoutDefault, key) || IsOneOf(StoredWithoutEffect, key);

    private static bool IsOneOf(string[] patterns, string key) =>
        Array.Exists(patterns, pattern => FileSystemName.MatchesSimpleExpression(pattern, key, ignoreCase: false));
}
