namespace Quorum.Rollout.Observing;

/// <summary>A shard copy that is relocating to a slot.</summary>
internal readonly record struct IncomingCopy(string Index, int Shard, int Slot);
