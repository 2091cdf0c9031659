using System.Collections.Immutable;
using Quorum.Models.Elasticsearch;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;
using Quorum.Rollout.Rules;
using CopyState = Quorum.Rollout.Observing.CopyState;
using HealthStatus = Quorum.Rollout.Observing.HealthStatus;
using ModelHealth = Quorum.Models.Elasticsearch.HealthStatus;
using ShutdownRecord = Quorum.Rollout.Observing.ShutdownRecord;

namespace Quorum.Rehearsal.World;

/// <summary>
/// Reads the complete state of the Elasticsearch model. Like the real reader, it remembers the slot of each node ID, because Elasticsearch
/// reports only the ID of a node that is down.
/// </summary>
internal sealed class SnapshotReader(ClusterModel search, string[] slots, DateTimeOffset epoch)
{
    private const string BackupRepository = "quorum-backup";

    private readonly Dictionary<string, int> _slotOfName = slots.Index().ToDictionary(slot => slot.Item, slot => slot.Index);
    private readonly Dictionary<string, int> _slotOfId = new(StringComparer.Ordinal);
    private readonly Dictionary<string, AllocationFilter?> _filters = [];
    private ClusterSnapshot? _cached;
    private (long Published, int Unsaved) _version;
    private (long Revision, int Disks, int Pending, int Unsaved) _cacheKey;

    /// <summary>Whether to read shard sizes. The real adapter reads them only for a reshaping.</summary>
    public bool ReadsSizes { get; init; }

    public static SnapshotReader Of(SimWorld world) =>
        new(world.Search, [.. world.Scenario.Slots.Select(slot => slot.Name)], world.At(TimeSpan.Zero))
        {
            ReadsSizes = world.Scenario.Reshaping is not null,
        };

    /// <param name="diskRevision">A counter that changes whenever a fault fills or empties a disk.</param>
    public ClusterSnapshot Read(ClusterState state, int diskRevision, DateTimeOffset at)
    {
        _version = VersionOf(state);
        var now = (search.Revision, diskRevision, state.PendingTasks, _version.Unsaved);
        if (_cached is { } cached && _cacheKey == now) return cached with { At = at };
        _cacheKey = now;
        return _cached = Read(state, state.Nodes, at);
    }

    /// <summary>Returns true if the cluster state has not changed since the last read.</summary>
    public bool IsUnchanged(ClusterState state) => _version == VersionOf(state);

    /// <param name="listedNodes">The node list. It may come from a different node than the other responses.</param>
    public ClusterSnapshot Read(ClusterState state, IReadOnlyList<ElasticsearchNode> listedNodes, DateTimeOffset at)
    {
        var count = slots.Length;
        var views = new NodeView?[count];
        var joined = SlotSet.Empty;
        foreach (var node in listedNodes)
        {
            var slot = SlotOf(node.Name);
            _slotOfId[node.Id] = slot;
            if (slot < 0) continue;
            views[slot] = new NodeView(
                node.Id,
                node.Name,
                node.Address,
                new(node.Version.Major, node.Version.Minor, node.Version.Patch),
                SimWorld.ToSlotRoles(node.Roles),
                (double)node.Volume.UsedBytes / node.Volume.TotalBytes,
                epoch + node.StartedAt)
            {
                Attributes = node.Attributes,
                Settings = node.Start.Settings,
                CopyRate = (long)search.ConfiguredRateOf(node),
            };
            joined |= SlotSet.Of(slot);
        }
        var (voters, foreignVoters, absentVoters) = (SlotSet.Empty, 0, 0);
        foreach (var id in state.VotingConfiguration)
        {
            if (!_slotOfId.TryGetValue(id, out var slot) || (slot >= 0 && views[slot] is { } now && now.Id != id)) absentVoters++;
            else if (slot >= 0) voters |= SlotSet.Of(slot);
            else foreignVoters++;
        }
        var backups = state.Repositories.GetValueOrDefault(BackupRepository)?.Snapshots.FindAll(each => each.EndedAt is null) ?? [];
        var unsaved = UnsavedShards(state, except: []);
        var health = search.Health(state);
        return new ClusterSnapshot
        {
            At = at,
            ClusterUuid = state.Uuid,
            Health = health.Status switch
            {
                ModelHealth.Green => HealthStatus.Green,
                ModelHealth.Yellow => HealthStatus.Yellow,
                _ => HealthStatus.Red,
            },
            Initializing = health.Initializing,
            Relocating = health.Relocating,
            PendingTasks = state.PendingTasks,
            Nodes = [.. views],
            Joined = joined,
            Shards = Shards(state),
            ElectedMaster = state.Master is { } master ? SlotOf(master.Name) : ClusterSnapshot.Nowhere,
            Voters = voters,
            ForeignVoters = foreignVoters,
            AbsentVoters = absentVoters,
            VotingExclusions = [.. state.VotingExclusions.Select(exclusion => exclusion.NodeName)],
            ShutdownRecords = ShutdownRecordsOf(state),
            Settings = new()
            {
                Transient = state.Transient.ToDictionary(),
                Persistent = state.Persistent.ToDictionary(),
                File = state.Master?.Start.Settings ?? SettingLayers.Empty.File,
            },
            StuckSettings = FilterSettings(state),
            ExclusionsNeedRepair = state.Persistent.Count > 0 && ExclusionsOf(state).NeedRepair,
            SnapshotsInFlight = state.Repositories.Values.Sum(each => each.Snapshots.Count(snapshot => snapshot.EndedAt is null)),
            Unsaved = unsaved,
            Backups = [.. backups.Where(backup => !HasFailures(state, backup)).Select(backup => backup.Name)],
            UnsavedWithoutBackups = backups is [] ? unsaved : UnsavedShards(state, except: backups),
            Shrinking = [.. state.Indices.Where(IsShrinking).Select(index => index.Name)],
        };
    }

