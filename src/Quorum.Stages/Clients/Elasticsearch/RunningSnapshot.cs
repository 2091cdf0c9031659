namespace Quorum.Clients.Elasticsearch;

/// <summary>A snapshot that is being taken now.</summary>
/// <param name="Bytes">What it must copy: the files that no earlier snapshot has.</param>
/// <param name="Unsaved">The shards that it still needs. Null when Elasticsearch does not list them.</param>
internal sealed record RunningSnapshot(
    string Repository, string Name, long Bytes, long Copied, IReadOnlyList<(string Index, int Shard)>? Unsaved)
{
    /// <summary>It has given up a shard, so it will end as PARTIAL.</summary>
    public bool HasFailures { get; init; }
}
