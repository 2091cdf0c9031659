using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// Reads the cluster settings on each poll. The defaults are cached briefly, because a node must evaluate every setting to report them.
/// </summary>
internal sealed class PolledSettings
{
    /// <summary>How long defaults are cached. They include values from <c>elasticsearch.yml</c>, which a roll can change.</summary>
    private static readonly TimeSpan DefaultsCacheTime = TimeSpan.FromSeconds(15);

    private CachedSettings? _last;

    public async Task<ClusterSettings> ReadAsync(ElasticsearchClient client, DateTimeOffset now, CancellationToken cancellation)
    {
        if (_last is var (cached, readAt) && now - readAt < DefaultsCacheTime)
        {
            // A default can depend on another setting, so any changed setting invalidates the cached defaults.
            var current = await client.SettingsAsync(withDefaults: false, cancellation);
            if (current.Persistent.SequenceEqual(cached.Persistent) && current.Transient.SequenceEqual(cached.Transient)) return cached;
        }

        var settings = await client.SettingsAsync(cancellation);
        _last = new(settings, now);
        return settings;
    }

    private sealed record CachedSettings(ClusterSettings Settings, DateTimeOffset ReadAt);
}