    /// <summary>Returns the number of bytes that each recovery and each snapshot has copied.</summary>
    public Dictionary<string, WorkDone> WorkDone(ClusterState state)
    {
        var recoveries = RecoveringCopies(state).Select(copy => (Name: $"{copy.Group}", Done: Of(copy.Group, search.Recovered(copy))));
        var snapshots = state.ShardSnapshots.Select(each => (each.Snapshot.Name, Done: Of(each.Shard, each.Done(search.Now))));
        return recoveries.Concat(snapshots).AggregateBy(work => work.Name, default(WorkDone), (sum, work) => sum.Plus(work.Done))
            .ToDictionary();
    }

    public Dictionary<string, WorkDone> RecoveriesOf(ClusterState state) => RecoveringCopies(state).ToDictionary(
        copy => Recoveries.NameOf(copy.Group.Index.Name, copy.Group.Number, (copy.Target ?? copy.Node)!.Name),
        copy => Of(copy.Group, search.Recovered(copy)));

    public NodeDecision[] Explain(ClusterState state, string index, int shard, bool primary)
    {
        var copy = state.Index(index)?.Shards[shard].Copies.Find(each => each.Primary == primary && each.Node is null);
        return copy is null ? [] : [.. state.Nodes.Where(node => node.Roles.HoldsData()).Select(DecideOn)];

        NodeDecision DecideOn(ElasticsearchNode node)
        {
            var words = new List<DeciderWord>();
            var verdict = search.Decide(state, copy, node, words);
            var refusals = words.Where(word => word.Verdict == AllocationVerdict.No).Select(word => (word.Decider, word.Explanation));
            return new(node.Name, verdict == AllocationVerdict.Throttle, refusals.ToDictionary());
        }
    }

    public static Exclusions ExclusionsOf(ClusterState state) =>
        new(state.Persistent.Where(setting => Exclusions.Includes(setting.Key)).ToDictionary(), ImmutableDictionary<string, string>.Empty);

    private static WorkDone Of(ShardGroup shard, double copiedFraction) => new((long)(shard.Bytes * copiedFraction), shard.Bytes);

    private IEnumerable<ShardCopy> RecoveringCopies(ClusterState state) =>
        from index in state.Indices
        from shard in index.Shards
        from copy in shard.Copies
        where copy.RecoveryEnds > search.Now && copy.Node is not null
        select copy;

    /// <summary>
    /// Returns the cluster state version and the number of unfinished shard snapshots. Elasticsearch increments the version when a shard
    /// snapshot finishes, but the model does not.
    /// </summary>
    private (long Published, int Unsaved) VersionOf(ClusterState state) =>
        (state.Version, state.ShardSnapshots.Count == 0 ? 0 : search.Unsaved(state).Count());

    private IReadOnlySet<(string, int)> UnsavedShards(ClusterState state, List<Snapshot> except) => state.ShardSnapshots.Count == 0
        ? ImmutableHashSet<(string, int)>.Empty
        : search.Unsaved(state)
            .Where(each => !except.Contains(each.Snapshot))
            .Select(each => (each.Shard.Index.Name, each.Shard.Number))
            .ToHashSet();

