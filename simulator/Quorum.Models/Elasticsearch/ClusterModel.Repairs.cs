namespace Quorum.Models.Elasticsearch;

// Operations on shard copies and indices that operators use to recover data.
public sealed partial class ClusterModel
{
    /// <summary>Marks a stale copy as the shard's only in-sync copy. The writes that the copy missed are lost.</summary>
    public UpdateOutcome AllocateStalePrimary(ElasticsearchNode via, ShardGroup shard, StoredCopy outdated) =>
        Update(via, reroute: true, change: _ =>
        {
            outdated.AllocationId = ++_allocationIds;
            shard.InSync.Clear();
            shard.InSync.Add(outdated.AllocationId);
            shard.NextSequence = shard.Acknowledged = outdated.Operations;
            shard.PrimaryTerm++;
        });

    /// <summary>Updates the metadata (such as aliases and mappings) of the named indices in one cluster state update.</summary>
    public UpdateOutcome PutOutlines(ElasticsearchNode via, IReadOnlyDictionary<string, IndexOutline> outlines) =>
        Update(via, state =>
        {
            foreach (var (name, outline) in outlines) state.Index(name)!.Outline = outline;
        });

    /// <summary>Unassigns a replica. Its files remain on the node.</summary>
    public UpdateOutcome Cancel(ElasticsearchNode via, ShardCopy replica) =>
        Update(via, reroute: true, change: _ => Unassign(replica, UnassignedReason.RerouteCancelled, null));

    /// <summary>Cancels a relocation. The shard copy stays on its source node.</summary>
    public UpdateOutcome CancelMove(ElasticsearchNode via, ShardCopy moving) =>
        Update(via, reroute: true, change: _ => CancelRelocation(moving));
}
