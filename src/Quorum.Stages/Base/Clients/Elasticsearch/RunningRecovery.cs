namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>A shard recovery or relocation in progress. It copies files first, and then replays missed operations.</summary>
/// <param name="Bytes">The total size of the files that must be copied.</param>
internal sealed record RunningRecovery(
    string Index, int Shard, long BytesRecovered, long TranslogOpsRecovered, long Bytes = 0, string TargetNode = "")
{
    public string ShardName => $"[{Index}][{Shard}]";
}
