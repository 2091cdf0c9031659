namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Makes the calls that only a reshaping needs. Each call may be repeated, and throws the same exceptions as
/// <see cref="IEcsPort"/>.
/// </summary>
public interface IReshapePort
{
    /// <summary>Puts a shutdown record of type <c>remove</c>.</summary>
    ValueTask PutRemoveRecordAsync(string nodeId, string reason, CancellationToken cancellation);

    /// <summary>Replaces <c>cluster.routing.allocation.exclude._name</c>. An empty list resets it.</summary>
    ValueTask SetExcludedNamesAsync(IReadOnlyList<string> names, CancellationToken cancellation);

    /// <summary>Excludes all the names in one call.</summary>
    ValueTask ExcludeFromVotingAsync(IReadOnlyList<string> names, CancellationToken cancellation);

    ValueTask ClearVotingExclusionsAsync(CancellationToken cancellation);

    /// <summary>Deletes the service of a slot that is already stopped. A missing service counts as success.</summary>
    ValueTask DeleteServiceAsync(string slot, CancellationToken cancellation);

    /// <summary>Returns Elasticsearch's reason why the copy on this node does not move, in one line.</summary>
    ValueTask<string> ExplainAsync(ShardView shard, bool primary, string node, CancellationToken cancellation);
}

/// <summary>The dependencies of the reshaping driver.</summary>
/// <param name="For">Returns the ports for a goal, always with the same lock owner. Each goal needs its own ports, because ports identify
/// slots by index and the rolls of one reshaping cover different slots.</param>
public sealed record ReshapeWorld(Func<Goal, RollWorld> For, IReshapePort Port)
{
    /// <summary>
    /// Runs before a slot is first emptied, loses its vote or is stopped, like <see cref="RollWorld.BeforeFirstSet"/>.
    /// </summary>
    public Func<CancellationToken, Task>? BeforeFirstStep { get; init; }

    /// <summary>Called with each new decision and a line that describes it. It is not called for an ordinary roll.</summary>
    public Action<ReshapeDecision, string>? Decided { get; init; }
}
