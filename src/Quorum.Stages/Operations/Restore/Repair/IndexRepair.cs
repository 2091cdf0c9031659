using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;

namespace Quorum.Operations.Restore.Repair;

/// <summary>
/// Repairs an index that has lost shards, without deleting the index or its aliases. The repair blocks writes, and builds and verifies a
/// complete temporary copy. It then closes the index and restores a snapshot of the copy over it. Every step before that restore can be
/// reverted.
/// </summary>
internal sealed class IndexRepair(RepairContext context, RepairStore store, string name, Action<string> warn)
{
    private readonly RepairWorkspace _workspace = new(context, name);

    private ElasticsearchClient Client => context.Client;

    private UnfinishedRepair CurrentRepair => store.Record.Of(name)!;

    /// <summary>
    /// Builds and verifies the temporary copy that will replace the damaged index. This step does not change the index's data, so it can
    /// simply start over after an interruption.
    /// </summary>
    /// <exception cref="StageException">The index must not be replaced.</exception>
    public async Task PrepareAsync(DamagedIndex index, CancellationToken cancellation)
    {
        var current = await Client.DefinitionOfAsync(name, cancellation);
        var repair = new UnfinishedRepair(name, index.Snapshot.Snapshot, index.LostShardNumbers)
        {
            Emptied = index.EmptiedShards,
            Before = OriginalStateOf(current),
        };
        await store.SaveAsync(repair, cancellation);

        await ClearArchivedAsync(current, cancellation);
        if (index.Stream is { } stream) await new RepairRollover(context, index, stream, warn).RedirectWritesAsync(cancellation);

        await _workspace.DeleteAsync(cancellation);
        await new VerifiedCopy(context, index, current, SettingsOf(current)).RestoreTemporaryCopyAsync(cancellation);

        await Client.BlockWritesAsync(name, cancellation);
        if (current.IsClosed && !index.IsAllLost) await Client.OpenIndexAsync(name, cancellation);
        await RequireShardsUnchangedAsync(index, cancellation);

        // Read the mappings again, because clients may have added fields before writes were blocked.
        var blockedIndex = await Client.DefinitionOfAsync(name, cancellation);
        var replacement = await new VerifiedCopy(context, index, blockedIndex, SettingsOf(blockedIndex))
            .BuildReplacementAsync(cancellation);

        await RequireShardsUnchangedAsync(index, cancellation);
        await store.SaveAsync(repair with { Replacement = replacement }, cancellation);
    }

    /// <summary>
    /// Overwrites the damaged index with the complete index that the repair has built, by restoring a snapshot of it. This cannot be
    /// undone: if a lost shard's EBS volume is reattached later, Elasticsearch deletes the shard's data on it.
    /// </summary>
    public async Task ReplaceAsync(CancellationToken cancellation)
    {
        var replacement = CurrentRepair.Replacement!;
        var current = await Client.DefinitionOfAsync(name, cancellation);
        var names = await Client.NamesInUseAsync(cancellation);
        var hasCopy = names.Contains(replacement.Copy);
        if (!hasCopy)
            warn($"check the settings of {name} after the repair: it may get old settings from snapshot {replacement.Snapshot}. "
                + $"Quorum cannot detect them, because its temporary index {replacement.Copy} is gone");

        var copy = hasCopy ? await Client.DefinitionOfAsync(replacement.Copy, cancellation) : current;
        var restoreRequest = SettingsOf(current).InPlaceRequest(replacement.Name, name, copy);
        await PauseIlmAsync(current, restoreRequest.Settings, cancellation);

        await Client.CloseIndexAsync(name, cancellation);
        await Client.RestoreIndexAsync(RepairContext.Repository, replacement.Snapshot, restoreRequest, cancellation);

        var droppedFilters = UnsatisfiableFilters();
        if (droppedFilters.Length > 0)
            warn($"restored {name} without the allocation filters that no node matches: {Words.ShortList(droppedFilters)}");
    }

    public async Task<bool> HasReplacedAsync(CancellationToken cancellation) =>
        CurrentRepair.Replacement is not null && CurrentRepair.HasReplaced(await Client.DefinitionOfAsync(name, cancellation));

