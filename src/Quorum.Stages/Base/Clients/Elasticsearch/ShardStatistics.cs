using System.Text.Json.Serialization;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>The statistics of a shard copy. They are null while the copy is closed or has not started.</summary>
/// <param name="LastWrite">The highest sequence number. Each write and delete raises it, and a restore keeps it.</param>
internal sealed record ShardStatistics(
    string Index,
    int Shard,
    string Prirep,
    [property: JsonPropertyName("docs")] long? Documents = null,
    [property: JsonPropertyName("store")] long? Bytes = null,
    [property: JsonPropertyName("seq_no.max")] long? LastWrite = null)
{
    public bool LacksStatistics => LastWrite is null;
}

/// <summary>The recovery source of a shard copy. Elasticsearch discards this information when the copy moves or restarts.</summary>
/// <param name="BytesTotal">The size of all its files, including those that the node had already.</param>
internal sealed record ShardOrigin(string Index, int Shard, string Type, string Snapshot, long BytesTotal, long BytesRecovered);
