namespace Quorum.Rollout.Observing;

/// <summary>A copy has failed to start so often that Elasticsearch does not try again by itself.</summary>
/// <param name="On">Where it was tried.</param>
/// <param name="Reason">In Elasticsearch's words.</param>
internal sealed record CopyFailure(SlotSet On, string Reason);