    private static bool HasFailures(ClusterState state, Snapshot snapshot) =>
        state.ShardSnapshots.Exists(each => each.Snapshot == snapshot && each.HasFailed);

    private ImmutableArray<ShardView> Shards(ClusterState state) =>
    [
        .. from index in state.Indices
           let tiers = index.Tiers.Select(SimWorld.ToSlotRoles).ToImmutableArray()
           let filter = FilterOf(index)
           from shard in index.Shards
           let wait = index.WaitForActiveShards == IndexState.AllShards ? shard.Copies.Count : index.WaitForActiveShards
           select new ShardView(index.Name, shard.Number, [.. shard.Copies.Select(copy => View(shard, copy))], wait)
           {
               Bytes = ReadsSizes && shard.ActiveCopies > 0 ? shard.Bytes : 0,
               LeastCopies = ReadsSizes ? index.AutoExpand?.Least + 1 : null,
               MostPerNode = index.MostPerNode,
               Enable = index.Settings.GetValueOrDefault(PlacementRules.IndexEnable),
               AwaitsItsData = shard.Primary is { Node: null, IsNew: false },
               Tiers = tiers,
               Filter = filter,
               Failure = FailureOf(state, shard),
           },
    ];

    /// <summary>Returns the index's allocation filter. Filters are cached because a rehearsal reads them thousands of times.</summary>
    private AllocationFilter? FilterOf(IndexState index)
    {
        var text = string.Join(' ', index.Settings.Where(IsFilter).Select(FormatSetting));
        return text.Length == 0 ? null : _filters.GetValueOrDefault(text) ?? (_filters[text] = AllocationFilter.Of(text.Split(' ')));
    }

    private CopyFailure? FailureOf(ClusterState state, ShardGroup shard)
    {
        if (shard.Copies.Find(IsGivenUp) is not { } first) return null;
        var nodes = shard.Copies.Where(IsGivenUp).SelectMany(copy => copy.FailedNodes).Select(state.NodeById).OfType<ElasticsearchNode>();
        return new(SlotSet.Of(nodes.Select(node => SlotOf(node.Name))), first.Details ?? "");

        static bool IsGivenUp(ShardCopy copy) => copy is { IsGivenUp: true, Node: null };
    }

    private CopyView View(ShardGroup group, ShardCopy copy) => new(
        copy.Node is { } node ? SlotOf(node.Name) : ClusterSnapshot.Nowhere,
        copy.Primary,
        copy.State switch
        {
            Models.Elasticsearch.CopyState.Started => CopyState.Started,
            Models.Elasticsearch.CopyState.Relocating => CopyState.Relocating,
            Models.Elasticsearch.CopyState.Initializing => CopyState.Initializing,
            _ => CopyState.Unassigned,
        },
        copy.Stored is { } stored && group.InSync.Contains(stored.AllocationId))
    {
        Target = copy.Target is { } target ? SlotOf(target.Name) : null,
    };

    private ImmutableArray<ShutdownRecord> ShutdownRecordsOf(ClusterState state) => state.Shutdowns.Count == 0 ? [] :
    [
        .. state.Shutdowns.Values.Select(record => new ShutdownRecord(
            record.NodeId,
            _slotOfId.GetValueOrDefault(record.NodeId, ClusterSnapshot.Foreign),
            $"{record.Type}".ToUpperInvariant(),
            record.Reason)),
    ];

    private static ImmutableArray<string> FilterSettings(ClusterState state) => state.Persistent.Count + state.Transient.Count == 0 ? [] :
        [.. state.Transient.UnionBy(state.Persistent, setting => setting.Key).Where(IsFilter).Select(FormatSetting)];

    private int SlotOf(string name) => _slotOfName.GetValueOrDefault(name, ClusterSnapshot.Foreign);

    private static bool IsFilter(KeyValuePair<string, string> setting) =>
        setting.Key.Contains(".exclude.", StringComparison.Ordinal) || setting.Key.Contains(".require.", StringComparison.Ordinal);

    private static bool IsShrinking(IndexState index) => index.LifecycleStep is var (action, step) && IlmWork.IsShrinking(action, step);

    private static string FormatSetting(KeyValuePair<string, string> setting) => $"{setting.Key}={Exclusions.WithoutStamp(setting.Value)}";
}