    /// <summary>
    /// Resumes a repair that was interrupted after <see cref="ReplaceAsync"/> began to restore the index. If that restore has failed,
    /// starts it again.
    /// </summary>
    public async Task ResumeAsync(CancellationToken cancellation)
    {
        var current = await Client.DefinitionOfAsync(name, cancellation);
        if (CurrentRepair.IsProved) return;

        // Somebody has lifted the write block, so new writes may have made the index differ from the repair's temporary copy.
        if (!current.RefusesWrites)
        {
            warn($"the repaired index {name} was not verified: its write block was lifted early, so clients may have changed it");
            await store.SaveAsync(CurrentRepair with { IsProved = true }, cancellation);
            return;
        }

        if (current.IsClosed || !await TryAwaitPrimariesAsync(cancellation)) await ReplaceAsync(cancellation);
    }

    /// <summary>
    /// Compares the repaired index with the temporary copy that it was restored from. If they match, allows writes again and deletes the
    /// copy.
    /// </summary>
    /// <returns>A summary of what the index now contains.</returns>
    public async Task<string> FinishAsync(CancellationToken cancellation)
    {
        var repair = CurrentRepair;
        var result = $"{repair} is repaired";
        if (!repair.IsProved)
        {
            await context.AwaitPrimariesAsync(name, cancellation);
            result = await CompareAsync(repair, cancellation);
            await store.SaveAsync(repair with { IsProved = true }, cancellation);
        }

        await CleanUpAsync(keepsPartialRepair: false, cancellation);
        return result;
    }

    /// <summary>
    /// Deletes the repair's temporary indices. Also reverts any opening, closing or write block that the repair applied to the index.
    /// </summary>
    /// <param name="keepsPartialRepair">True to keep the repair listed as unfinished if a shard still lacks some of its documents. Only an
    /// interrupted repair by an older Quorum release leaves a shard in that state.</param>
    public async Task CleanUpAsync(bool keepsPartialRepair, CancellationToken cancellation)
    {
        var repair = CurrentRepair;
        if (repair.Before is { } before) await RevertStateAsync(before, cancellation);

        if (keepsPartialRepair && repair.Emptied.Length > 0)
        {
            if (repair.Before is not null) await _workspace.DeleteAsync(cancellation);
            await store.SaveAsync(repair with { Before = null, Replacement = null }, cancellation);
            return;
        }

        await _workspace.DeleteAsync(cancellation);
        await store.RemoveAsync(name, cancellation);
    }

    /// <summary>
    /// Reverts any opening, closing or write block that the repair applied to the index, even after Ctrl+C. The repair stays recorded as
    /// unfinished.
    /// </summary>
    public async Task RevertIndexStateAsync()
    {
        var before = store.Record.Of(name)?.Before;
        if (before is not null) await RevertStateAsync(before, CancellationToken.None);
    }

    /// <summary>Adds a hold to the settings of the restore, which replaces the index's ILM progress with the snapshot's.</summary>
    private async Task PauseIlmAsync(IndexDefinition current, JsonObject settings, CancellationToken cancellation)
    {
        var hasPolicy = !string.IsNullOrEmpty(current[IlmSettings.PolicySetting]);
        var progressByIndex = hasPolicy ? await Client.IlmProgressAsync(cancellation) : [];
        var progress = progressByIndex.GetValueOrDefault(name, IlmProgress.None);
        if (progress.Action == "shrink") settings.Remove(IlmSettings.ShrinkNodeFilter);

        // If the index has a mark, an earlier attempt has already replaced the progress.
        var mark = current[LifecycleMark.Setting] is { } existingMark
            ? LifecycleMark.Parse(existingMark)
            : new() { Date = progress.FinalDate ?? progress.RolledOverAt, KeepsSkip = current[IlmSettings.SkipSetting] == "true" };
        var pauseSettings = hasPolicy
            ? await new LifecycleHold(Client, cancellation).BeginAsync(context.Observed, mark)
            : LifecycleHold.MarkOnlySettings(mark);
        foreach (var (setting, value) in pauseSettings) settings[setting] = $"{value}";
    }

