namespace Quorum.Rollout.Observing;

/// <summary>A shard copy that is relocating to a slot.</summary>
internal readonly record struct Arrival(string Index, int Shard, int Slot);
