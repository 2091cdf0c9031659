using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Snapshots.Choice;

namespace Quorum.Snapshots.Repair;

/// <summary>
/// Leads a data stream's writes past an index that is about to refuse them. A shipper sends a line again after the 503
/// of a lost shard, but drops it after the 403 of a block or the 400 of a closed index.
/// </summary>
internal sealed class StreamDetour(MendSite site, DamagedIndex index, string stream, Action<string> warn)
{
    /// <summary>A write waits one minute for its shard, unless its client has asked for more.</summary>
    private static readonly TimeSpan LongestWrite = TimeSpan.FromMinutes(5);

    /// <returns>The data stream whose writes can go past the index; null when there is none.</returns>
    public static async Task<string?> FindAsync(ElasticsearchClient client, IndexSettings index, CancellationToken cancellation)
    {
        // A time series sends each document to the index of its timestamp, also after a rollover.
        var isTimeSeries = string.Equals(index["index.mode"], "time_series", StringComparison.OrdinalIgnoreCase);
        if (isTimeSeries || !index.IsOn("index.hidden")) return null;

        var streams = await client.DataStreamsAsync(cancellation);
        var (stream, backing) = streams.FirstOrDefault(each => each.Value.Contains(index.Name));
        if (stream is null) return null;

        // A rollover would open a stream that somebody has shut.
        var isShut = index.IsOn("index.blocks.write") || index.IsOn("index.verified_before_close");
        return isShut && backing[^1] == index.Name ? null : stream;
    }

    /// <exception cref="StageException">Writes still go to the index.</exception>
    public async Task OpenAsync(CancellationToken cancellation)
    {
        if (await SuccessorAsync(cancellation) is null) await RollOverAsync(cancellation);
        if (index.IsAllLost) await NoteRolloverAsync(cancellation);

        // A write that already waits for the lost shard stays with this index, and the block would refuse it.
        var wait = site.WaitFor($"the last writes to {index.Name}", LongestWrite);
        if (await wait.UntilAsync(async () => !await site.Client.HasWritesUnderWayAsync(index.Name, cancellation), cancellation)) return;

        throw new StageException(
            $"Clients still write to it after {Durations.Text(LongestWrite)}.",
            $"stop what writes to it by its own name, or with a long timeout, then {Advice.Again}");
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
                $"{stream} cannot roll over, so its shippers would drop lines: {refused.Reason}",
                new OtherWays(site).WithoutRollover(index.Name, stream));
        }
    }

    /// <summary>
    /// The index comes back from a snapshot that knows of no rollover. A lifecycle policy would then stall, and a
    /// retention would count from the index's creation. These settings say the same, and the mend keeps them.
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
