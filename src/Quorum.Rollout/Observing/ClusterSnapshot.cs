using System.Collections.Immutable;
using System.Globalization;

namespace Quorum.Rollout.Observing;

/// <summary>What Elasticsearch said of itself at one moment.</summary>
internal sealed record ClusterSnapshot
{
    /// <summary>Slot index of something that belongs to no slot of the goal.</summary>
    public const int Foreign = -2;

    /// <summary>Slot index of nothing: no elected master, an unassigned copy.</summary>
    public const int Nowhere = -1;

    internal const int DefaultRecoveries = 2;

    /// <summary>When the first call of the read was sent.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>Why it could not be read (no node answers, no master), null when it was. All else is then unknown.</summary>
    public string? Unread { get; init; }

    /// <summary>False: node shutdown records cannot be used here (found by asking, not assumed from the version).</summary>
    public bool ShutdownRecordsUsable { get; init; } = true;

    /// <summary>The error with which the cluster refuses to report its disks, or null if it reports them.</summary>
    public string? DisksRefusal { get; init; }

    public string ClusterUuid { get; init; } = "";

    public HealthStatus Health { get; init; }

    public int Initializing { get; init; }

    public int Relocating { get; init; }

    public int InFlightFetches { get; init; }

    public int PendingTasks { get; init; }

    /// <summary>By slot; null when the slot's node is not in the cluster.</summary>
    public ImmutableArray<NodeView?> Nodes { get; init; } = [];

    /// <summary>Slots whose node is in the cluster: the non-null ones of <see cref="Nodes"/>.</summary>
    public SlotSet Joined { get; init; }

    public ImmutableArray<ShardView> Shards { get; init; } = [];

    /// <summary>Slot of the elected master; <see cref="Nowhere"/> or <see cref="Foreign"/> otherwise.</summary>
    public int ElectedMaster { get; init; } = Nowhere;

    /// <summary>Slots in the last committed voting configuration.</summary>
    public SlotSet Voters { get; init; }

    /// <summary>Members of the voting configuration that are in the cluster and no slot's node.</summary>
    public int ForeignVoters { get; init; }

    /// <summary>Members of the voting configuration that are in no node list: down, and nobody can say which slot they were.</summary>
    public int AbsentVoters { get; init; }

    /// <summary>Names of the nodes that somebody excluded from voting.</summary>
    public ImmutableArray<string> VotingExclusions { get; init; } = [];

    public ImmutableArray<ShutdownRecord> ShutdownRecords { get; init; } = [];

    /// <summary>The cluster settings, with the file of the elected master.</summary>
    public SettingLayers Settings { get; init; } = SettingLayers.Empty;

    /// <summary>The cluster's allocation filters, as <c>name=value</c>, e.g. <c>cluster.routing.allocation.exclude._name</c>.</summary>
    public ImmutableArray<string> StuckSettings
    {
        get;
        init => (field, Filter) = (value, AllocationFilter.Of(value));
    } = [];

    internal AllocationFilter? Filter { get; private init; }

    /// <summary>The filters in the elected master's <c>elasticsearch.yml</c> that no cluster setting overrides.</summary>
    internal ImmutableArray<string> ConfiguredFilters { get; init; } = [];

    /// <inheritdoc cref="Reshaping.Exclusions.NeedRepair"/>
    internal bool ExclusionsNeedRepair { get; init; }

    /// <summary>How many recoveries a node receives and sends at once.</summary>
    internal (int Incoming, int Outgoing) RecoveryLimits { get; init; } = (DefaultRecoveries, DefaultRecoveries);

    /// <summary><c>cluster.routing.allocation.total_shards_per_node</c>; null when there is no limit.</summary>
    internal int? MostPerNode => ShardView.ParseLimit(Settings.Find(Rules.DisablingSettings.ShardLimit)?.Value);

    /// <summary>No copy is on its way to a node.</summary>
    internal bool IsStill => Initializing + Relocating + InFlightFetches == 0;

    public int SnapshotsInFlight { get; init; }

    /// <summary>The shards that a running snapshot has not saved yet. Null when that is not known, so it may be any.</summary>
    internal IReadOnlySet<(string Index, int Number)>? Unsaved { get; init; }

    /// <summary>The running snapshots of the second repository that have lost no shard, the oldest first.</summary>
    internal ImmutableArray<string> Backups { get; init; } = [];

    /// <summary>Like <see cref="Unsaved"/>, but for all repositories except the second one.</summary>
    internal IReadOnlySet<(string Index, int Number)>? UnsavedWithoutBackups { get; init; }

    /// <summary>Indices in an ILM shrink step.</summary>
    public ImmutableArray<string> Shrinking { get; init; } = [];

    public static ClusterSnapshot Unreachable(DateTimeOffset at, string why, int slots) =>
        new() { At = at, Unread = why, Nodes = [.. new NodeView?[slots]] };
}

/// <param name="Id">Node id: new at each start on an empty data path, kept on a kept one.</param>
/// <param name="DiskUsed">Fraction of the data disk in use; NaN when unknown.</param>
/// <param name="StartedAt">Start of its process; null when unknown.</param>
/// <param name="LowWatermark">Fraction of this disk in use from which the node gets no new copies.</param>
internal sealed record NodeView(
    string Id,
    string Name,
    string Address,
    ElasticsearchVersion Version,
    SlotRoles Roles,
    double DiskUsed,
    DateTimeOffset? StartedAt = null,
    double LowWatermark = 0.85)
{
    internal IReadOnlyDictionary<string, string>? Attributes { get; init; }

    /// <inheritdoc cref="SettingLayers.File"/>
    internal IReadOnlyDictionary<string, string> Settings { get; init; } = SettingLayers.Empty.File;

    /// <summary>The bytes that it copies in a second, for all its recoveries together. Null when no limit is known.</summary>
    internal long? CopyRate { get; init; }
}

