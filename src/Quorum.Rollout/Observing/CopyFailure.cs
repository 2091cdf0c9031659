namespace Quorum.Rollout.Observing;

/// <summary>A shard copy that has failed to start so often that Elasticsearch no longer retries it automatically.</summary>
/// <param name="FailedSlots">The slots on which the copy failed.</param>
/// <param name="Reason">The error that Elasticsearch reports.</param>
internal sealed record CopyFailure(SlotSet FailedSlots, string Reason);
