using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Snapshots.Choice;

namespace Quorum.Snapshots.Repair;

/// <summary>
/// Rolls a data stream over before a repair blocks its write index. Shippers retry an event after the 503 from a lost shard, but drop it
/// after the 403 from a block or the 400 from a closed index.
/// </summary>
internal sealed class StreamDetour(RepairSite site, DamagedIndex index, string stream, Action<string> warn)
{
    /// <summary>How long to wait for in-flight writes. A write waits one minute for its shard, unless the client sets more.</summary>
    private static readonly TimeSpan LongestWrite = TimeSpan.FromMinutes(5);

    /// <returns>The index's data stream if its writes can go to another backing index, and otherwise null.</returns>
    public static async Task<string?> FindAsync(ElasticsearchClient client, IndexSettings index, CancellationToken cancellation)
    {
        // A rollover does not redirect the writes of a time series data stream, which routes each document by its timestamp.
        var isTimeSeries = string.Equals(index["index.mode"], "time_series", StringComparison.OrdinalIgnoreCase);
        if (isTimeSeries || !index.IsOn("index.hidden")) return null;

        var streams = await client.DataStreamsAsync(cancellation);
        var (stream, backing) = streams.FirstOrDefault(each => each.Value.Contains(index.Name));
        if (stream is null) return null;

        // If somebody has blocked or closed the write index, a rollover would wrongly make the stream writable again.
        var isShut = index.IsOn("index.blocks.write") || index.IsOn("index.verified_before_close");
        return isShut && backing[^1] == index.Name ? null : stream;
    }

    /// <exception cref="StageException">Writes still go to the index.</exception>
    public async Task OpenAsync(CancellationToken cancellation)
    {
        if (await SuccessorAsync(cancellation) is null) await RollOverAsync(cancellation);
        if (index.IsAllLost) await NoteRolloverAsync(cancellation);

        // Writes that are already waiting for the lost shard still target this index. Let them finish before the block rejects them.
        var wait = site.WaitFor($"the last writes to {index.Name}", LongestWrite);
        if (await wait.UntilAsync(async () => !await site.Client.HasWritesUnderWayAsync(index.Name, cancellation), cancellation)) return;

        throw new StageException(
            $"Clients are still writing to {index.Name} after {Durations.Text(LongestWrite)}, so its repair cannot begin.",
            $"stop the clients that write directly to this backing index, and the clients whose writes have a long timeout, "
                + $"then {Advice.Again}");
    }

    private async Task<string?> SuccessorAsync(CancellationToken cancellation)
    {
        var streams = await site.Client.DataStreamsAsync(cancellation);
        return streams.GetValueOrDefault(stream, []).SkipWhile(backing => backing != index.Name).ElementAtOrDefault(1);
    }

    private async Task RollOverAsync(CancellationToken cancellation)
    {
        try
        {
            var hasStarted = await site.Client.RollOverAsync(stream, cancellation);
            if (!hasStarted) warn($"the new write index of {stream} has not started yet, so its shippers wait: {Advice.Status}");
        }
        catch (ElasticsearchException refused) when (!refused.IsTemporary)
        {
            throw new StageException(
                $"The repair stopped, because data stream {stream} cannot roll over to a new write index. "
                    + $"Without a rollover, its shippers would drop events during the repair. Elasticsearch reports: {refused.Reason}",
                new RepairAlternatives(site).WithoutRollover(index.Name, stream));
        }
    }

    /// <summary>
    /// Marks the damaged backing index as rolled over, using index settings that the repair keeps. The repair restores the index from a
    /// snapshot taken before the rollover. Without the mark, its lifecycle policy would stall, and its retention period would start at its
    /// creation instead of at the rollover.
    /// </summary>
    private async Task NoteRolloverAsync(CancellationToken cancellation)
    {
        var today = await site.Client.DefinitionOfAsync(index.Name, cancellation);
        var settings = new JsonObject();
        if (!string.IsNullOrEmpty(today["index.lifecycle.name"])) settings["index.lifecycle.indexing_complete"] = true;

        var retentions = await site.Client.StreamRetentionsAsync(cancellation);
        var lacksDate = retentions.ContainsKey(stream) && today[RestoredRetentions.Origin] is null;
        if (lacksDate && await SuccessorAsync(cancellation) is { } successor)
            settings[RestoredRetentions.Origin] = (await site.Client.DefinitionOfAsync(successor, cancellation))["index.creation_date"];

        if (settings.Count > 0) await site.Client.ChangeSettingsOfAsync([index.Name], settings, cancellation);
    }
}
