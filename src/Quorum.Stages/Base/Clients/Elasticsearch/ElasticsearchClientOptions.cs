namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>The timeouts and limits that apply to every Elasticsearch call.</summary>
internal sealed record ElasticsearchClientOptions
{
    /// <summary>The timeout of one attempt. If a call asks Elasticsearch to wait, that waiting time is added.</summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The number of rounds for a call that may be retried. Each round tries every node once.</summary>
    public int Rounds { get; init; } = 2;

    /// <summary>The pause between two rounds of retries. It allows for a master election, which takes about a second.</summary>
    public TimeSpan RoundPause { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The maximum response size in bytes. For comparison, <c>_cat/shards</c> returns about 10 MiB for 50,000 copies.</summary>
    public int MaxAnswerBytes { get; init; } = 64 * 1024 * 1024;
}
