namespace Quorum.Clients.Elasticsearch;

/// <summary>A copy that is being built or moved. It gets files first, and then the operations that it has missed.</summary>
internal sealed record RunningRecovery(string Index, int Shard, long BytesRecovered, long TranslogOpsRecovered)
{
    public string ShardName => $"[{Index}][{Shard}]";
}
