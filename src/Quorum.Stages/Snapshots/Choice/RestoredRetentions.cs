using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots.Choice;

/// <summary>
/// Resets the age of restored backing indices, so that their data stream's retention does not delete them at once. Disabling the stream's
/// lifecycle instead would also stop all future rollovers and deletions.
/// </summary>
internal sealed class RestoredRetentions(ElasticsearchClient client, IClock clock, Action<string> warn)
{
    /// <summary>Elasticsearch counts an index's age from this date, or else from its rollover or its creation.</summary>
    public const string Origin = "index.lifecycle.origination_date";

    private const string OfCluster = "data_streams.lifecycle.retention";

    public async Task SettleAsync(IEnumerable<RestoredIndex> restored, CancellationToken cancellation)
    {
        var names = restored.Where(index => index.Stream is not null).Select(index => index.As).ToHashSet();
        if (names.Count == 0) return;

        var retentions = await RetentionsAsync(cancellation);
        if (retentions.Count == 0) return;

        var streams = await client.DataStreamsAsync(cancellation);
        var indices = await client.IndexSettingsAsync(cancellation);
        foreach (var (stream, retention) in retentions)
        {
            // Retention never deletes the write index.
            var older = streams.GetValueOrDefault(stream, []).SkipLast(1).Where(names.Contains);
            var due = indices.IntersectBy(older, index => index.Name).Where(index => IsDue(index, retention)).ToList();
            if (due.Count == 0) continue;

            foreach (var index in due) await ResetAgeAsync(index, cancellation);
            warn($"the retention of {stream} could have deleted {RestoreSelection.Listed(due.Select(index => index.Name))} at once, "
                + $"so Quorum reset the age of the restored data, which now expires at {Durations.Day(clock.Now + retention)}");
        }
    }

    private async Task<Dictionary<string, TimeSpan>> RetentionsAsync(CancellationToken cancellation)
    {
        var settings = await client.SettingsAsync(cancellation);
        var retentions = new Dictionary<string, TimeSpan>();
        foreach (var (stream, own) in await client.StreamRetentionsAsync(cancellation))
        {
            TimeSpan?[] limits = [LifecycleRule.SpanOf(own) ?? Limit("default"), Limit("max")];
            if (limits.Min() is { } shortest) retentions[stream] = shortest;
        }

        return retentions;

        TimeSpan? Limit(string name) => LifecycleRule.SpanOf(
            settings.Transient.GetValueOrDefault($"{OfCluster}.{name}") ?? settings.Persistent.GetValueOrDefault($"{OfCluster}.{name}"));
    }

    /// <summary>
    /// Returns true if the data stream's retention would soon delete the index. The age is counted from the index's origination or creation
    /// date, because Elasticsearch cannot find the rollover date if the stream was restored under a new name.
    /// </summary>
    private bool IsDue(IndexSettings index, TimeSpan retention)
    {
        var followsAPolicy = !string.IsNullOrEmpty(index["index.lifecycle.name"]) && index["index.lifecycle.prefer_ilm"] != "false";
        if (followsAPolicy || !long.TryParse(index[Origin] ?? index["index.creation_date"], out var since)) return false;

        return (clock.Now + LifecycleRule.Soon).ToUnixTimeMilliseconds() - since >= retention.TotalMilliseconds;
    }

    private Task ResetAgeAsync(IndexSettings index, CancellationToken cancellation)
    {
        var now = $"{clock.Now.ToUnixTimeMilliseconds()}";
        return ReadOnlyBlock.LiftedAsync(client, index, SetAsync, cancellation);

        Task SetAsync() => ReadOnlyBlock.SetAsync(client, index, Origin, now, cancellation);
    }
}
