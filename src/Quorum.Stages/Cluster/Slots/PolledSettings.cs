using Quorum.Elasticsearch;

namespace Quorum.Cluster.Slots;

/// <summary>Reads the cluster's settings for each poll, but their defaults less often: a node evaluates every setting for those.</summary>
internal sealed class PolledSettings
{
    /// <summary>The defaults include the node's <c>elasticsearch.yml</c>, which a roll can change.</summary>
    private static readonly TimeSpan DefaultsLife = TimeSpan.FromSeconds(15);

    private Whole? _last;

    public async Task<ClusterSettings> ReadAsync(ElasticsearchClient client, DateTimeOffset now, CancellationToken cancellation)
    {
        if (_last is var (known, readAt) && now - readAt < DefaultsLife)
        {
            // A default can depend on another setting, so any change outdates them.
            var given = await client.SettingsAsync(withDefaults: false, cancellation);
            if (given.Persistent.SequenceEqual(known.Persistent) && given.Transient.SequenceEqual(known.Transient)) return known;
        }

        var settings = await client.SettingsAsync(cancellation);
        _last = new(settings, now);
        return settings;
    }

    private sealed record Whole(ClusterSettings Settings, DateTimeOffset ReadAt);
}
