using System.Globalization;

namespace Quorum.Models.Elasticsearch;

public enum AllocationEnable { All, Primaries, NewPrimaries, None }

/// <summary>The cluster settings that allocation and voting read, parsed once per change.</summary>
/// <param name="Filters">
/// By node attribute (<c>_name</c>, <c>_ip</c>, <c>_host</c>, <c>_id</c>, <c>zone</c>): values with <c>*</c>, separated by commas.
/// </param>
/// <param name="AwareOfZones">Overrides the master's own configuration, as <paramref name="ForcedZones"/> does; null: not set.</param>
public sealed record AllocationSettings(
    AllocationEnable Enable,
    bool RebalanceEnabled,
    IReadOnlyList<(string Kind, string Attribute, string Values)> Filters,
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
        var filters =
            from key in state.Persistent.Keys.Union(state.Transient.Keys)
            from kind in new[] { "exclude", "include", "require" }
            let values = state.Setting(key)
            where key.StartsWith($"{Prefix}{kind}.", StringComparison.Ordinal) && values.Length > 0
            select (kind, key[(Prefix.Length + kind.Length + 1)..], values);
        return new AllocationSettings(
            ParseEnable(state.Setting(Prefix + "enable")) ?? AllocationEnable.All,
            state.Setting("cluster.routing.rebalance.enable") is null or "all",
            [.. filters],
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
