namespace Quorum.Models.Elasticsearch;

internal enum AllocationVerdict { Yes, Throttle, No }

/// <summary>One decider's word on one node, as <c>_cluster/allocation/explain</c> gives it.</summary>
internal sealed record DeciderWord(string Decider, AllocationVerdict Verdict, string Explanation);

internal sealed partial class ClusterModel
{
    private static readonly ElasticsearchVersion FirstToSkipLeavingTiers = new(8, 11, 0);

    private readonly record struct Placement(ClusterState State, ShardCopy Copy, ElasticsearchNode Node)
    {
        public AllocationSettings Settings => State.Allocation;
        public IndexState Index => Copy.Group.Index;
        public AllocationEnable Enable => Index.Enable ?? Settings.Enable ?? (State.Master ?? Node).Enable;

        /// <summary>A primary that is allocated for the first time.</summary>
        public bool IsFresh => Copy.Primary && Copy.Group.InSync.Count == 0;
    }

    private static readonly (string Name, Func<Placement, bool> Forbids, Func<Placement, string> Why)[] Deciders =
    [
        ("max_retry", at => at.Copy.IsGivenUp, at =>
            $"it failed [{at.Copy.FailedAttempts}] times; call [POST /_cluster/reroute?retry_failed] to retry, [{at.Copy.Details}]"),
        ("enable", at => !IsEnabled(at), at => $"only [{at.Enable}] may be allocated, says the setting [routing.allocation.enable]"),
        ("same_shard", at => HasCopy(at.Copy.Group, at.Node), at => $"a copy of {at.Copy.Group} is already allocated to this node"),
        ("awareness", at => !FitsZone(at, joins: true), at =>
            $"there may be at most [{MostPerZone(at)}] of the [{at.Copy.Group.Copies.Count}] copies of this shard on nodes with "
                + $"[node.attr.zone: {at.Node.Zone}]"),
        ("filter", at => !PassesFilters(at.State, at.Index, at.Node), _ =>
            "the node does not match the filters of [routing.allocation.include, exclude, require]"),
        ("data_tier", at => !IsOnTier(at.State, at.Index, at.Node), at =>
            $"the index has a preference for tiers [{string.Join(",", at.Copy.Group.Index.Tiers.SelectMany(tier => tier.Names()))}]"),
        ("node_shutdown", at => IsRemoved(at.State, at.Node), at => $"node [{at.Node.Id}] is preparing to be removed from the cluster"),
        ("shards_limit", at => at.Index.MostPerNode is { } most && CopiesOfIndex(at) >= most, at =>
            $"the node has the [{at.Index.MostPerNode}] copies of this index that [{IndexState.MostPerNodeSetting}] allows"),
        ("node_version", IsTooOld, at => $"the node's version [{at.Node.Version}] is older than that of the copy it would recover from"),
        ("replica_after_primary_active", at => at.Copy is { Primary: false, Group.Primary.Active: false }, _ =>
            "primary shard for this replica is not yet active"),
        ("disk_threshold", at => !FitsDisk(at), at =>
            $"the node {(IsAboveLow(at) ? "is above the low" : "would be above the high")} watermark, "
                + $"having {1 - Used(at.Node):0.##%} free"),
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
        if (verdict == AllocationVerdict.No) return verdict;
        if (IsBeingSaved(state, copy))
        {
            words?.Add(new DeciderWord("snapshot_in_progress", AllocationVerdict.Throttle, "a snapshot of this shard has not ended"));
            return AllocationVerdict.Throttle;
        }
        if (!IsBusy(at)) return verdict;
        words?.Add(new DeciderWord("throttling", AllocationVerdict.Throttle, "reached the limit of concurrent recoveries"));
        return AllocationVerdict.Throttle;
    }

    /// <summary>Whether a started copy may stay where it is.</summary>
    public static bool CanRemain(ClusterState state, ShardCopy copy)
    {
        var at = new Placement(state, copy, copy.Node!);
        return MayHold(state, at.Index, at.Node)
            && !IsOverfull(state, at.Node)
            && FitsZone(at, joins: false)
            && !(at.Index.MostPerNode is { } most && CopiesOfIndex(at) > most);
    }

    /// <summary>What holds for all copies of an index alike.</summary>
    public static bool MayHold(ClusterState state, IndexState index, ElasticsearchNode node) =>
        node.Roles.HoldsData() && IsOnTier(state, index, node) && !IsRemoved(state, node) && PassesFilters(state, index, node);

