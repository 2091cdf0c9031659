namespace Quorum.Rollout.Observing;

/// <summary>A copy of a shard that is on its way to a slot.</summary>
internal readonly record struct Arrival(string Index, int Shard, int Slot);
