namespace Quorum.Models.Elasticsearch;

// Operations on shard copies and indices that operators use to recover data.
internal sealed partial class ClusterModel
{
    /// <summary>Marks a stale copy as the shard's only in-sync copy. The writes that the copy missed are lost.</summary>
    public UpdateOutcome AllocateStalePrimary(ElasticsearchNode viaNode, ShardGroup shard, StoredCopy staleCopy) =>
        Update(viaNode, reroute: true, change: _ =>
        {
            staleCopy.AllocationId = ++_allocationIds;
            shard.InSync.Clear();
            shard.InSync.Add(staleCopy.AllocationId);
            shard.NextSequence = shard.Acknowledged = staleCopy.Operations;
            shard.PrimaryTerm++;
        });

    /// <summary>Updates the metadata (such as aliases and mappings) of the named indices in one cluster state update.</summary>
    public UpdateOutcome PutOutlines(ElasticsearchNode viaNode, IReadOnlyDictionary<string, IndexOutline> outlines) =>
        Update(viaNode, state =>
        {
            foreach (var (name, outline) in outlines) state.Index(name)!.Outline = outline;
        });

    /// <summary>Unassigns a replica. Its files remain on the node.</summary>
    public UpdateOutcome CancelAllocation(ElasticsearchNode viaNode, ShardCopy replica) =>
        Update(viaNode, reroute: true, change: _ => Unassign(replica, UnassignedReason.RerouteCancelled, null));

    /// <summary>Cancels a relocation. The shard copy stays on its source node.</summary>
    public UpdateOutcome CancelMove(ElasticsearchNode viaNode, ShardCopy movingCopy) =>
        Update(viaNode, reroute: true, change: _ => CancelRelocation(movingCopy));
}
