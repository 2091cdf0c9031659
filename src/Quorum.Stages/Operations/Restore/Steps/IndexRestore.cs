using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;
using Quorum.Operations.Restore.Lifecycles;

namespace Quorum.Operations.Restore.Steps;

/// <summary>Restores indices that the cluster lacks, and waits for their primaries.</summary>
/// <remarks>ILM ignores the indices until the caller runs <see cref="RestoredLifecycles"/>.</remarks>
internal sealed class IndexRestore(
    ElasticsearchClient client, string repository, RestoreWatch watch, Action<string> warn)
{
    /// <summary>
    /// True if an interrupted run has already set up the restored indices' aliases. This run then leaves the aliases alone, because users
    /// may have changed them since.
    /// </summary>
    public bool AreAliasesSetUp { get; init; }

    /// <summary>True to reduce replicas to fit this cluster, because the snapshot is from a cluster that may have had more nodes.</summary>
    public bool ReducesReplicas { get; init; }

    /// <summary>A callback that runs after the restored indices' aliases are set up, and before the wait for the shards.</summary>
    public Func<Task> OnAliasesSetUpAsync { get; init; } = () => Task.CompletedTask;

    /// <exception cref="StageException">A shard cannot be restored.</exception>
    public async Task RunAsync(RestorePlan plan, CancellationToken cancellation)
    {
        // An interrupted run may have restored indices without correcting their aliases, so do that now. For example, if the alias shop has
        // moved to another index since the snapshot, it must not also point to the restored index.
        var alreadyStarted = plan.Indices.Except(plan.Pending).Select(RestoreSelection.NameOf).Distinct();
        if (!AreAliasesSetUp) await AliasesOf(plan).FixAliasesAsync([.. alreadyStarted], cancellation);

        await StartPendingAsync(plan, cancellation);
        var settings = (await client.IndexSettingsAsync(cancellation)).ToDictionary(index => index.Name);
        plan.DropIndicesNotInStream(settings.ContainsKey);

        // A stream's own retention ignores every hold, and can delete a member at any moment, so the ages come first.
        var restored = plan.Indices.Select(index => settings.GetValueOrDefault(index.As)).OfType<IndexSettings>();
        var members = plan.Indices.Where(index => index.Stream is not null).Select(index => index.As).ToHashSet();
        await ArchivedSettings.ClearAsync(client, restored.Where(index => members.Contains(index.Name)), warn, cancellation);
        await new RestoredRetentions(client, watch.Clock, warn).ResetAgesAsync(members, cancellation);

        await RestartUnplaceableAsync(plan, settings, cancellation);
        await OnAliasesSetUpAsync();
        await ArchivedSettings.ClearAsync(client, restored.Where(index => !members.Contains(index.Name)), warn, cancellation);
        if (ReducesReplicas) await SurplusReplicas.RemoveAsync(client, plan.Target, restored, warn, cancellation);
        await ProtectLoneBackingIndicesAsync(plan, cancellation);

        try
        {
            await watch.PrimariesAsync(plan.Indices.Select(index => index.As), cancellation);
        }
        catch (StageException)
        {
            // The restore failed. Delete the indices that it created but could not start, because they would keep the cluster red and block
            // the next Deploy.
            foreach (var index in await FindNeverStartedAsync(plan, cancellation))
                await client.DeleteIndexAsync(index.As, cancellation);
            throw;
        }
    }

    /// <summary>
    /// Starts the pending restores, grouped by the allocation filters to ignore. Each group needs its own request, because
    /// <c>ignore_index_settings</c> applies to all indices of a request.
    /// </summary>
    private async Task StartPendingAsync(RestorePlan plan, CancellationToken cancellation)
    {
        var byName = plan.Pending.GroupBy(RestoreSelection.NameOf);
        var byFilters = byName.GroupBy(indices => string.Join(' ', plan.UnsatisfiableFilters(indices)));
        foreach (var group in byFilters)
        {
            var names = group.Select(indices => indices.Key).ToArray();
            await StartAsync(plan, names, plan.UnsatisfiableFilters(group.First()), cancellation);
        }
    }

    /// <summary>
    /// Deletes each restored index whose allocation filters match no node, and restores it again without those filters. The filters cannot
    /// be read before the first restore. Removing them afterwards is not enough, because Elasticsearch does not retry the failed restore.
    /// </summary>
    private async Task RestartUnplaceableAsync(
        RestorePlan plan, Dictionary<string, IndexSettings> settings, CancellationToken cancellation)
    {
        foreach (var index in await FindNeverStartedAsync(plan, cancellation))
        {
            var droppedFilters = plan.Target.UnsatisfiableFilters(settings.GetValueOrDefault(index.As));
            if (droppedFilters.Length == 0) continue;

            await client.DeleteIndexAsync(index.As, cancellation);
            await StartAsync(plan, [index.Name], [.. droppedFilters.Union(plan.UnsatisfiableFilters([index]))], cancellation);
        }
    }

    private async Task StartAsync(RestorePlan plan, string[] names, string[] droppedFilters, CancellationToken cancellation)
    {
        var ilmPauseSettings = plan.Request.Prefix == ""
            ? await new LifecycleHold(client, cancellation).BeginAsync(plan.Target, LifecycleMark.Blank)
            : LifecycleHold.MarkOnlySettings(LifecycleMark.Blank);
        string[] ignored = plan.Request.Prefix == "" ? droppedFilters : [.. droppedFilters, LifecycleMark.CopySetting];
        var restoreRequest = plan.Order with { Names = names, IgnoredSettings = ignored, Settings = ilmPauseSettings };
        await AliasesOf(plan).StartAsync(restoreRequest, cancellation);
        if (droppedFilters.Length == 0) return;

        var filters = Words.ShortList(droppedFilters);
        warn($"restored {Words.ShortList(names)} without the allocation filters that no node matches: {filters}");
    }

    private async Task ProtectLoneBackingIndicesAsync(RestorePlan plan, CancellationToken cancellation)
    {
        var lone = plan.Indices.Where(index => index.Stream is null && index.As == index.Name).Select(index => index.Name).ToList();
        await new RestoredRetentions(client, watch.Clock, warn).ResetAgesOutsideStreamsAsync(lone, cancellation);
        foreach (var index in lone)
        {
            if (RestoreSelection.StreamOf(index) is { } stream)
                warn($"{index} was restored outside the data stream {stream}, so searches of the stream miss it; "
                    + "to add it to the stream, use POST /_data_stream/_modify with add_backing_index");
        }
    }

    private RestoredAliases AliasesOf(RestorePlan plan) => new(client, repository, plan, warn);

    /// <summary>
    /// Returns the indices of which no shard ever started. They hold nothing, so they are safe to delete.
    /// </summary>
    private async Task<List<RestoredIndex>> FindNeverStartedAsync(RestorePlan plan, CancellationToken cancellation)
    {
        var shards = await client.ShardsAsync(cancellation);
        var primaries = shards.Where(copy => copy.Primary).ToLookup(copy => copy.Index);
        return [.. plan.Indices.Where(index => index.Stream is null && primaries[index.As].All(HasNeverStarted))];

        static bool HasNeverStarted(ShardCopy copy) =>
            copy is { State: ShardState.Unassigned, UnassignedReason: "NEW_INDEX_RESTORED" };
    }
}