    private static int CopiesOfIndex(Placement at) =>
        at.Index.Shards.Sum(group => group.Copies.Count(copy => (copy.Target ?? copy.Node) == at.Node));

    private static bool IsEnabled(Placement at) => at.Enable switch
    {
        AllocationEnable.All => true,
        AllocationEnable.Primaries => at.Copy.Primary,
        AllocationEnable.NewPrimaries => at.IsFresh && !at.Copy.Active,
        _ => false,
    };

    private static bool IsRemoved(ClusterState state, ElasticsearchNode node) =>
        state.Shutdowns.Count > 0 && state.Shutdowns.TryGetValue(node.Id, out var record) && record.Type != ShutdownType.Restart;

    // A replica recovers from its primary, and a moving primary from where it was.
    private static bool IsTooOld(Placement at) => at.Copy.Primary
        ? at.Copy.Active && at.Node.Version < at.Copy.Node!.Version
        : at.Copy.Group.Primary.Node is { } leader && at.Node.Version < leader.Version;

    /// <param name="joins">Whether the copy would come to this zone; otherwise it is there.</param>
    private static bool FitsZone(Placement at, bool joins)
    {
        if (!(at.Settings.AwareOfZones ?? at.State.Master!.Start.AwareOfZones)) return true;
        if (at.Index.AutoExpand?.Most == ReplicaRange.All) return true;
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

    private static bool PassesFilters(ClusterState state, IndexState index, ElasticsearchNode node) =>
        (state.Master ?? node).Filters.Apply(state.Allocation.Filters).Allows(node) && index.Filters.Allows(node);

    // The first preferred tier that has a node counts. If none has one, the index has no place at all.
    private static bool IsOnTier(ClusterState state, IndexState index, ElasticsearchNode node)
    {
        var present = state.Tiers ??= PresentTiers(state);
        foreach (var tier in index.Tiers)
            if ((present & (tier | NodeRoles.Data)) != 0) return node.Serves(tier | NodeRoles.Data);
        return index.Tiers.Length == 0;
    }

    private static NodeRoles PresentTiers(ClusterState state)
    {
        var roles = NodeRoles.None;
        foreach (var node in state.Nodes)
            if (!IsRemoved(state, node) || state.Master!.Version < FirstToSkipLeavingTiers) roles |= node.Roles;
        return roles;
    }

    private static bool FitsDisk(Placement at)
    {
        if (!at.Settings.DiskThreshold || at.Copy is { Primary: true, Active: false } && !at.IsFresh) return true;
        var (group, volume) = (at.Copy.Group, at.Node.Volume);
        var more = group.Bytes - (volume.Find(group.Index.Uuid, group.Number)?.Bytes ?? 0);
        return !IsAboveLow(at) && volume.UsedBytes + more <= Watermark.High.MaxBytes(at.State, volume);
    }

    private static bool IsAboveLow(Placement at) => !at.IsFresh && Watermark.Low.IsExceeded(at.State, at.Node.Volume);

    /// <summary>Above the high watermark, even without the copies that are leaving.</summary>
    private static bool IsOverfull(ClusterState state, ElasticsearchNode node)
    {
        if (node.Volume.IsUnseen) return false;

        var used = node.Volume.UsedBytes;
        foreach (var copy in node.Leaving) used -= copy.Stored!.Bytes;
        return state.Allocation.DiskThreshold && used > Watermark.High.MaxBytes(state, node.Volume);
    }

    private static double Used(ElasticsearchNode node) => (double)node.Volume.UsedBytes / node.Volume.TotalBytes;

    private int MostRecoveries(ClusterState state) => state.Allocation.ConcurrentRecoveries ?? Options.NodeConcurrentRecoveries;

    private bool IsBeingSaved(ClusterState state, ShardCopy copy) =>
        state.ShardSnapshots.Count > 0
        && copy is { Primary: true, Active: true }
        && Unsaved(state).Any(each => each.Shard == copy.Group && each.PausedAt is null);

    private bool IsBusy(Placement at)
    {
        if (at.Copy is { Primary: true, Active: false })
            return !at.IsFresh && at.Node.InitialPrimaries >= Options.NodeInitialPrimariesRecoveries;
        return at.Node.IncomingRecoveries >= MostRecoveries(at.State) || IsSourceBusy(at.State, at.Copy);
    }

    private bool IsSourceBusy(ClusterState state, ShardCopy copy) => copy.Group.Primary.Node?.OutgoingRecoveries >= MostRecoveries(state);
}
