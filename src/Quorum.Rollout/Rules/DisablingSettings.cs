using System.Globalization;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Rules;

/// <summary>A value that keeps a cluster from working.</summary>
/// <param name="Effect">What the value does, as a clause.</param>
/// <param name="BlocksRolls">True if a roll could not finish with this value.</param>
internal sealed record DisablingSetting(SettingValue Setting, string NormalValue, string Effect, bool BlocksRolls = true)
{
    public string ResetRequest => Setting.ResetRequest(NormalValue);

    public override string ToString() => $"{Setting}, so {Effect}";
}

/// <summary>The one list of such settings, for <c>elasticsearch.yml</c>, <c>cluster/settings.json</c> and a running cluster.</summary>
internal static class DisablingSettings
{
    public const string Enable = Allocation + "enable", ShardLimit = Allocation + "total_shards_per_node";

    /// <summary>The shard copies that Quorum needs for the security index, and for the test indices of rolls and smoke tests.</summary>
    public const int ReservedShardCopies = 8;

    private const string Allocation = "cluster.routing.allocation.";

    /// <summary>Returns what disables a running cluster. Blocks come first, because no other setting can change while one is set.</summary>
    /// <param name="files">Each node's own settings. They all count, because another node may be elected.</param>
    public static List<DisablingSetting> InCluster(
        SettingLayers cluster, IEnumerable<IReadOnlyDictionary<string, string>> files, IReadOnlyList<NodeAttributes> dataNodes)
    {
        // A value that a transient one hides takes effect as soon as that one is reset or lost.
        var found =
            from file in files.Where(file => file.Count > 0).DefaultIfEmpty(cluster.File)
            from transient in new[] { cluster.Transient, SettingLayers.Empty.Transient }
            from disabling in Find(cluster with { Transient = transient, File = file }, dataNodes)
            select disabling;
        return [.. found.Distinct().OrderBy(each => each.Setting.Name, StringComparer.Ordinal)];
    }

    /// <param name="dataNodes">All data nodes, or none if they are not all known.</param>
    public static IEnumerable<DisablingSetting> Find(SettingLayers settings, IReadOnlyList<NodeAttributes> dataNodes) =>
        settings.InEffect().Select(setting => Judge(setting, dataNodes)).OfType<DisablingSetting>()
            .Concat(UnsatisfiableFilters(settings, dataNodes));

    /// <summary>Returns the cluster's allocation filters that keep shards off one of these nodes.</summary>
    public static IEnumerable<SettingValue> BarringFilters(SettingLayers settings, IReadOnlyList<NodeAttributes> dataNodes) =>
        settings.InEffect().Where(setting => FilterOf([setting]) is { } filter && !dataNodes.All(filter.Admits));

    private static DisablingSetting? Judge(SettingValue setting, IReadOnlyList<NodeAttributes> dataNodes) =>
        (setting.Name, setting.Value.ToLowerInvariant()) switch
        {
            ("cluster.blocks.read_only" or "cluster.blocks.read_only_allow_delete", "true") =>
                new(setting, "false", "the whole cluster refuses writes"),
            (Enable, "none") => new(setting, "all", "new indices are red, and missing replicas do not return"),
            (Enable, "primaries" or "new_primaries") => new(setting, "all", "no replica is assigned"),
            (Allocation + "node_concurrent_recoveries" or Allocation + "node_concurrent_incoming_recoveries"
                or Allocation + "node_concurrent_outgoing_recoveries", "0") => new(setting, "2", "no replica recovers"),
            (Allocation + "node_initial_primaries_recoveries", "0") => new(setting, "4", "no primary starts"),
            (Allocation + "awareness.attributes", _)
                when NodeNames.Items(setting.Value).Any(attribute => dataNodes.Any(node => node(attribute) == "")) =>
                new(setting, "zone", "a data node that lacks one of these attributes gets no shard"),

            // The rule copies-return judges a limit against the real shards. One in a file still needs its override.
            (ShardLimit or "cluster.max_shards_per_node", var limit) when IsTooLow(limit, dataNodes.Count) => new(
                setting, setting.Name == ShardLimit ? "-1" : "1000", "the nodes have no room even for Quorum's own shards",
                BlocksRolls: setting.Source == SettingSource.File),
            (Allocation + "disk.threshold_enabled", "false") =>
                new(setting, "true", "a disk can fill up until its node fails", BlocksRolls: false),
            ("cluster.persistent_tasks.allocation.enable", "none") =>
                new(setting, "all", "no new transform, downsampling or other background task starts", BlocksRolls: false),
            _ => null,
        };

    private static bool IsTooLow(string limit, int nodes) =>
        int.TryParse(limit, CultureInfo.InvariantCulture, out var perNode) && (long)perNode * nodes is > 0 and < ReservedShardCopies;

    /// <summary>A shard and its replica need two zones. Quorum's own drain has been checked before it began, and ends by itself.</summary>
    private static IEnumerable<DisablingSetting> UnsatisfiableFilters(SettingLayers settings, IReadOnlyList<NodeAttributes> dataNodes)
    {
        if (FilterOf(settings.InEffect()) is not { } filter || NodeNames.IsDraining(settings)) return [];
        if (CountZones(dataNodes.Where(filter.Admits)) >= Math.Min(2, CountZones(dataNodes))) return [];

        const string effect = "too few zones have a node that may hold shards";
        return BarringFilters(settings, dataNodes).Select(setting => new DisablingSetting(setting, "", effect));

        static int CountZones(IEnumerable<NodeAttributes> nodes) => nodes.DistinctBy(node => node("zone")).Count();
    }

    private static AllocationFilter? FilterOf(IEnumerable<SettingValue> settings) =>
        AllocationFilter.Of(settings.Select(setting => $"{setting.Name}={setting.Value}"));
}
