using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Unfinished;

namespace Quorum.Operations.Restore.Repair;

/// <summary>An index that has lost shards, and the snapshot that has them.</summary>
/// <param name="MissingShards">The numbers of the shards that have no primary.</param>
internal sealed record DamagedIndex(string Name, int ShardCount, int[] MissingShards, SnapshotContent Snapshot)
{
    /// <inheritdoc cref="UnfinishedRepair.Emptied"/>
    public int[] EmptiedShards { get; init; } = [];

    /// <summary>The nodes that hold a stale copy of a lost shard. The plan lists them, because the repair deletes these copies.</summary>
    public string[] StaleCopyNodes { get; init; } = [];

    /// <summary>
    /// The index's data stream, if a rollover can redirect its writes during the repair. If null, writes are rejected during the repair.
    /// </summary>
    public string? Stream { get; init; }

    /// <summary>The estimated duration of the repair, or null until the repair is planned.</summary>
    public RepairTime? EstimatedTime { get; init; }

    /// <summary>The shards whose data is lost. The repair refills them from the snapshot.</summary>
    public int[] LostShardNumbers => [.. MissingShards.Union(EmptiedShards).Order()];

    public int[] SurvivingShards => [.. Enumerable.Range(0, ShardCount).Except(LostShardNumbers)];

    public bool IsAllLost => MissingShards.Length == ShardCount;

    /// <summary>Returns a name with shards, such as <c>books[0,2]</c>.</summary>
    public override string ToString() => UnfinishedRepair.Label(Name, LostShardNumbers);
}
