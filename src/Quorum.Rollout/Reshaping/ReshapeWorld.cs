using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Makes the calls that are needed only to reshape a cluster, such as draining or removing a slot. Each call is safe to retry, and throws
/// the same exceptions as <see cref="IEcsPort"/>.
/// </summary>
internal interface IReshapePort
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

/// <summary>The clients and callbacks that Quorum uses to add slots, remove slots or change their roles.</summary>
/// <param name="For">Creates the clients for a list of slots. A client identifies a slot by its index in that list, so each list needs its
/// own clients. All clients must use the same owner for the cluster's lock.</param>
internal sealed record ReshapeWorld(Func<Goal, RollWorld> For, IReshapePort Port)
{
    /// <summary>
    /// Runs before the first slot is drained, excluded from voting or stopped. <see cref="RollWorld.BeforeFirstSet"/> is the equivalent for
    /// a roll.
    /// </summary>
    public Func<CancellationToken, Task>? BeforeFirstStep { get; init; }

    /// <summary>
    /// Called with each new step and its description, such as "drain es-a2". The steps inside a roll are not reported here.
    /// </summary>
    public Action<ReshapeDecision, string>? Decided { get; init; }
}
