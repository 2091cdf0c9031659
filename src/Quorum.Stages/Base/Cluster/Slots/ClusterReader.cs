using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Base.Cluster.Slots;

/// <summary>Reads everything from Elasticsearch that a roll needs to choose its next step.</summary>
/// <param name="slotOfId">The slot of each node id seen so far. Elasticsearch reports only the id of a node that has left.</param>
internal sealed class ClusterReader(
    ElasticsearchClient client, Goal goal, ConcurrentDictionary<string, int> slotOfId, ShardTable table, DateTimeOffset at)
{
    public PolledSettings Settings { get; init; } = new();

    /// <returns>A consistent view of the cluster, or a result that explains why none could be read.</returns>
    public async Task<ClusterSnapshot> ReadAsync(CancellationToken cancellation)
    {
        for (var tries = 1; ; tries++)
        {
            var snapshot = await ReadOnceAsync(cancellation);
            if (snapshot.Unread is null || tries == ClusterResponses.MaxAttempts) return snapshot;
            await client.TurnToAnotherAsync(cancellation);
        }
    }

    /// <inheritdoc cref="IElasticsearchPort.ReadSuppressionAsync"/>
    public async Task<ClusterSnapshot> ReadSuppressionAsync(
        ClusterSnapshot unreadableSnapshot, bool withAllocation, CancellationToken cancellation)
    {
        // Without an elected master, requests for the shutdown records and the allocation setting would time out, so skip them.
        if (await client.WhyAwayAsync(cancellation) is not null) return unreadableSnapshot;

        return unreadableSnapshot with
        {
            ShutdownRecords = RecordsOf(await ReadShutdownsAsync(cancellation)),
            Settings = withAllocation ? (await client.SettingsAsync(cancellation)).Layers : unreadableSnapshot.Settings,
        };
    }

    private async Task<ClusterSnapshot> ReadOnceAsync(CancellationToken cancellation)
    {
        // The requests are sent concurrently, so that the responses describe nearly the same moment.
        var healthRead = client.MastersHealthAsync(cancellation);
        var nodesRead = client.NodeListAsync(cancellation);
        var tableRead = table.ReadAsync(client, goal, cancellation);
        var settingsRead = Settings.ReadAsync(client, at, cancellation);
        var statsRead = ReadStatsAsync(cancellation);
        var shutdownsRead = ReadShutdownsAsync(cancellation);
        var snapshots = client.RunningSnapshotsAsync(cancellation);
        await Task.WhenAll(healthRead, nodesRead, tableRead, settingsRead, statsRead, shutdownsRead, snapshots);
        var ((health, reachedMaster), (layout, shards, tableNode)) = (await healthRead, await tableRead);
        var (nodes, nodeCount) = await nodesRead;
        var settings = (await settingsRead).ForNode(nodes, layout.Master);
        var (voting, (stats, statsRefusal), shutdowns) = (layout.Voting, await statsRead, await shutdownsRead);
        var responses = new ClusterResponses(
            [voting.ClusterUuid, client.MembersCluster], layout.MasterId, [.. nodes.Select(node => node.Id)],
            [nodeCount, health.NumberOfNodes, layout.NumberOfNodes])
        {
            IsShardTableConfirmed = tableNode == reachedMaster,
        };
        if (responses.Disagreement is { } why) return ClusterSnapshot.Unreachable(at, why, goal.Slots.Length);

        var views = NodeViews(nodes, stats, settings);
        var (voters, foreign, absent) = Voters(voting.LastCommitted, views);
        return new ClusterSnapshot
        {
            At = at,
            // Shutdown records are not used with mixed major versions, because a 7.x master may reject them even if a newer node has the
            // API.
            ShutdownRecordsUsable = shutdowns is not null
                && nodes.Select(node => ElasticsearchVersion.Parse(node.Version).Major).Distinct().Count() <= 1,
            DisksRefusal = statsRefusal,
            ClusterUuid = voting.ClusterUuid is "_na_" ? "" : voting.ClusterUuid,
            Health = health.Status,
            Initializing = health.InitializingShards,
            Relocating = health.RelocatingShards,
            InFlightFetches = Math.Max(health.NumberOfInFlightFetch, layout.PendingShardFetches),
            PendingTasks = health.NumberOfPendingTasks,
            Nodes = [.. views],
            Joined = SlotSet.Of([.. Enumerable.Range(0, views.Length).Where(slot => views[slot] is not null)]),
            Shards = shards,
            ElectedMaster = ShardTable.SlotOf(goal, layout.Master),
            Voters = voters,
            ForeignVoters = foreign,
            AbsentVoters = absent,
            VotingExclusions = [.. voting.Exclusions],
            ShutdownRecords = RecordsOf(shutdowns),
            Settings = settings.Layers,
            StuckSettings = [.. settings.ApiFilters],
            ConfiguredFilters = [.. settings.NodeConfigFilters],
            ExclusionsNeedRepair = settings.Exclusions.NeedRepair,
            RecoveryLimits = settings.RecoveryLimits,
            SnapshotsInFlight = (await snapshots).Count,
            Unsaved = UnsavedShardsOf(await snapshots),
            Backups = [.. (await snapshots).Where(each => each is { IsBackup: true, HasFailures: false }).Select(each => each.Name)],
            UnsavedWithoutBackups = UnsavedShardsOf([.. (await snapshots).Where(each => !each.IsBackup)]),
            Shrinking = [.. layout.IlmSteps.Where(each => IlmWork.IsShrinking(each.Action, each.Step)).Select(each => each.Index)],
        };
    }

    private ImmutableArray<Rollout.Observing.ShutdownRecord> RecordsOf(IReadOnlyList<Clients.Elasticsearch.ShutdownRecord>? shutdowns) =>
    [
        .. (shutdowns ?? []).Select(record => new Quorum.Rollout.Observing.ShutdownRecord(
            record.NodeId, slotOfId.GetValueOrDefault(record.NodeId, ClusterSnapshot.Foreign), record.Type, record.Reason)),
    ];

    private static HashSet<(string, int)>? UnsavedShardsOf(IReadOnlyList<RunningSnapshot> snapshots) =>
        snapshots.Any(snapshot => snapshot.UnsavedShards is null) ? null : [.. snapshots.SelectMany(snapshot => snapshot.UnsavedShards!)];

    private NodeView?[] NodeViews(IReadOnlyList<NodeInfo> nodes, IReadOnlyList<NodeStats> stats, ClusterSettings settings)
    {
        var low = DiskWatermark.Low(settings);
        var views = new NodeView?[goal.Slots.Length];
        foreach (var node in nodes)
        {
            var slot = slotOfId[node.Id] = ShardTable.SlotOf(goal, node.Name);
            if (slot < 0) continue;
            var disk = stats.FirstOrDefault(each => each.Name == node.Name);
            views[slot] = new NodeView(
                node.Id, node.Name, node.Ip, ElasticsearchVersion.Parse(node.Version), Roles.Reported(node.Roles),
                (disk?.DiskUsedPercent ?? double.NaN) / 100, node.Started, low.ShareOn(disk))
            {
                Attributes = node.Attributes,
                Settings = node.Settings,
                CopyRate = CopyRate.Of(node, settings),
            };
        }
        return views;
    }

    private (SlotSet Voters, int Foreign, int Absent) Voters(IReadOnlyList<string> ids, NodeView?[] views)
    {
        var (voters, foreign, absent) = (SlotSet.Empty, 0, 0);
        foreach (var id in ids)
        {
            // A slot's node may have been replaced by a node with a new id. If the voting configuration still lists the old id, count that
            // id as an absent voter.
            if (!slotOfId.TryGetValue(id, out var slot) || (slot >= 0 && views[slot] is { } currentNode && currentNode.Id != id)) absent++;
            else if (slot >= 0) voters |= SlotSet.Of(slot);
            else foreign++;
        }
        return (voters, foreign, absent);
    }

    /// <summary>A lasting refusal is left to the rule that needs the disks, so that the user can skip that rule.</summary>
    private async Task<(IReadOnlyList<NodeStats> Stats, string? Refusal)> ReadStatsAsync(CancellationToken cancellation)
    {
        try
        {
            return (await client.StatsAsync(cancellation), null);
        }
        catch (ElasticsearchException e) when (e.IsRefusal)
        {
            return ([], e.Message);
        }
    }

    /// <returns>Null if the cluster lacks the API or refuses it. A busy node may have records, so its failure counts.</returns>
    private async Task<IReadOnlyList<Clients.Elasticsearch.ShutdownRecord>?> ReadShutdownsAsync(CancellationToken cancellation)
    {
        try
        {
            return await client.ShutdownsAsync(cancellation);
        }
        catch (ElasticsearchException e) when (e.IsRefusal || e.Status == HttpStatusCode.NotImplemented)
        {
            return null;
        }
    }
}
