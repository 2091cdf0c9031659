using System.Globalization;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;
using static Quorum.Base.Running.Finding;
using Finding = Quorum.Base.Running.Finding;

namespace Quorum.Features.Smoke;

/// <summary>Smoke checks for cluster health, the spread of shard copies across zones, and free disk space.</summary>
internal static class DataChecks
{
    private const string AwarenessSetting = "cluster.routing.allocation.awareness.attributes";
    private const string ForcedZonesSetting = "cluster.routing.allocation.awareness.force.zone.values";
    private const int MaxShardsShown = 5;

    public static SmokeCheck[] All =>
    [
        new("health-green",
            $"If the cluster is yellow right after a roll, wait. To see why a shard copy is unassigned and what to do, run {Advice.Status}",
            (seen, _) => seen.Health.Judge(health => Green(health, seen.Shards.Value ?? []))),
        new("copies-in-two-zones",
            $"Give the index at least one replica ({Advice.Docs("replicas")}), or accept the risk by adding "
                + "zero-replicas to the profile's SkipRules. If the index has replicas, check that every node has allocation awareness "
                + $"by zone. Then run {Advice.Status}",
            (seen, expected) => seen.Nodes.Judge(_ => seen.Shards.Judge(copies => TwoZones(copies, seen, expected))))
        {
            // Retry this check only for shards that have replicas, which may still be starting or relocating. Waiting cannot fix an index
            // without replicas.
            Settles = seen => seen.Shards.Value is not { } copies
                || copies.GroupBy(copy => copy.ShardName).Any(shard => shard.Count() > 1 && ZoneCount(shard, seen.Zones) < 2),
        },
        new("allocation-awareness",
            $"Every node must set {AwarenessSetting} to zone and list all zones in {ForcedZonesSetting}. "
                + $"Quorum sets both in the task definition. Remove any cluster setting that overrides them, then run {Advice.RollService}",
            (seen, expected) => seen.Nodes.Judge(nodes => seen.Settings.Judge(settings => Awareness(nodes, settings, expected)))),
        new("disk-below-low-watermark",
            FreeSpaceRemedy("VolumeSize"),
            (seen, _) => seen.Stats.Judge(stats => Disk(stats, seen.Nodes.Value ?? [], seen.Settings.Value)))
        {
            Settles = seen => seen.Stats.Error is not null,
            BetterRemedy = DiskRemedy,
        },
    ];

    private static Finding Green(ClusterHealth health, IReadOnlyList<ShardCopy> copies)
    {
        if (health.Status == HealthStatus.Green) return Pass($"green, {health.ActiveShards} copies active");
        if (health.Status == HealthStatus.Yellow && OnlyNewShards(copies) is [_, ..] shards)
            return Pass($"yellow only because the copies of new shards are still being created: {Words.List(shards, MaxShardsShown)}");

        var missing = copies.Where(copy => !copy.Serves)
            .Select(copy =>
                $"{copy.ShardName} {(copy.Primary ? "primary" : "replica")} {copy.State.ToString().ToLowerInvariant()}{copy.Why}")
            .ToList();
        return Fail(
            $"{health.Status.ToString().ToLowerInvariant()}: {health.UnassignedShards} unassigned, {health.InitializingShards} "
                + $"initializing{(missing.Count > 0 ? $": {Words.List(missing, MaxShardsShown)}" : "")}");
    }

    /// <summary>
    /// Returns the new shards whose copies are still being created. Returns an empty list if any other shard is missing a copy.
    /// </summary>
    public static List<string> OnlyNewShards(IEnumerable<ShardCopy> copies)
    {
        var incompleteShards = copies.GroupBy(copy => copy.ShardName).Where(shard => !shard.All(copy => copy.Serves)).ToList();
        return incompleteShards.TrueForAll(IsBeingCreated) ? incompleteShards.ConvertAll(shard => shard.Key) : [];
    }

    /// <summary>Returns true if a shard lacks copies only because it is new, for example after a rollover, a shrink or a restore.</summary>
    private static bool IsBeingCreated(IEnumerable<ShardCopy> shard) =>
        shard.Any(copy => copy.State == ShardState.Initializing || copy.IsQueued) && shard.All(copy => copy.Serves || copy.IsNew);

