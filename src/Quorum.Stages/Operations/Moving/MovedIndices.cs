using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Moving;

/// <summary>
/// Applies a move's changes to this cluster's indices. Only indices that this move has marked (<see cref="MoveMark"/>) are ever closed,
/// overwritten or deleted.
/// </summary>
internal sealed class MovedIndices(
    ElasticsearchClient client, RestoreSource source, MoveRequest request, RestoreWatch watch, CancellationToken cancellation)
{
    /// <summary>
    /// The timeout of the <c>wait_for_status=green</c> request that follows a restore. This request notices the end of a short restore
    /// sooner than polling would. After the timeout, Quorum polls instead.
    /// </summary>
    private static readonly TimeSpan GreenWaitTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Index blocks are not restored, because they may only have been set to stop the old cluster's writers for the move.
    /// </summary>
    private static readonly string[] NeverRestoredSettings = ["index.blocks.*", "index.verified_*"];

    /// <summary>The archived settings that this run has removed.</summary>
    public SortedSet<string> RemovedArchivedSettings { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// Opens the copied indices that an interrupted MoveIn run left closed, and waits for that run's restores to finish. Quorum can inspect
    /// an index only when its primary shards are running.
    /// </summary>
    /// <returns>The settings of all indices afterwards.</returns>
    public async Task<IReadOnlyList<IndexSettings>> FinishInterruptedAsync()
    {
        var indices = await RemoveArchivedAsync();
        var interrupted = MarkedAmong(indices).FindAll(each => each.Index.IsClosed || each.Mark.WriteCount is null);
        if (interrupted.Count == 0) return indices;

        // Wait for the interrupted run's restores, but do not fail if one of them did. This run checks every index again later.
        await ReopenAsync();
        await AwaitPrimariesAsync([.. interrupted.Select(each => each.Index.Name)]);
        await RecordRestoredAsync(snapshot: null);
        return await client.IndexSettingsAsync(cancellation);
    }

    /// <summary>
    /// Restores the indices that are missing or out of date on this cluster, and waits for their primary shards. Call
    /// <see cref="RemoveArchivedAsync"/> before any change of their settings.
    /// </summary>
    /// <returns>The cause and the suggested fix for each index that could not be restored.</returns>
    public async Task<List<Obstacle>> RestoreAsync(MovePlan plan, IProgress<StageProgress> progress)
    {
        var pending = plan.IndicesToRestore;
        if (pending.Count == 0) return [];

        var copies = pending.FindAll(index => plan.MarkOf(index) is not null);
        var toRecreate = copies.FindAll(plan.ShardCountDiffers);
        await client.DeleteIndicesAsync(toRecreate, cancellation);
        var batches = ElasticsearchClient.InBatches(copies.Except(toRecreate));
        await Concurrently.ForEachAsync(batches, batch => client.CloseIndexAsync(batch, cancellation), cancellation);

        var refused = new List<Obstacle>();
        foreach (var group in pending.GroupBy(plan.StaysReadOnly)) refused.AddRange(await StartRestoreAsync(plan, [.. group]));
        progress.Report(new(plan.Snapshot.Snapshot, "restoring", Detail: Words.ShortList(pending)));
        if (refused.Count > 0) await ReopenAsync();
        else await client.WaitAsync("wait_for_status=green", GreenWaitTimeout, cancellation, pending[0]);

        return [.. refused, .. await AwaitPrimariesAsync(pending)];
    }

    /// <returns>The settings of all indices afterwards.</returns>
    public async Task<IReadOnlyList<IndexSettings>> RemoveArchivedAsync()
    {
        var indices = await client.IndexSettingsAsync(cancellation);
        var archived = MarkedAmong(indices).SelectMany(each => each.Index.All.Keys, (each, setting) => (each.Index.Name, Setting: setting))
            .Where(each => RestoreSelection.Matches(MoveMark.ArchivedSettings, each.Setting))
            .ToLookup(each => each.Name, each => each.Setting);
        RemovedArchivedSettings.UnionWith(archived.SelectMany(settings => settings));

        var removal = new JsonObject { [MoveMark.ArchivedSettings] = null };
        return await ChangeAsync(indices, [.. archived.Select(index => (index.Key, removal))]);
    }

    /// <summary>
    /// Records each restored index's size and number of write operations, so that the next MoveIn run can detect changes.
    /// </summary>
    /// <param name="snapshot">The snapshot that provides the sizes. If null, no sizes are recorded.</param>
    public async Task RecordRestoredAsync(SnapshotContent? snapshot)
    {
        var marked = await ReadMarkedIndicesAsync();
        var primaries = await client.PrimaryStatisticsAsync(marked.Select(each => each.Index), cancellation);
        var changes = new List<(string, JsonObject)>();
        foreach (var (index, mark) in marked.Where(each => each.Index.IsOn(MoveMark.BlockSetting)))
        {
            var detail = mark.SnapshotStartMillis == snapshot?.StartTimeInMillis
                ? snapshot.IndexDetails.GetValueOrDefault(index.Name)
                : null;
            var updatedMark = mark with
            {
                WriteCount = mark.WriteCount ?? MoveMark.WriteCountOf(primaries[index.Name]),
                Bytes = mark.Bytes ?? detail?.SizeInBytes,
            };
            if (updatedMark.WriteCount is not null && updatedMark != mark) changes.Add((index.Name, updatedMark.ToSettings()));
        }

        await client.ChangeSettingsOfAsync(changes, cancellation);
    }

    /// <summary>Returns the number of indices whose move is not finished.</summary>
    public async Task<int> CountUnfinishedAsync() => (await ReadMarkedIndicesAsync()).Count;

    /// <summary>Makes the migrated indices writable for applications. MoveIn never changes these indices again.</summary>
    /// <param name="indices">The settings of this cluster's indices.</param>
    /// <returns>The names of the migrated indices.</returns>
    public async Task<List<string>> MakeWritableAsync(IEnumerable<IndexSettings> indices)
    {
        var marked = MarkedAmong(indices);
        await client.ChangeSettingsOfAsync(marked.Select(each => (each.Index.Name, CompletionOf(each.Mark))), cancellation);
        return marked.ConvertAll(each => each.Index.Name);

        static JsonObject CompletionOf(MoveMark mark)
        {
            var settings = MoveMark.CompletionSettings;
            if (mark.StaysReadOnly) settings.Remove(MoveMark.BlockSetting);
            return settings;
        }
    }

    /// <summary>
    /// Updates Quorum's note of which copied indices must stay read-only after the migration. An index no longer must if its write block
    /// was removed on the old cluster. This method changes no write block itself.
    /// </summary>
    /// <returns>The settings of the indices afterwards.</returns>
    public Task<IReadOnlyList<IndexSettings>> RecordRemovedBlocksAsync(MovePlan plan, IReadOnlyList<IndexSettings> copies)
    {
        var changes = MarkedAmong(copies).Where(each => each.Mark.StaysReadOnly && !plan.IsOriginalReadOnly(each.Index.Name))
            .Select(each => (each.Index.Name, (each.Mark with { StaysReadOnly = false }).ToSettings()));
        return ChangeAsync(copies, [.. changes]);
    }

    /// <summary>
    /// Starts the restore. One bad index makes Elasticsearch reject the entire request, so a rejected list is split in half and retried.
    /// </summary>
    private async Task<List<Obstacle>> StartRestoreAsync(MovePlan plan, string[] names)
    {
        var restoresPolicies = request.IsFinalRound && plan.OldCluster is null;
        var restoreRequest = new RestoreOrder(names)
        {
            IncludesAliases = request.IsFinalRound && plan.RestoresAliases,
            IgnoredSettings = restoresPolicies ? NeverRestoredSettings : [.. NeverRestoredSettings, IlmSettings.PolicySetting],
        };
        var mark = new MoveMark(source.Key, plan.Snapshot.StartTimeInMillis, restoreRequest.IncludesAliases)
        {
            StaysReadOnly = plan.StaysReadOnly(names[0]),
        };
        var settings = restoresPolicies ? await new LifecycleHold(client, cancellation).BeginAsync(plan.Target, LifecycleMark.Blank) : [];
        settings[MoveMark.Setting] = $"{mark}";
        settings[MoveMark.BlockSetting] = "true";
        try
        {
            await client.RestoreAsync(
                source.Repository.Name, plan.Snapshot.Snapshot, restoreRequest with { Settings = settings }, cancellation);
            return [];
        }
        catch (ElasticsearchException e) when (IsRefusal(e))
        {
            if (names is [var only]) return [Obstacle.FromRestoreError(only, e.Cause ?? e.Reason)];

            var half = names.Length / 2;
            return [.. await StartRestoreAsync(plan, names[..half]), .. await StartRestoreAsync(plan, names[half..])];
        }
    }

    private static bool IsRefusal(ElasticsearchException e) =>
        e.Status is HttpStatusCode.BadRequest or HttpStatusCode.Forbidden or HttpStatusCode.InternalServerError;

    private async Task<List<Obstacle>> AwaitPrimariesAsync(List<string> indices)
    {
        try
        {
            await watch.PrimariesAsync(indices, cancellation);
            return [];
        }
        catch (StageException)
        {
            var shards = await client.ShardsAsync(cancellation);
            var waiting = shards.Where(copy => copy.Primary && !copy.Serves && indices.Contains(copy.Index)).ToList();
            if (waiting.Exists(copy => copy.State != ShardState.Unassigned)) throw;

            var failed = new List<Obstacle>();
            foreach (var copy in waiting.DistinctBy(copy => copy.Index))
                failed.Add(Obstacle.FromRestoreError(copy.Index, await client.WhyUnassignedAsync(copy, cancellation)));

            await RemoveHalfRestoredAsync([.. failed.Select(obstacle => obstacle.Index)]);
            return failed;
        }
    }

    /// <summary>
    /// Deletes the indices whose restore failed partway. No data is lost, because the snapshot has all of it. If kept, these indices would
    /// leave the cluster red, and a red cluster blocks the deployment that could fix the failure.
    /// </summary>
    private async Task RemoveHalfRestoredAsync(HashSet<string> failed)
    {
        var halfRestored = (await ReadMarkedIndicesAsync())
            .Where(each => failed.Contains(each.Index.Name) && each.Mark.WriteCount is null && each.Index.IsOn(MoveMark.BlockSetting));
        await client.DeleteIndicesAsync(halfRestored.Select(each => each.Index.Name), cancellation);
    }

    /// <returns>The settings afterwards. They are read again only after a change, because a read lengthens the pause in writes.</returns>
    private async Task<IReadOnlyList<IndexSettings>> ChangeAsync(IReadOnlyList<IndexSettings> indices, List<(string, JsonObject)> changes)
    {
        await client.ChangeSettingsOfAsync(changes, cancellation);
        return changes is [] ? indices : await client.IndexSettingsAsync(cancellation);
    }

    private async Task ReopenAsync()
    {
        var closed = (await ReadMarkedIndicesAsync()).Where(each => each.Index.IsClosed);
        await Concurrently.ForEachAsync(closed, each => client.OpenIndexAsync(each.Index.Name, cancellation), cancellation);
    }

    private async Task<List<(IndexSettings Index, MoveMark Mark)>> ReadMarkedIndicesAsync() =>
        MarkedAmong(await client.IndexSettingsAsync(cancellation));

    private List<(IndexSettings Index, MoveMark Mark)> MarkedAmong(IEnumerable<IndexSettings> indices) =>
    [
        .. from index in indices
           let mark = MoveMark.Of(index, source.Key)
           where mark is not null && request.Selects(index.Name)
           select (index, mark),
    ];
}
