namespace Quorum.Rollout.Driving;

/// <summary>The progress of a recovery or a snapshot: bytes copied and total bytes.</summary>
/// <param name="Operations">The number of translog operations that a recovery has replayed, or of shards that a snapshot has saved.</param>
internal readonly record struct WorkDone(long Copied, long Total, long Operations = 0)
{
    internal WorkDone Plus(WorkDone other) => new(Copied + other.Copied, Total + other.Total, Operations + other.Operations);
}
