namespace Quorum.Elasticsearch;

/// <summary>Limits of every call.</summary>
public sealed record ElasticsearchClientOptions
{
    /// <summary>Limit for one attempt. Calls that make Elasticsearch wait add that time.</summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How many times a repeatable call tries every node.</summary>
    public int Rounds { get; init; } = 2;

    /// <summary>Pause between two rounds; an election takes about a second.</summary>
    public TimeSpan RoundPause { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Largest answer in bytes. <c>_cat/shards</c> with 50,000 copies has about 10 MiB.</summary>
    public int MaxAnswerBytes { get; init; } = 64 * 1024 * 1024;
}
