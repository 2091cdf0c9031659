using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Repair;

/// <summary>Plans each damaged index separately, so that an index that cannot be repaired does not block the others.</summary>
/// <param name="snapshots">All snapshots of the cluster's own repository.</param>
/// <param name="requestedSnapshot">The name or name prefix of the requested snapshot. Null selects the newest.</param>
internal sealed class RepairPlanner(RepairContext context, RepairRecord record, SnapshotCatalogue snapshots, string? requestedSnapshot)
{
    /// <summary>The blocks that prevent reading or closing an index.</summary>
    private static readonly string[] Blocks = ["index.blocks.read_only", "index.blocks.read", "index.blocks.metadata"];

    private readonly RepairAlternatives _alternatives = new(context);
    private readonly RepairPlan _plan = new();

    public async Task<RepairPlan> PlanAsync(IEnumerable<string> indices, CancellationToken cancellation)
    {
        foreach (var index in indices)
        {
            var unfinished = record.Of(index);
            if (unfinished is not null && await IsReplacedAsync(unfinished, cancellation))
            {
                _plan.RepairsToFinish.Add(unfinished);
                continue;
            }

            var skipped = await TryPlanAsync(index, cancellation);
            if (skipped is not null) _plan.Skipped.Add(skipped);

            var willBeRepaired = _plan.Damaged.Exists(damaged => damaged.Name == index);
            if (unfinished is not null && !willBeRepaired) _plan.Abandoned.Add(unfinished);
        }

        return _plan;
    }

    private async Task<bool> IsReplacedAsync(UnfinishedRepair unfinished, CancellationToken cancellation)
    {
        if (!context.Observed.Indices.ContainsKey(unfinished.Index)) return false;

        // If a shard was lost after the earlier repair had allowed writes again, start a new repair from the newest snapshot.
        var current = await context.Client.DefinitionOfAsync(unfinished.Index, cancellation);
        var isLostAgain = context.Observed.LostShardsByIndex.ContainsKey(unfinished.Index)
            && (unfinished.IsProved || !current.RefusesWrites);
        if (isLostAgain)
        {
            var lost = await LostShards.ReadAsync(context, unfinished.Index, cancellation);
            if (lost.Diagnoses.Count > 0) return false;
        }

        return unfinished.HasReplaced(current);
    }

    /// <returns>The reason for skipping the index, or null if the index was added to the plan or needs no repair.</returns>
    private async Task<SkippedIndex?> TryPlanAsync(string name, CancellationToken cancellation)
    {
        if (!context.Observed.Indices.TryGetValue(name, out var settings)) return null;

        var unfinished = record.Of(name);
        int[] emptiedShards = unfinished is { IsProved: false } ? unfinished.Emptied : [];
        var lost = await LostShards.ReadAsync(context, name, cancellation);
        if (lost.Diagnoses.Count == 0 && emptiedShards.Length == 0) return null;

        var whyRecoverable = lost.WhyStillRecoverable();
        if (whyRecoverable is not null) return new(name, whyRecoverable);

        // If an earlier repair emptied a shard and did not finish copying its documents back, reuse that repair's snapshot. Newer snapshots
        // contain only the incomplete shard.
        var snapshotName = emptiedShards.Length > 0 ? requestedSnapshot ?? unfinished!.Snapshot : requestedSnapshot;
        var snapshot = await NewestAsync(settings, snapshotName, cancellation);
        var overridesStaleCopy = requestedSnapshot is not null && snapshot is not null;
        if (lost.WithStaleCopies.Count > 0 && !overridesStaleCopy) return _alternatives.ForStaleCopy(lost, snapshot);
        if (snapshot is null && emptiedShards.Length > 0 && requestedSnapshot is null)
            return RepairAlternatives.ForDeletedSnapshot(unfinished!);
        if (snapshot is null) return _alternatives.ForMissingSnapshot(lost, requestedSnapshot);

        var index = new DamagedIndex(name, snapshot.IndexDetails[name].ShardCount, lost.ShardNumbers, snapshot)
        {
            EmptiedShards = emptiedShards,
            Stream = await RepairRollover.FindStreamAsync(context.Client, settings, cancellation),
            StaleCopyNodes = [.. lost.WithStaleCopies.Select(copy => copy.StaleCopyNode!).Distinct()],
        };
        var obstacle = await FindObstacleAsync(index, settings, cancellation);
        if (obstacle is null) _plan.Damaged.Add(index with { EstimatedTime = RepairTime.Of(index, context) });
        return obstacle;
    }

