namespace Quorum.Models.Elasticsearch;

// What people do to single copies and whole indices when they get data back.
public sealed partial class ClusterModel
{
    /// <summary>Makes an outdated copy the shard's only good one. The writes that it has missed are gone.</summary>
    public UpdateOutcome TakeOutdated(ElasticsearchNode via, ShardGroup shard, StoredCopy outdated) =>
        Update(via, reroute: true, change: _ =>
        {
            outdated.AllocationId = ++_allocationIds;
            shard.InSync.Clear();
            shard.InSync.Add(outdated.AllocationId);
            shard.NextSequence = shard.Acknowledged = outdated.Operations;
            shard.PrimaryTerm++;
        });

    /// <summary>Changes the outlines of several indices, by their names, in one step.</summary>
    public UpdateOutcome PutOutlines(ElasticsearchNode via, IReadOnlyDictionary<string, IndexOutline> outlines) =>
        Update(via, state =>
        {
            foreach (var (name, outline) in outlines) state.Index(name)!.Outline = outline;
        });

    /// <summary>Takes a replica from its node. Its files stay there.</summary>
    public UpdateOutcome Cancel(ElasticsearchNode via, ShardCopy replica) =>
        Update(via, reroute: true, change: _ => Unassign(replica, UnassignedReason.RerouteCancelled, null));

    /// <summary>Leaves a moving copy at its source.</summary>
    public UpdateOutcome CancelMove(ElasticsearchNode via, ShardCopy moving) =>
        Update(via, reroute: true, change: _ => CancelRelocation(moving));
}
