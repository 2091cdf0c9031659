using Quorum.Elasticsearch;

namespace Quorum.Testing;

/// <summary>For tests on the real clock. A busy machine can exceed the product's time-outs, but only a hung test reaches these.</summary>
internal static class Patient
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public static readonly ElasticsearchClientOptions Client = new() { AttemptTimeout = Limit };
}