    /// <summary>
    /// Returns the newest snapshot with all shards of the index. Snapshots from before the index was created are ignored, because they
    /// contain a deleted index of the same name.
    /// </summary>
    private async Task<SnapshotContent?> NewestAsync(
        IndexSettings index, string? snapshotName, CancellationToken cancellation)
    {
        _ = long.TryParse(index["index.creation_date"], out var created);
        var selected = snapshots.All
            .Where(snapshot => snapshot.EndTimeInMillis >= created && IsRequested(snapshot.Snapshot, snapshotName))
            .OrderByDescending(snapshot => snapshot.Snapshot == snapshotName)
            .ThenByDescending(snapshot => snapshot.StartTimeInMillis);
        var newest = await snapshots.FindFirstAsync(selected, each => each.IsRestorable && each.HasCompleteCopy(index.Name), cancellation);
        await snapshots.RequireNewestReadableAsync(snapshotName, newest, cancellation);
        if (newest is null) return null;

        var detailed = await context.Client.SnapshotContentsAsync(RepairContext.Repository, newest.Snapshot, cancellation);
        var shards = detailed[0].IndexDetails.GetValueOrDefault(index.Name)?.ShardCount;
        return index["index.number_of_shards"] == $"{shards}" ? detailed[0] : null;
    }

    private static bool IsRequested(string snapshot, string? snapshotName) =>
        !snapshot.StartsWith(UnfinishedRepair.CopyPrefix, StringComparison.Ordinal)
        && RestoreSelection.MatchesRequest(snapshot, snapshotName);

    private async Task<SkippedIndex?> FindObstacleAsync(
        DamagedIndex index, IndexSettings settings, CancellationToken cancellation)
    {
        var block = Blocks.FirstOrDefault(settings.IsOn);
        if (block is not null) return _alternatives.ForBlockedIndex(index.Name, block);

        if (!index.IsAllLost)
        {
            var why = LosslessCopyCheck.WhyLossy(await context.Client.DefinitionOfAsync(index.Name, cancellation));
            if (why is not null) return await _alternatives.ForLossyCopyAsync(index, why, cancellation);
            if (context.UsesRunCommand) return await _alternatives.ForMissingTunnelAsync(index, cancellation);
        }

        var shortage = FindDiskShortage(index, settings);
        if (shortage is null) return null;

        return new(index.Name, new(
            $"there is not enough disk space for the temporary copies of {index.Name}: {shortage}",
            $"add nodes, enlarge the volumes, or delete data that you do not need: {Advice.Docs("disk-full")}"));
    }

    /// <summary>
    /// Returns a message if the nodes lack disk space for the repair's temporary indices, and otherwise null. One temporary index holds the
    /// snapshot's data. If some shards survived, a second one is needed to merge them with that data.
    /// </summary>
    private string? FindDiskShortage(DamagedIndex index, IndexSettings settings)
    {
        // Skip the disk check if an interrupted repair left its temporary indices behind. The new repair deletes them and reuses their
        // space.
        if (context.Observed.Names.Contains(UnfinishedRepair.RestoredCopyOf(index.Name))) return null;

        var copySettings = settings.All.ToDictionary();
        copySettings["index.number_of_replicas"] = index.IsAllLost ? "0" : "1";
        var copies = new Dictionary<string, IndexSettings> { [index.Name] = new(index.Name, copySettings) };
        var withCopies = context.Observed with { Indices = copies };
        return withCopies.Lacks(index.Snapshot, [new(index.Name, index.Name)]).FirstOrDefault();
    }
}
