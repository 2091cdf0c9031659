namespace Quorum.Rollout.Driving;

/// <summary>The bytes that a recovery or a snapshot has copied, and those that it needs in all.</summary>
/// <param name="Operations">The writes that a recovery has replayed after its files, or the shards that a snapshot has saved.</param>
public readonly record struct WorkDone(long Copied, long Total, long Operations = 0)
{
    internal WorkDone Plus(WorkDone other) => new(Copied + other.Copied, Total + other.Total, Operations + other.Operations);
}
