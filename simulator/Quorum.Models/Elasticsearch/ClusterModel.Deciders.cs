using System.IO.Enumeration;

namespace Quorum.Models.Elasticsearch;

public enum AllocationVerdict { Yes, Throttle, No }

/// <summary>One decider's word on one node, as <c>_cluster/allocation/explain</c> gives it.</summary>
public sealed record DeciderWord(string Decider, AllocationVerdict Verdict, string Explanation);

public sealed partial class ClusterModel
{
    private readonly record struct Placement(ClusterState State, ShardCopy Copy, ElasticsearchNode Node)
    {
        public AllocationSettings Settings => State.Allocation;
        public AllocationEnable Enable => Copy.Group.Index.Enable ?? Settings.Enable;

        /// <summary>A primary that is allocated for the first time.</summary>
        public bool IsFresh => Copy.Primary && Copy.Group.InSync.Count == 0;
    }

    private static readonly (string Name, Func<Placement, bool> Forbids, Func<Placement, string> Why)[] Deciders =
    [
        ("enable", at => !IsEnabled(at), at => $"only [{at.Enable}] may be allocated, says the setting [routing.allocation.enable]"),
        ("same_shard", at => HasCopy(at.Copy.Group, at.Node), at => $"a copy of {at.Copy.Group} is already allocated to this node"),
        ("awareness", at => !FitsZone(at, joins: true), at =>
            $"there may be at most [{MostPerZone(at)}] of the [{at.Copy.Group.Copies.Count}] copies of this shard on nodes with "
                + $"[node.attr.zone: {at.Node.Zone}]"),
        ("filter", at => !PassesFilters(at), _ => "the node does not match the filters of [routing.allocation.include, exclude, require]"),
        ("data_tier", at => !IsOnTier(at), at =>
            $"the index has a preference for tiers [{string.Join(",", at.Copy.Group.Index.Tiers.SelectMany(tier => tier.Names()))}]"),
        ("node_shutdown", IsRemoved, at => $"node [{at.Node.Id}] is preparing to be removed from the cluster"),
        ("node_version", IsTooOld, at => $"the node's version [{at.Node.Version}] is older than that of the copy it would recover from"),
        ("replica_after_primary_active", at => at.Copy is { Primary: false, Group.Primary.Active: false }, _ =>
            "primary shard for this replica is not yet active"),
        ("disk_threshold", at => !FitsDisk(at), at =>
            $"the node is above the {(at.IsFresh ? "high" : "low")} watermark, having {1 - Used(at.Node):0.##%} free"),
    ];

    /// <summary>
    /// Whether a copy may be allocated to a node. With <paramref name="words"/> every objection is collected, without it the first one ends
    /// it.
    /// </summary>
    public AllocationVerdict Decide(ClusterState state, ShardCopy copy, ElasticsearchNode node, List<DeciderWord>? words)
    {
        if (!node.Roles.HoldsData()) return AllocationVerdict.No;
        var at = new Placement(state, copy, node);
        var verdict = AllocationVerdict.Yes;
        foreach (var (name, forbids, why) in Deciders)
        {
            if (!forbids(at)) continue;
            verdict = AllocationVerdict.No;
            if (words is null) return verdict;
            words.Add(new DeciderWord(name, verdict, why(at)));
        }
        if (verdict == AllocationVerdict.No || !IsBusy(at)) return verdict;
        words?.Add(new DeciderWord("throttling", AllocationVerdict.Throttle, "reached the limit of concurrent recoveries"));
        return AllocationVerdict.Throttle;
    }

    /// <summary>Whether a started copy may stay where it is.</summary>
    private static bool CanRemain(ClusterState state, ShardCopy copy)
    {
        var (at, settings) = (new Placement(state, copy, copy.Node!), state.Allocation);
        var full = settings.DiskThreshold && copy.Node!.Volume.OtherBytes > 0 && Watermark.High.IsExceeded(state, copy.Node.Volume);
        return !IsRemoved(at) && PassesFilters(at) && IsOnTier(at) && !full && FitsZone(at, joins: false);
    }

