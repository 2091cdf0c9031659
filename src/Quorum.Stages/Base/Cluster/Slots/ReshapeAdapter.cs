using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;

namespace Quorum.Base.Cluster.Slots;

/// <summary>Implements <see cref="IReshapePort"/> with Elasticsearch and ECS.</summary>
internal sealed class ReshapeAdapter(ElasticsearchAdapter elasticsearch, EcsAdapter ecs) : IReshapePort
{
    public ValueTask PutRemoveRecordAsync(string nodeId, string reason, CancellationToken cancellation) =>
        elasticsearch.CallAsync(client => client.PutRemovalAsync(nodeId, reason, cancellation));

    public ValueTask SetExcludedNamesAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
        elasticsearch.CallAsync(client => client.ChangeExcludedNamesAsync(_ => names, cancellation));

    public ValueTask ExcludeFromVotingAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
        elasticsearch.CallAsync(client => client.ExcludeFromVotingAsync(names, cancellation));

    public ValueTask ClearVotingExclusionsAsync(CancellationToken cancellation) =>
        elasticsearch.CallAsync(client => client.ClearVotingExclusionsAsync(cancellation));

    public ValueTask DeleteServiceAsync(string slot, CancellationToken cancellation) =>
        ecs.DeleteAsync(slot, cancellation);

    public ValueTask<string> ExplainAsync(ShardView shard, bool primary, string node, CancellationToken cancellation) =>
        elasticsearch.AskAsync(client => client.WhyStuckAsync(shard.Index, shard.Number, primary, node, cancellation));
}
