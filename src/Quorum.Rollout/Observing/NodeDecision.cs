namespace Quorum.Rollout.Observing;

/// <summary>What the allocation explain API says about putting an unassigned shard copy on one data node.</summary>
/// <param name="IsThrottled">True if the node would take the copy if fewer recoveries were running.</param>
/// <param name="Refusals">The explanation of each decider that says no, by the decider's name.</param>
internal sealed record NodeDecision(string Node, bool IsThrottled, IReadOnlyDictionary<string, string> Refusals);
