namespace Quorum.Clients.Elasticsearch;

/// <summary>A copy that is being built or moved. It gets files first, and then the operations that it has missed.</summary>
/// <param name="Bytes">Those of the files that it lacks.</param>
internal sealed record RunningRecovery(string Index, int Shard, long BytesRecovered, long TranslogOpsRecovered, long Bytes = 0)
{
    public string ShardName => $"[{Index}][{Shard}]";
}
