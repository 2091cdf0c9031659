using Quorum.Base.Clients.Elasticsearch;

namespace Quorum.Testing;

/// <summary>
/// Long timeouts for tests that use the real clock. A busy machine can exceed the product's timeouts, but only a hung test exceeds these.
/// </summary>
internal static class LongTimeouts
{
    public static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(10);

    public static readonly ElasticsearchClientOptions Client = new() { AttemptTimeout = TimeLimit };
}
