namespace Quorum.Rollout.Reshaping;

/// <summary>The calls that only reshaping makes. Each may be repeated; same exceptions as <see cref="IEcsPort"/>.</summary>
public interface IReshapePort
{
    /// <summary>A shutdown record of type <c>remove</c>.</summary>
    ValueTask PutRemoveRecordAsync(string nodeId, string reason, CancellationToken cancellation);

    /// <summary>The whole of <c>cluster.routing.allocation.exclude._name</c>; no names reset it.</summary>
    ValueTask SetExcludedNamesAsync(IReadOnlyList<string> names, CancellationToken cancellation);

    /// <summary>All names in one call.</summary>
    ValueTask ExcludeFromVotingAsync(IReadOnlyList<string> names, CancellationToken cancellation);

    ValueTask ClearVotingExclusionsAsync(CancellationToken cancellation);

    /// <summary>The slot is stopped already. Deleting a service that is not there is success.</summary>
    ValueTask DeleteServiceAsync(string slot, CancellationToken cancellation);

    /// <summary>Elasticsearch's reason why the copy on this node does not move, in one line.</summary>
    ValueTask<string> ExplainAsync(ShardView shard, bool primary, string node, CancellationToken cancellation);
}

/// <summary>What the driver of a reshaping works with.</summary>
/// <param name="For">
/// The ports for a goal, always with the same owner. Ports know slots by index, and the rolls of one reshaping have different slots.
/// </param>
public sealed record ReshapeWorld(Func<Goal, RollWorld> For, IReshapePort Port)
{
    /// <summary>Like <see cref="RollWorld.BeforeFirstSet"/>: called before a slot is first emptied, loses its vote or is stopped.</summary>
    public Func<CancellationToken, Task>? BeforeFirstStep { get; init; }

    /// <summary>Gets each decision that differs from the one before, with a line for people. A plain roll reports nothing here.</summary>
    public Action<ReshapeDecision, string>? Decided { get; init; }
}
