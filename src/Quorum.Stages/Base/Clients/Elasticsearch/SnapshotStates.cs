namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>The states that Elasticsearch reports for a snapshot, and for each shard of a running snapshot.</summary>
internal static class SnapshotStates
{
    public const string Started = "STARTED";
    public const string InProgress = "IN_PROGRESS";
    public const string Success = "SUCCESS";

    /// <summary>The snapshot has ended without some of its shards. Its complete indices can be restored.</summary>
    public const string Partial = "PARTIAL";

    public const string Failed = "FAILED";
    public const string Aborted = "ABORTED";

    /// <summary>The shard could not be saved, because it had no primary.</summary>
    public const string Missing = "MISSING";
}
