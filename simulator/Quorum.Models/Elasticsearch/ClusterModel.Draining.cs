namespace Quorum.Models.Elasticsearch;

/// <summary>The progress of moving shard copies off a node that has a shutdown record, as Elasticsearch reports it.</summary>
/// <param name="Status">NOT_STARTED, IN_PROGRESS, STALLED or COMPLETE.</param>
internal sealed record ShardMigration(string Status, int Remaining, string? Explanation = null);

// Handles node shutdown records, and the files that remain on a node after a shard copy has left it.
internal sealed partial class ClusterModel
{
    /// <summary>Adds or replaces a node shutdown record. As in Elasticsearch, the node id is not validated.</summary>
    public UpdateOutcome PutShutdown(
        ElasticsearchNode viaNode, string nodeId, ShutdownType type, string reason, TimeSpan? allocationDelay = null) =>
        Update(viaNode, reroute: true, change: state =>
        {
            if (type == ShutdownType.Remove || state.Shutdowns.ContainsKey(nodeId)) state.Reconsider();
            state.Shutdowns[nodeId] = new(nodeId, type, reason, allocationDelay, Now) { NodeUnseen = state.NodeById(nodeId) is null };
        });

    public UpdateOutcome DeleteShutdown(ElasticsearchNode viaNode, string nodeId) =>
        viaNode.Cluster?.Shutdowns.GetValueOrDefault(nodeId) is not { } record
            ? UpdateOutcome.Refused
            : Update(viaNode, reroute: true, change: state =>
            {
                if (record.Type == ShutdownType.Remove) state.Reconsider();
                state.Shutdowns.Remove(nodeId);
            });

    public string ShutdownStatus(ClusterState state, ShutdownRecord record) => Migration(state, record).Status;

    /// <summary>
    /// Returns the shard migration status of a shutdown record. COMPLETE does not mean that the node is safe to stop. A restart record is
    /// COMPLETE immediately. A remove record is COMPLETE even if shards remain on the node, provided that they cannot move and each has a
    /// copy on another node.
    /// </summary>
    public ShardMigration Migration(ClusterState state, ShutdownRecord record)
    {
        if (record.Type is ShutdownType.Restart) return new("COMPLETE", 0);
        if (record.NodeUnseen) return new("NOT_STARTED", 0, "the node is not a member of the cluster");
        var nodeCopies = state.Indices
            .SelectMany(index => index.Shards)
            .SelectMany(group => group.Copies)
            .Where(copy => (copy.Node?.Id ?? copy.LastNodeId) == record.NodeId)
            .ToList();
        if (nodeCopies.FindAll(copy => copy.Node is null && IsLastCopy(copy)) is [var first, ..] lost)
            return new("STALLED", lost.Count, $"{Describe(first)} is unassigned");
        nodeCopies.RemoveAll(copy => copy.Node is null);
        if (nodeCopies.Count == 0) return new("COMPLETE", 0);
        if (nodeCopies.Exists(copy => copy.State == CopyState.Relocating)) return new("IN_PROGRESS", nodeCopies.Count);
        var stuck = nodeCopies.FindAll(copy =>
            copy.Active && state.Nodes.TrueForAll(node => Decide(state, copy, node, null) == AllocationVerdict.No));
        return stuck.Find(IsLastCopy) is { } last ? new("STALLED", nodeCopies.Count, $"{Describe(last)} cannot move")
            : stuck.Count < nodeCopies.Count ? new("IN_PROGRESS", nodeCopies.Count)
            : new("COMPLETE", 0, $"[{stuck.Count}] shards cannot move, but each has a copy on another node");

        bool IsLastCopy(ShardCopy copy) =>
            !copy.Group.Copies.Exists(other => other.State == CopyState.Started && !state.Shutdowns.ContainsKey(other.Node!.Id));

        static string Describe(ShardCopy copy) =>
            $"shard [{copy.Group.Number}] [{(copy.Primary ? "primary" : "replica")}] of index [{copy.Group.Index.Name}]";
    }

    /// <summary>Returns whether the node's volume holds a shard copy that is not assigned to the node.</summary>
    private static bool HasUnusedCopies(ElasticsearchNode node) => node.Volume.Copies.Count > node.Copies;

    private static void DeleteUnusedCopies(ClusterState state, List<ElasticsearchNode> nodes)
    {
        if (nodes.FindAll(HasUnusedCopies) is not { Count: > 0 } nodesToClean) return;
        foreach (var index in state.Indices)
            foreach (var group in index.Shards)
                DeleteUnusedCopies(group, nodesToClean);
    }

    /// <summary>
    /// Deletes a shard's unused files from a node, but only after all copies have started on other nodes and none is relocating.
    /// </summary>
    private static void DeleteUnusedCopies(ShardGroup group, List<ElasticsearchNode> nodes)
    {
        foreach (var copy in group.Copies) if (copy is not { State: CopyState.Started, Node.Alive: true }) return;
        foreach (var node in nodes)
            if (HasUnusedCopies(node) && node.Alive && !HasCopy(group, node)) node.Volume.Remove(group.Index.Uuid, group.Number);
    }
}
