namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Makes the calls that are needed only to reshape a cluster, such as draining or removing a slot. Each call is safe to retry, and throws
/// the same exceptions as <see cref="IEcsPort"/>.
/// </summary>
public interface IReshapePort
{
    /// <summary>Registers a node shutdown of type <c>remove</c>, so that Elasticsearch moves all shards off the node.</summary>
    ValueTask PutRemoveRecordAsync(string nodeId, string reason, CancellationToken cancellation);

    /// <summary>Replaces <c>cluster.routing.allocation.exclude._name</c>. An empty list resets it.</summary>
    ValueTask SetExcludedNamesAsync(IReadOnlyList<string> names, CancellationToken cancellation);

    /// <summary>Excludes all the named nodes from the voting configuration in one call.</summary>
    ValueTask ExcludeFromVotingAsync(IReadOnlyList<string> names, CancellationToken cancellation);

    ValueTask ClearVotingExclusionsAsync(CancellationToken cancellation);

    /// <summary>Deletes the service of a slot that is already stopped. A missing service counts as success.</summary>
    ValueTask DeleteServiceAsync(string slot, CancellationToken cancellation);

    /// <summary>Returns Elasticsearch's one-line explanation of why the shard copy does not move off this node.</summary>
    ValueTask<string> ExplainAsync(ShardView shard, bool primary, string node, CancellationToken cancellation);
}

/// <summary>The dependencies of the reshaping driver.</summary>
/// <param name="For">Returns the clients for one roll. Each roll needs its own clients, because they address slots by position in that
/// roll's slot list. All rolls share one lock owner.</param>
public sealed record ReshapeWorld(Func<Goal, RollWorld> For, IReshapePort Port)
{
    /// <summary>
    /// Runs before the first slot is drained, excluded from voting or stopped. <see cref="RollWorld.BeforeFirstSet"/> is the equivalent for
    /// a roll.
    /// </summary>
    public Func<CancellationToken, Task>? BeforeFirstStep { get; init; }

    /// <summary>Called with each new decision and a line that describes it. It is not called for an ordinary roll.</summary>
    public Action<ReshapeDecision, string>? Decided { get; init; }
}