    private async Task RevertStateAsync(OriginalIndexState before, CancellationToken cancellation)
    {
        var names = await Client.NamesInUseAsync(cancellation);
        if (!names.Contains(name)) return;

        var current = await Client.DefinitionOfAsync(name, cancellation);
        if (current.Uuid != before.Uuid) return;

        await ClearArchivedAsync(current, cancellation);
        if (before.WasClosed && !current.IsClosed) await Client.CloseIndexAsync(name, cancellation);
        if (!before.WasClosed && current.IsClosed) await Client.OpenIndexAsync(name, cancellation);
        if (!before.RefusedWrites && current.RefusesWrites) await Client.AllowWritesAsync(name, cancellation);
    }

    private Task ClearArchivedAsync(IndexDefinition current, CancellationToken cancellation)
    {
        var settings = current.Settings.ToDictionary(setting => setting.Key, setting => $"{setting.Value}");
        return ArchivedSettings.ClearAsync(Client, [new(name, settings)], warn, cancellation);
    }

    /// <summary>
    /// Returns the index's state before the repair. Prefers the recorded state, because an interrupted run may have blocked, opened or
    /// closed the index.
    /// </summary>
    private OriginalIndexState OriginalStateOf(IndexDefinition current)
    {
        var recorded = store.Record.Of(name)?.Before;
        if (recorded is not null && recorded.Uuid == current.Uuid) return recorded with { History = current.History };

        return new(current.Uuid, current.History, current.IsClosed, current.RefusesWrites);
    }

    /// <summary>Throws if the shard copies have changed since planning, e.g. because a slot left or a volume was reattached.</summary>
    private async Task RequireShardsUnchangedAsync(DamagedIndex index, CancellationToken cancellation)
    {
        var lost = await LostShards.ReadAsync(context, name, cancellation);
        var whyRecoverable = lost.WhyStillRecoverable();
        if (whyRecoverable is not null) throw new StageException($"{whyRecoverable.What}.", whyRecoverable.Remedy);

        var hasNewCopy = lost.WithStaleCopies.Exists(copy => !index.StaleCopyNodes.Contains(copy.StaleCopyNode));
        if (hasNewCopy || !lost.ShardNumbers.SequenceEqual(index.MissingShards))
            throw new StageException(
                $"The available shard copies of {name} have changed since the repair was planned.",
                $"check the cluster's current state with {Advice.Status}");
    }

    private async Task<bool> TryAwaitPrimariesAsync(CancellationToken cancellation)
    {
        try
        {
            await context.AwaitPrimariesAsync(name, cancellation);
            return true;
        }
        catch (StageException)
        {
            return false;
        }
    }

    private async Task<string> CompareAsync(UnfinishedRepair repair, CancellationToken cancellation)
    {
        var copy = repair.Replacement!.Copy;
        var primaries = await context.PrimariesAsync(name, cancellation);
        int[] allShards = [.. primaries.Select(primary => primary.Shard)];

        var copyPrimaries = await context.PrimariesAsync(copy, cancellation);
        if (copyPrimaries.Count(primary => primary.Serves) < allShards.Length)
            warn($"the repaired index {name} was not verified. Quorum normally compares it with a temporary index, "
                + $"but that index ({copy}) is gone or has lost shards");
        else if (!await new ShardContent(context).AreSameAsync(name, copy, allShards, cancellation))
            throw MismatchError(copy);

        var restoredCount = await Client.CountInShardsAsync(name, repair.Lost, cancellation);
        var result = $"{repair} got {Words.Count(restoredCount, "document")} back from {repair.Snapshot}";
        int[] surviving = [.. allShards.Except(repair.Lost)];
        if (surviving.Length == 0) return result;

        var survivingCount = await Client.CountInShardsAsync(name, surviving, cancellation);
        return $"{result}, and the index's other shards kept their {Words.Count(survivingCount, "document")}";
    }

    private StageException MismatchError(string copy)
    {
        var close = Superuser.Curl("POST", $"/{name}/_close").With("--confirm", context.ClusterName);
        return new(
            $"Index {name} differs from the temporary copy {copy} from which it was restored, so the repair has failed. "
                + "The copy is kept, and writes to the index are still refused.",
            $"close the index, which tells the next run to repeat the restore: {close}, then {Advice.Rerun}");
    }

    private RepairSettings SettingsOf(IndexDefinition current) => new(current, UnsatisfiableFilters());

    private string[] UnsatisfiableFilters() => context.Observed.UnsatisfiableFilters(context.Observed.Indices.GetValueOrDefault(name));
}
