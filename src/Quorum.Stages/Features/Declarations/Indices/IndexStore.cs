using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Indices;

/// <summary>The content of the record <c>roll/indices</c>.</summary>
/// <param name="Indices">The declared indices, by the name that clients use.</param>
/// <param name="RolloverAliases">The rollover aliases of the declared templates, each with a name for its first index.</param>
internal sealed record StoredIndices(SortedDictionary<string, IndexRecord> Indices, SortedDictionary<string, string> RolloverAliases);

/// <summary>
/// Keeps the records of the declared indices in SSM, because a restore of the global state would rewind a cluster setting. They are read
/// and written together, so that hundreds of indices need no more round trips than one.
/// </summary>
internal sealed class IndexStore(RecordStore records, ChunkPointer? pointer, StoredIndices content)
{
    private string _saved = HistoryStore.TextOf(content);

    public IDictionary<string, IndexRecord> Indices => content.Indices;

    public IDictionary<string, string> RolloverAliases => content.RolloverAliases;

    public bool IsEmpty => Indices.Count + RolloverAliases.Count == 0;

    public IndexRecord? this[string alias] => content.Indices.GetValueOrDefault(alias);

    /// <exception cref="StageException">The record is damaged. Treating it as absent would hide a deleted index.</exception>
    public static async Task<IndexStore> OpenAsync(StageContext context, CancellationToken cancellation)
    {
        var records = context.Records;

        // Without the lock, the pointer and its copy disagree while SSM shows only a part of another run's write.
        await foreach (var _ in RecordStore.WaitForOtherRuns(context.Clock).PollsAsync(cancellation))
        {
            if (await records.ReadAsync(RecordName.Indices, cancellation) is not { } text) return new(records, null, new([], []));

            var pointer = RecordStore.Parse<ChunkPointer>(text, HistoryStore.Format);
            if (pointer is not null && await ChunksOf(records).ReadAsync(pointer, cancellation) is { } content)
                return new(records, pointer, content);
        }

        var parameter = records.ParameterOf(RecordName.Indices);
        throw new StageException(
            $"The record of the declared indices in the SSM parameter {parameter} is damaged, or another run has just changed it.",
            $"if that persists, restore each declared index that is missing, and delete the parameter. "
                + $"Then record the indices again: {Advice.Deploy}");
    }

    /// <summary>Writes the changes, if there are any. It cannot be cancelled, because it also runs while a command cleans up.</summary>
    public async Task SaveAsync()
    {
        var text = HistoryStore.TextOf(content);
        if (text == _saved) return;

        var written = await ChunksOf(records).WriteAsync(content, pointer, CancellationToken.None);
        await records.WriteAsync(RecordName.Indices, HistoryStore.TextOf(written), CancellationToken.None);
        (pointer, _saved) = (written, text);
    }

    /// <summary>Records that a restore or a move is about to delete these indices, so that nobody takes that for a loss.</summary>
    public Task ExpectReplacementAsync(IReadOnlyCollection<string> indices)
    {
        foreach (var (alias, record) in Indices.Where(each => indices.Contains(each.Value.Index)).ToList())
            Indices[alias] = record with { IsPending = true };

        return SaveAsync();
    }

    private static ChunkedRecord<StoredIndices> ChunksOf(RecordStore records) => new(records, RecordName.Indices, HistoryStore.Format);
}