    private static bool IsEnabled(Placement at) => at.Enable switch
    {
        AllocationEnable.All => true,
        AllocationEnable.Primaries => at.Copy.Primary,
        AllocationEnable.NewPrimaries => at.IsFresh && !at.Copy.Active,
        _ => false,
    };

    private static bool IsRemoved(Placement at) =>
        at.State.Shutdowns.Count > 0
        && at.State.Shutdowns.TryGetValue(at.Node.Id, out var record)
        && record.Type != ShutdownType.Restart;

    // A replica recovers from its primary, and a moving primary from where it was.
    private static bool IsTooOld(Placement at) => at.Copy.Primary
        ? at.Copy.Active && at.Node.Version < at.Copy.Node!.Version
        : at.Copy.Group.Primary.Node is { } leader && at.Node.Version < leader.Version;

    /// <param name="joins">Whether the copy would come to this zone; otherwise it is there.</param>
    private static bool FitsZone(Placement at, bool joins)
    {
        if (!(at.Settings.AwareOfZones ?? at.State.Master!.Start.AwareOfZones)) return true;
        if (at.Node.Zone.Length == 0) return false;
        var here = joins ? 1 : 0;
        foreach (var other in at.Copy.Group.Copies)
            if (!(joins && ReferenceEquals(other, at.Copy)) && (other.Target ?? other.Node)?.Zone == at.Node.Zone) here++;
        return here <= MostPerZone(at);
    }

    private static int MostPerZone(Placement at)
    {
        if (at.State.Zones == 0)
        {
            var forced = at.Settings.ForcedZones ?? at.State.Master!.Start.ForcedZones;
            var real = at.State.Nodes.Where(node => node.Roles.HoldsData() && node.Zone.Length > 0).Select(node => node.Zone);
            at.State.Zones = Math.Max(1, real.Union(forced).Count());
        }
        return (at.Copy.Group.Copies.Count + at.State.Zones - 1) / at.State.Zones;
    }

    private static bool PassesFilters(Placement at)
    {
        foreach (var (kind, attribute, values) in at.Settings.Filters)
        {
            var value = attribute switch
            {
                "_name" => at.Node.Name,
                "_id" => at.Node.Id,
                "_ip" or "_host" or "_publish_ip" => at.Node.Address,
                "zone" => at.Node.Zone,
                _ => "",
            };
            if (MatchesAny(values, value) == (kind == "exclude")) return false;
        }
        return at.Copy.Group.Index.ExcludedNames is not { } names || !MatchesAny(names, at.Node.Name);
    }

    // The first preferred tier that has any node counts.
    private static bool IsOnTier(Placement at)
    {
        foreach (var tier in at.Copy.Group.Index.Tiers)
            foreach (var node in at.State.Nodes)
                if (node.Serves(tier | NodeRoles.Data)) return at.Node.Serves(tier | NodeRoles.Data);
        return true;
    }

    private static bool MatchesAny(string patterns, string value)
    {
        foreach (var pattern in patterns.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            if (FileSystemName.MatchesSimpleExpression(pattern, value, ignoreCase: false)) return true;
        return false;
    }

    private static bool FitsDisk(Placement at)
    {
        if (!at.Settings.DiskThreshold || at.Copy is { Primary: true, Active: false } && !at.IsFresh) return true;
        var (group, volume) = (at.Copy.Group, at.Node.Volume);
        var more = volume.Find(group.Index.Uuid, group.Number) is null ? group.Bytes : 0;
        return volume.UsedBytes + more < (at.IsFresh ? Watermark.High : Watermark.Low).MostBytes(at.State, volume);
    }

    private static double Used(ElasticsearchNode node) => (double)node.Volume.UsedBytes / node.Volume.TotalBytes;

    private int MostRecoveries(ClusterState state) => state.Allocation.ConcurrentRecoveries ?? Options.NodeConcurrentRecoveries;

    private bool IsBusy(Placement at)
    {
        if (at.Copy is { Primary: true, Active: false })
            return !at.IsFresh && at.Node.InitialPrimaries >= Options.NodeInitialPrimariesRecoveries;
        var most = MostRecoveries(at.State);
        return at.Node.IncomingRecoveries >= most || at.Copy.Group.Primary.Node?.OutgoingRecoveries >= most;
    }
}
