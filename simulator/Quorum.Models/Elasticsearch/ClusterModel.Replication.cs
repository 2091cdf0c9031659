namespace Quorum.Models.Elasticsearch;

/// <summary>
/// What became of a write. Everything after <see cref="NoMaster"/> may be tried again by the caller until its own timeout.
/// </summary>
internal enum WriteOutcome { Acknowledged, Conflict, Blocked, NoMaster, PrimaryInactive, TooFewActive, Stalled }

internal enum WriteOperation { Index, Create, Delete }

/// <param name="Document">The stored version; for a conflict the current one.</param>
/// <param name="Created">Whether the id was not there before.</param>
internal readonly record struct WriteResult(WriteOutcome Outcome, ShardGroup Group, Document? Document, bool Created, int Successful);

/// <param name="Routing">Chooses the shard in the place of the id.</param>
/// <param name="Version">The client's own version, which must be higher than the stored one.</param>
/// <param name="TakesSameVersion">That version may also be the stored one.</param>
internal readonly record struct WriteOptions(string? Routing, long? Version, bool TakesSameVersion);

internal sealed partial class ClusterModel
{
    /// <summary>
    /// One replicated operation without a document: acknowledged only when every in-sync copy has it. This is the write of the rehearsal.
    /// </summary>
    public WriteOutcome Write(ElasticsearchNode via, ShardGroup group, int? waitForActive = null) =>
        Replicate(via, group, waitForActive, WriteOperation.Index, null, null).Outcome;

    /// <summary>Writes or deletes a document through a node.</summary>
    public WriteResult Write(
        ElasticsearchNode via, IndexState index, string id, string? source, WriteOperation operation,
        int? waitForActive = null,
        WriteOptions options = default)
    {
        var group = index.Shards[Routing.Shard(options.Routing ?? id, index.Shards.Length)];
        return Replicate(via, group, waitForActive, operation, id, source, options);
    }

    private WriteResult Replicate(
        ElasticsearchNode via, ShardGroup group, int? waitForActive, WriteOperation operation, string? id,
        string? source,
        WriteOptions options = default)
    {
        if (!via.Joined || via.Cluster!.Master is null) return Fail(WriteOutcome.NoMaster);
        var state = via.Cluster;
        if (group.Index.Blocks(operation)) return Fail(WriteOutcome.Blocked);
        var primary = group.Primary;
        if (!primary.Active || primary.Node!.Process != NodeProcess.Running) return Fail(WriteOutcome.PrimaryInactive);
        if (!Reach(via, primary.Node)) return Fail(WriteOutcome.Stalled);
        var wanted = waitForActive ?? group.Index.WaitForActiveShards;
        if (group.ActiveCopies < (wanted == IndexState.AllShards ? group.Copies.Count : wanted)) return Fail(WriteOutcome.TooFewActive);

        // Copies that cannot take the write leave the in-sync set before it is acknowledged, and only the master can do that.
        foreach (var copy in group.Copies)
            if (
                copy.State != CopyState.Unassigned
                && copy != primary
                && (!Reach(primary.Node, copy.Node!) || copy.Target is { } target && !Reach(primary.Node, target)))
                return Fail(WriteOutcome.Stalled);
        var stale = false;
        foreach (var allocation in group.InSync) stale |= !IsAssigned(group, allocation);
        if (stale)
        {
            if (!CanCommit(state) || !Reach(primary.Node, state.Master)) return Fail(WriteOutcome.Stalled);
            group.InSync.RemoveAll(allocation => !IsAssigned(group, allocation));
            Commit(state, metadata: true);
        }
        if (state.Unsaved.Contains(group)) Save(state);

        Document? document = null;
        var created = true;
        if (id is not null)
        {
            var current = primary.Stored!.Find(id);
            created = current is null or { Deleted: true };
            if (operation == WriteOperation.Create && !created) return new WriteResult(WriteOutcome.Conflict, group, current, false, 0);
            var isOld = current?.Version > options.Version
                || (current is not null && current.Version == options.Version && !options.TakesSameVersion);
            if (isOld) return new WriteResult(WriteOutcome.Conflict, group, current, false, 0);
            var version = options.Version ?? (current?.Version ?? 0) + 1;
            document = new Document(
                id, source ?? "", version, group.NextSequence, group.PrimaryTerm, operation == WriteOperation.Delete)
            {
                Routing = options.Routing,
            };
            group.Bytes += document.Source.Length + DocumentOverhead;
        }
        group.NextSequence++;
        var successful = 0;
        foreach (var copy in group.Copies)
        {
            if (copy.State == CopyState.Unassigned || copy is { State: CopyState.Initializing, Primary: false }) continue;
            Hold(copy.Stored!, group, document);
            if (copy.TargetStored is { } moving) Hold(moving, group, document);
            successful++;
        }
        group.Acknowledged = group.NextSequence;
        return new WriteResult(WriteOutcome.Acknowledged, group, document, created, successful);

        WriteResult Fail(WriteOutcome outcome) => new(outcome, group, null, false, 0);
    }

    private const int DocumentOverhead = 64;

    private void Hold(StoredCopy copy, ShardGroup group, Document? document)
    {
        copy.Operations = group.NextSequence;
        copy.Bytes = group.Bytes;
        if (document is null) return;
        copy.Apply(document, Now);
        DocumentStored?.Invoke(copy, document);
    }

    /// <summary>Whether a search or get through this node can be served by this copy now.</summary>
    public bool CanRead(ElasticsearchNode via, ShardCopy copy)
    {
        return copy is { Active: true, Node: { } node } && Reach(via, node);
    }

    /// <summary>True when every acknowledged operation is on every started copy: the invariant of it all.</summary>
    public static bool HoldsAllAcknowledged(ShardGroup group)
    {
        foreach (var copy in group.Copies) if (copy.Active && copy.Stored!.Operations < group.Acknowledged) return false;
        return true;
    }
}