    private static Finding TwoZones(IReadOnlyList<ShardCopy> copies, SmokeObservation seen, SmokeExpectation expected)
    {
        var shards = copies.GroupBy(copy => copy.ShardName).ToList();
        if (shards.Count == 0) return Skip("there is no shard yet");
        var mountedCount = shards.RemoveAll(shard => shard.Count() == 1 && seen.Mounted.Contains(shard.First().Index));
        var replicated = shards.Where(shard => shard.Count() > 1).Select(shard => shard.First().Index).ToHashSet();
        var ilmBuildingCount = shards.RemoveAll(
            shard => shard.Count() == 1 && IlmWork.IsIntermediateIndex(shard.First().Index, replicated));
        var unreplicatedCount = shards.RemoveAll(shard => shard.Count() == 1 && expected.AcceptsZeroReplicas);
        var singleZoneShards = from shard in shards
                               where ZoneCount(shard, seen.Zones) < 2 && !IsBeingCreated(shard)
                               let started = shard.Count(copy => copy.Serves)
                               select $"{shard.Key} has {started} started {(started == 1 ? "copy" : "copies in one zone")}";
        return singleZoneShards.ToList() is { Count: > 0 } found
            ? Fail($"{found.Count} of {shards.Count} shards would not survive the loss of a zone: {Words.List(found, MaxShardsShown)}")
            : Pass($"{Words.Count(shards.Count, "shard")}, each in two zones or more"
                + (mountedCount > 0 ? $"; {mountedCount} more mounted from snapshots" : "")
                + (ilmBuildingCount > 0 ? $"; ILM is building {ilmBuildingCount} more from indices that have replicas" : "")
                + (unreplicatedCount > 0 ? $"; {unreplicatedCount} more have no replica, which SkipRules allows" : ""));
    }

    /// <summary>
    /// Counts the zones that have an active copy of a shard. A relocating copy counts toward its destination zone, as it does in
    /// Elasticsearch's allocation awareness.
    /// </summary>
    private static int ZoneCount(IEnumerable<ShardCopy> shard, IReadOnlyDictionary<string, string> zones) => shard
        .Where(copy => copy.Serves)
        .Select(copy => zones.GetValueOrDefault(copy.TargetName ?? copy.NodeName ?? "", ""))
        .Where(zone => zone.Length > 0)
        .Distinct()
        .Count();

    private static Finding Awareness(IReadOnlyList<NodeInfo> nodes, ClusterSettings settings, SmokeExpectation expected)
    {
        var zones = expected.Slots.Select(slot => slot.Zone).Distinct().ToList();
        var problems = new List<string>();
        foreach (var node in nodes)
        {
            if (!SettingValues(node, AwarenessSetting).Contains("zone"))
                problems.Add($"{node.Name}: {AwarenessSetting} does not include zone");
            var missing = zones.Except(SettingValues(node, ForcedZonesSetting)).ToList();
            if (missing.Count > 0) problems.Add($"{node.Name}: {ForcedZonesSetting} lacks {string.Join(", ", missing)}");
        }
        return Of(problems, $"awareness by zone is forced across {string.Join(", ", zones)}");

        string[] SettingValues(NodeInfo node, string name) =>
            (settings.ForNode(node).Explicit(name) ?? "").Split(',', StringSplitOptions.TrimEntries);
    }

    private static string FreeSpaceRemedy(string settings) =>
        "A node above the low watermark gets no new shard copies, so shards cannot recover onto it during a roll. Delete or move indices, "
            + $"or raise {settings}, then run {Advice.ProvisionInfra}";

    private static string? DiskRemedy(SmokeObservation seen, SmokeExpectation expected)
    {
        var nodes = seen.Nodes.Value ?? [];
        if (nodes.Any(node => node.IsOnAFolder))
            return "The volumes are local folders on a disk that is nearly full: free some space on this machine, "
                + $"then {Advice.Rerun}";

        var low = DiskWatermark.Low(seen.Settings.Value);
        var frozen = nodes.Where(node => Roles.Reported(node.Roles).IsFrozenOnly()).Select(node => node.Name);
        var fullNodes = (seen.Stats.Value ?? []).Where(low.IsReachedOn).Select(node => node.Name).Except(frozen).ToList();
        var settings = expected.Slots.Where(slot => fullNodes.Contains(slot.Name)).Select(slot => slot.VolumeSetting);
        return settings.Any() ? FreeSpaceRemedy(Words.List(settings.Distinct())) : null;
    }

    private static Finding Disk(IReadOnlyList<NodeStats> stats, IReadOnlyList<NodeInfo> nodes, ClusterSettings? settings)
    {
        var low = DiskWatermark.Low(settings);
        var frozen = nodes.Where(node => Roles.Reported(node.Roles).IsFrozenOnly()).Select(node => node.Name).ToList();
        var measured = stats.Where(node => node.DiskUsedPercent is not null && !frozen.Contains(node.Name)).ToList();
        return measured.Count == 0
            ? Skip("no node reported its disk")
            : Of(
                [
                    .. measured.Where(low.IsReachedOn)
                        .Select(node => $"{node.Name} uses {Percent(node.DiskUsedPercent)} (low watermark {WatermarkText(node)})"),
                ],
                $"at most {Percent(measured.Max(node => node.DiskUsedPercent))} used");

        string WatermarkText(NodeStats node) => low.FreeBytes is null && low.ShareOn(node) > low.UsedShare
            ? $"{Percent(100 * low.ShareOn(node))} on a disk of this size"
            : settings?.Effective(DiskWatermark.LowSetting) ?? "85%";
    }

    private static string Percent(double? value) => string.Create(CultureInfo.InvariantCulture, $"{value:0.#} %");
}