/// <param name="Slot">Slot of the node it is for; <see cref="ClusterSnapshot.Foreign"/> when that node is no slot's.</param>
/// <param name="Reason">As written by who made it; ours begin with <see cref="RollRecord.ReasonPrefix"/>.</param>
internal sealed record ShutdownRecord(string NodeId, int Slot, string Type, string Reason)
{
    public bool IsOurs { get; } = Reason.StartsWith(RollRecord.ReasonPrefix, StringComparison.Ordinal);
}

internal enum CopyState { Unassigned, Initializing, Started, Relocating }

/// <param name="Slot">Where it is; <see cref="ClusterSnapshot.Nowhere"/> when unassigned.</param>
internal readonly record struct CopyView(int Slot, bool Primary, CopyState State, bool InSync)
{
    /// <summary>The slot that it relocates to. Null when it does not move, or when its target is not known.</summary>
    internal int? Target { get; init; }

    /// <summary>A relocating copy serves from its source until its target has started.</summary>
    internal bool Serves => InSync && State is CopyState.Started or CopyState.Relocating;

    /// <summary>A target that is not known may be any slot.</summary>
    internal bool MovesInto(SlotSet set) =>
        State == CopyState.Relocating && (Target is { } target ? set.Contains(target) : !set.IsEmpty);

    /// <summary>A move may end at any moment, so a copy counts at both its ends.</summary>
    internal bool Touches(SlotSet set) => set.Contains(Slot) || MovesInto(set);
}

/// <summary>One shard with all its copies.</summary>
internal sealed record ShardView
{
    public ShardView(string index, int number, ImmutableArray<CopyView> copies, int waitForActive = 1)
    {
        (Index, Number, Copies, WaitForActive) = (index, number, copies, waitForActive);
        foreach (var copy in copies)
        {
            if (copy.Primary) PrimarySlot = copy.Slot;
            if (copy.Slot >= 0) Placed |= SlotSet.Of(copy.Slot);
            if (copy.State == CopyState.Unassigned) Unassigned++;
            if (copy.State == CopyState.Relocating) IsMoving = true;
            if (!copy.Serves) continue;
            if (copy.Slot >= 0) Started |= SlotSet.Of(copy.Slot); else StartedElsewhere++;
        }
    }

    public string Index { get; }

    public int Number { get; }

    public ImmutableArray<CopyView> Copies { get; }

    /// <summary><c>index.write.wait_for_active_shards</c>; all = number of copies.</summary>
    public int WaitForActive { get; }

    /// <summary>Of a searchable snapshot: its data is in the repository, so it needs no replica.</summary>
    public bool IsMounted { get; init; }

    /// <summary>Size of its largest copy. It is read only for a reshaping.</summary>
    public long Bytes { get; init; }

    /// <summary>The index's <c>_tier_preference</c>, in order; empty when any data node will do.</summary>
    public ImmutableArray<SlotRoles> Tiers { get; init; } = [];

    /// <summary>The fewest copies that <c>auto_expand_replicas</c> allows; null when their number is fixed.</summary>
    public int? LeastCopies { get; init; }

    /// <summary>Of its index; null when that has none.</summary>
    internal AllocationFilter? Filter { get; init; }

    /// <summary><c>index.routing.allocation.total_shards_per_node</c>; null when there is no limit.</summary>
    internal int? MostPerNode { get; init; }

    /// <summary><c>index.routing.allocation.enable</c> in lower case; null when it is not set.</summary>
    internal string? Enable { get; init; }

    internal CopyFailure? Failure { get; init; }

    /// <summary>The shard has had data, and its primary has no node.</summary>
    internal bool AwaitsItsData { get; init; }

    /// <summary>Its only copy is all there is of its data.</summary>
    public bool LacksReplica => Copies.Length == 1 && !IsMounted;

    /// <summary>Slots with a started in-sync copy.</summary>
    public SlotSet Started { get; }

    /// <summary>Started in-sync copies on nodes of no slot.</summary>
    public int StartedElsewhere { get; }

    /// <summary>Slots with a copy in any state.</summary>
    public SlotSet Placed { get; }

    public int Unassigned { get; }

    internal bool IsMoving { get; }

    /// <returns>Null for no limit.</returns>
    internal static int? ParseLimit(string? text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var limit) && limit > 0 ? limit : null;

    internal bool IsSameShard(ShardView? other) => Index == other?.Index && Number == other.Number;

    /// <summary>A copy that serves is left when these slots are down.</summary>
    public bool HasStartedOutside(SlotSet set) => StartedOutside(set) > 0;

    /// <summary>Counts the copies that serve when these slots are down. One that is moving into them may have arrived by then.</summary>
    internal int StartedOutside(SlotSet set) => IsMoving ? CountOutside(set) : (Started - set).Count + StartedElsewhere;

    /// <summary>These slots hold a copy, or one is moving to them.</summary>
    internal bool Touches(SlotSet set) => Placed.Overlaps(set) || (IsMoving && HasArrivalIn(set));

    private int CountOutside(SlotSet set) => Copies.Count(copy => copy.Serves && !copy.Touches(set));

    private bool HasArrivalIn(SlotSet set) => Copies.Any(copy => copy.MovesInto(set));

    public int PrimarySlot { get; } = ClusterSnapshot.Nowhere;

    /// <summary><c>[index][number]</c>, as Elasticsearch writes it.</summary>
    public override string ToString() => $"[{Index}][{Number}]";
}
