using System.Globalization;

namespace Quorum.Models.Elasticsearch;

internal enum AllocationEnable { All, Primaries, NewPrimaries, None }

/// <summary>The cluster settings that allocation and voting read, parsed once per change.</summary>
/// <param name="Enable">Null if only the master's own configuration can have a value.</param>
/// <param name="AwareOfZones">Overrides the master's own configuration, as <paramref name="ForcedZones"/> does; null: not set.</param>
internal sealed record AllocationSettings(
    AllocationEnable? Enable,
    bool RebalanceEnabled,
    IReadOnlyDictionary<string, string> Filters,
    bool DiskThreshold,
    int? ConcurrentRecoveries,
    bool? AwareOfZones,
    IReadOnlyList<string>? ForcedZones,
    bool AutoShrink,
    int MaxExclusions)
{
    private const string Prefix = "cluster.routing.allocation.";

    public static AllocationSettings From(ClusterState state)
    {
        return new AllocationSettings(
            ParseEnable(state.Setting(Prefix + "enable")),
            state.Setting("cluster.routing.rebalance.enable")?.ToLowerInvariant() is null or "all",
            AppliedFilters.FilterSettingsIn(state.Transient.UnionBy(state.Persistent, setting => setting.Key)),
            state.Setting(Prefix + "disk.threshold_enabled") != "false",
            Number(state.Setting(Prefix + "node_concurrent_recoveries")),
            List(state.Setting(Prefix + "awareness.attributes"))?.Contains("zone"),
            List(state.Setting(Prefix + "awareness.force.zone.values")),
            state.Setting("cluster.auto_shrink_voting_configuration") != "false",
            Number(state.Setting("cluster.max_voting_config_exclusions")) ?? 10);
    }

    private static string[]? List(string? text) =>
        text?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public static AllocationEnable? ParseEnable(string? text) => text?.ToLowerInvariant() switch
    {
        "all" => AllocationEnable.All,
        "primaries" => AllocationEnable.Primaries,
        "new_primaries" => AllocationEnable.NewPrimaries,
        "none" => AllocationEnable.None,
        _ => null,
    };

    private static int? Number(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : null;
}
