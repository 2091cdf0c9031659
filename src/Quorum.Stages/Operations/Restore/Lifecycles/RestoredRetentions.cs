using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;

namespace Quorum.Operations.Restore.Lifecycles;

/// <summary>
/// Resets the age of restored backing indices, so that their data stream's retention does not delete them at once. Disabling the stream's
/// lifecycle instead would also stop all future rollovers and deletions.
/// </summary>
internal sealed class RestoredRetentions(ElasticsearchClient client, IClock clock, Action<string> warn)
{
    public const string ClusterRetentionPrefix = "data_streams.lifecycle.retention";

    /// <summary>The retention of a failure store, unless the stream or the cluster sets another.</summary>
    private static readonly TimeSpan FailureRetention = TimeSpan.FromDays(30);

    /// <summary>True for indices that are about to lose their ILM policy.</summary>
    public bool IgnoresPolicies { get; init; }

    /// <param name="names">The restored backing and failure indices.</param>
    public async Task ResetAgesAsync(HashSet<string> names, CancellationToken cancellation)
    {
        if (names.Count == 0) return;

        var retentions = await RetentionsAsync(cancellation);
        if (retentions.Count == 0) return;

        var streams = await client.StreamMembersAsync(cancellation);
        var indices = await client.IndexSettingsAsync(cancellation);
        foreach (var (stream, retention) in retentions)
        {
            // Retention never deletes the write index.
            var rolledOver = streams.GetValueOrDefault(stream, []).SkipLast(1).Where(names.Contains);
            await ResetAsync(stream, retention, indices.IntersectBy(rolledOver, index => index.Name), cancellation);
        }
    }

    /// <summary>Resets the age of backing indices that were restored alone, so that they survive being added to their stream.</summary>
    /// <param name="names">Indices that are in no data stream. Those that never were in one are ignored.</param>
    public async Task ResetAgesOutsideStreamsAsync(IEnumerable<string> names, CancellationToken cancellation)
    {
        var backing = names.Where(name => RestoreSelection.StreamOf(name) is not null).ToList();
        if (backing is []) return;

        var retentions = await RetentionsAsync(cancellation);
        var indices = (await client.IndexSettingsAsync(cancellation)).IntersectBy(backing, index => index.Name);

        // A stream that is absent, or has no retention, may get any retention before the index is added.
        foreach (var store in indices.GroupBy(StoreOf))
            await ResetAsync(store.Key, retentions.GetValueOrDefault(store.Key, TimeSpan.Zero), store, cancellation);

        static string StoreOf(IndexSettings index) => RestoreSelection.StreamOf(index.Name)
            + (index.Name.StartsWith(".fs-", StringComparison.Ordinal) ? ElasticsearchClient.FailuresSelector : "");
    }

    private async Task ResetAsync(string stream, TimeSpan retention, IEnumerable<IndexSettings> indices, CancellationToken cancellation)
    {
        var expiring = indices.Where(index => ExpiresSoon(index, retention)).ToList();
        if (expiring is []) return;

        var now = $"{clock.Now.ToUnixTimeMilliseconds()}";
        var changes = expiring.Select(index => (index, new JsonObject { [IlmSettings.OriginSetting] = now }));
        await ReadOnlyBlock.ChangeSettingsAsync(client, changes, cancellation);
        if (retention == TimeSpan.Zero) return;

        warn($"the data in {Words.ShortList(expiring.Select(index => index.Name))} may be old enough to expire at once. "
            + $"To keep it, Quorum made the retention of {stream} count from now. "
            + $"The data expires at {Durations.Day(clock.Now + retention)}");
    }

    private async Task<Dictionary<string, TimeSpan>> RetentionsAsync(CancellationToken cancellation)
    {
        var settings = await client.EffectiveSettingsAsync(cancellation);
        var retentions = new Dictionary<string, TimeSpan>();
        foreach (var (stream, streamRetention) in await client.StreamRetentionsAsync(cancellation))
        {
            var isFailureStore = stream.EndsWith(ElasticsearchClient.FailuresSelector, StringComparison.Ordinal);
            var byDefault = isFailureStore ? ClusterRetention("failures_default") ?? FailureRetention : ClusterRetention("default");
            TimeSpan?[] limits = [LifecycleRule.ParseDuration(streamRetention) ?? byDefault, ClusterRetention("max")];
            if (limits.Min() is { } shortest) retentions[stream] = shortest;
        }

        return retentions;

        TimeSpan? ClusterRetention(string name) => LifecycleRule.ParseDuration(settings.Explicit($"{ClusterRetentionPrefix}.{name}"));
    }

    /// <summary>
    /// Returns true if the data stream's retention might soon delete the index. Age normally counts from the rollover, but a stream that is
    /// restored under a new name loses that date. To be safe, this method always counts from the origination or creation date.
    /// </summary>
    private bool ExpiresSoon(IndexSettings index, TimeSpan retention)
    {
        var followsAPolicy = !string.IsNullOrEmpty(index[IlmSettings.PolicySetting]) && index["index.lifecycle.prefer_ilm"] != "false";
        if (followsAPolicy && !IgnoresPolicies) return false;
        if (!long.TryParse(index[IlmSettings.OriginSetting] ?? index["index.creation_date"], out var originMillis)) return false;

        return (clock.Now + LifecycleRule.ImminentDeletionWindow).ToUnixTimeMilliseconds() - originMillis >= retention.TotalMilliseconds;
    }
}
