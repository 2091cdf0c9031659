using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Repair;

/// <summary>
/// Rebuilds a red index under a temporary name and verifies the result, without changing the red index. Healthy shards are copied from the
/// live index by snapshot and restore. Lost shards are filled, document by document, from an earlier snapshot.
/// </summary>
internal sealed class VerifiedCopy(RepairContext context, DamagedIndex index, IndexDefinition current, RepairSettings settings)
{
    private readonly RepairWorkspace _workspace = new(context, index.Name);
    private readonly ShardContent _content = new(context);

    /// <summary>Restores the index from its snapshot under a temporary name. Writes need not be blocked for this step.</summary>
    /// <exception cref="StageException">The copy does not match the checksum recorded in the snapshot.</exception>
    public async Task RestoreTemporaryCopyAsync(CancellationToken cancellation)
    {
        var restoreRequest = settings.CopyRequest(index.Name, _workspace.RestoredCopy);
        await _workspace.RestoreAsync(index.Snapshot.Snapshot, restoreRequest, cancellation);

        var recorded = SnapshotChecksums.Noted(index.Snapshot, index.Name);
        if (recorded is null) return;

        var digest = await IndexDigest.ReadUpToAsync(context.Client, restoreRequest.TargetName, IndexDigest.MostDocuments, cancellation);
        if (SnapshotChecksums.Text(digest) == recorded) return;

        throw new StageException(
            $"The restored copy of {index.Name} does not match the checksum in snapshot {index.Snapshot.Snapshot}.",
            $"choose another snapshot with --restore-snapshot: {Advice.Docs("restore")}");
    }

    /// <summary>
    /// Builds the index that will replace the damaged index. The caller must first block writes to the damaged index, but leave its
    /// surviving shards readable.
    /// </summary>
    /// <exception cref="LossyCopyException">The copied documents differ from the originals.</exception>
    public async Task<Replacement> BuildReplacementAsync(CancellationToken cancellation)
    {
        if (index.IsAllLost) return await WithCurrentMappingsAsync(cancellation);

        var rebuiltCopy = _workspace.RebuiltCopy;
        await _workspace.SnapshotAsync(_workspace.SurvivorsSnapshot, index.Name, index.MissingShards.Length, cancellation);
        var restoreRequest = settings.CopyRequest(index.Name, rebuiltCopy) with { IsPartial = true };
        await _workspace.RestoreAsync(_workspace.SurvivorsSnapshot, restoreRequest, cancellation);

        foreach (var shard in index.LostShardNumbers) await RefillAsync(shard, cancellation);
        var replacement = await SnapshotCopyAsync(rebuiltCopy, cancellation);

        // Check that the rebuilt index still matches the live index's healthy shards. Do this last, to catch a slow write that reached the
        // live index after those shards were copied.
        if (await _content.AreSameAsync(index.Name, rebuiltCopy, index.SurvivingShards, cancellation)) return replacement;

        throw new StageException(
            $"The lost shards of {index.Name} were not restored. Its healthy shards changed while they were copied "
            + "to a replacement index, so Quorum kept the current index to avoid losing those writes.",
            $"stop the clients that write to the index, then {Advice.Rerun}");
    }

    private async Task<Replacement> WithCurrentMappingsAsync(CancellationToken cancellation)
    {
        var copy = _workspace.RestoredCopy;
        var saved = await context.Client.DefinitionOfAsync(copy, cancellation);
        if (JsonNode.DeepEquals(saved.Mappings, current.Mappings)) return new(index.Snapshot.Snapshot, index.Name, copy);

        // Restoring the old snapshot over the damaged index would revert its mappings. Create an up-to-date snapshot to restore instead:
        // the old data is already in a temporary index, so apply the current mappings there and snapshot that index.
        await context.Client.PutMappingsAsync(copy, current.Mappings, cancellation);
        return await SnapshotCopyAsync(copy, cancellation);
    }

    private async Task<Replacement> SnapshotCopyAsync(string copy, CancellationToken cancellation)
    {
        await _workspace.SnapshotAsync(_workspace.VerifiedSnapshot, copy, missingShardCount: 0, cancellation);
        return new(_workspace.VerifiedSnapshot, copy, copy);
    }

    private async Task RefillAsync(int shard, CancellationToken cancellation)
    {
        var rebuiltCopy = _workspace.RebuiltCopy;
        var allowsRounding = context.ExcludesSourceVectors && LosslessCopyCheck.HasDenseVectors(current);

        // Earlier Quorum releases began a repair by recreating the lost shard as an empty shard. If such a repair was interrupted, clients
        // may have written to the shard since. Do not overwrite their documents with older ones from the snapshot.
        var existingIds = new HashSet<string>();
        var expected = await ChecksumAsync(rebuiltCopy, "reading", RecordExistingIds);
        expected.Add(await ChecksumAsync(_workspace.RestoredCopy, "refilling", CopyMissingAsync));

        await context.Client.RefreshAsync(rebuiltCopy, cancellation);
        var found = await ChecksumAsync(rebuiltCopy, "comparing", Task.FromResult);
        if (!found.Matches(expected))
            throw new LossyCopyException(
                $"Quorum rebuilds a lost shard by copying its documents from the snapshot, but the documents of shard {shard} "
                + $"differed after copying ({expected.Count} expected, {found.Count} read back)");

        Task<ContentChecksum> ChecksumAsync(string indexName, string activity, Func<FoundDocument[], Task<FoundDocument[]>> processPage) =>
            _content.ChecksumAsync(indexName, [shard], activity, allowsRounding, processPage, cancellation);

        Task<FoundDocument[]> RecordExistingIds(FoundDocument[] page)
        {
            existingIds.UnionWith(page.Select(document => document.Id));
            return Task.FromResult(page);
        }

        async Task<FoundDocument[]> CopyMissingAsync(FoundDocument[] page)
        {
            var missing = Array.FindAll(page, document => !existingIds.Contains(document.Id));
            if (missing.Length > 0) await CopyAsync(missing, cancellation);
            return missing;
        }
    }

    private async Task CopyAsync(FoundDocument[] documents, CancellationToken cancellation)
    {
        try
        {
            await context.Client.CopyDocumentsAsync(_workspace.RebuiltCopy, documents, cancellation);
        }
        catch (ElasticsearchException e)
            when (e.Status is HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge)
        {
            throw new LossyCopyException(
                "Quorum rebuilds a lost shard by copying its documents from the snapshot, "
                + $"but the current index refuses documents from that snapshot ({e.Type})");
        }
    }
}

/// <summary>
/// Thrown when the repair of a red index cannot copy documents exactly from the snapshot. Either Elasticsearch rejected a document, or the
/// documents differed when they were read back.
/// </summary>
internal sealed class LossyCopyException(string why) : StageException(why, Advice.Docs("restore"));
