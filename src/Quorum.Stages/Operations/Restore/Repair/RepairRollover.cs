using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Repair;

/// <summary>
/// Keeps a data stream writable while Quorum restores lost shards of its write index. The restore blocks writes to that index, and log
/// shippers drop events that a block rejects. This class therefore first rolls the stream over, so that new events go to a new index.
/// </summary>
internal sealed class RepairRollover(RepairContext context, DamagedIndex index, string stream, Action<string> warn)
{
    /// <summary>How long to wait for in-flight writes. A write waits one minute for its shard, unless the client sets more.</summary>
    private static readonly TimeSpan PendingWritesTimeout = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Finds the data stream of a damaged backing index, so that a rollover can send new writes elsewhere during the repair.
    /// </summary>
    /// <returns>Null if the index has no data stream, or if the stream should not be rolled over.</returns>
    public static async Task<string?> FindStreamAsync(ElasticsearchClient client, IndexSettings index, CancellationToken cancellation)
    {
        // A rollover does not redirect the writes of a time series data stream, which routes each document by its timestamp.
        var isTimeSeries = string.Equals(index["index.mode"], "time_series", StringComparison.OrdinalIgnoreCase);
        if (isTimeSeries || !index.IsOn("index.hidden")) return null;

        var streams = await client.DataStreamsAsync(cancellation);
        var (stream, backing) = streams.FirstOrDefault(each => each.Value.Contains(index.Name));
        if (stream is null) return null;

        // Repair the index without rolling its data stream over if somebody has blocked or closed the write index. They meant to stop
        // writes, and a new write index would accept writes again.
        var isBlockedOrClosed = index.IsOn("index.blocks.write") || index.IsOn("index.verified_before_close");
        return isBlockedOrClosed && backing[^1] == index.Name ? null : stream;
    }

    /// <summary>Rolls the data stream over if necessary, and waits until the damaged backing index receives no more writes.</summary>
    /// <exception cref="StageException">The writes did not stop in time, so the index cannot be repaired yet.</exception>
    public async Task RedirectWritesAsync(CancellationToken cancellation)
    {
        if (await SuccessorAsync(cancellation) is null) await RollOverAsync(cancellation);
        if (index.IsAllLost) await RecordRolloverAsync(cancellation);

        // Wait until pending writes to the damaged index have finished or timed out. Log shippers retry after a timeout, but would drop an
        // event that is rejected by the write block that the repair sets next.
        var wait = context.CreateWait($"the last writes to {index.Name}", PendingWritesTimeout);
        if (await wait.UntilAsync(async () => !await context.Client.HasWritesInProgressAsync(index.Name, cancellation), cancellation))
            return;

        throw new StageException(
            $"The lost shards of {index.Name} cannot be restored while clients are still writing to it. "
            + $"Quorum waited {Durations.Text(PendingWritesTimeout)} for the writes to finish.",
            $"stop the clients that write directly to this backing index, and those whose requests are still waiting for a lost shard, "
                + $"then {Advice.Rerun}");
    }

    private async Task<string?> SuccessorAsync(CancellationToken cancellation)
    {
        var streams = await context.Client.DataStreamsAsync(cancellation);
        return streams.GetValueOrDefault(stream, []).SkipWhile(backing => backing != index.Name).ElementAtOrDefault(1);
    }

    private async Task RollOverAsync(CancellationToken cancellation)
    {
        try
        {
            var hasStarted = await context.Client.RollOverAsync(stream, cancellation);
            if (!hasStarted)
                warn(
                    $"Quorum rolled data stream {stream} over to keep it writable during the restore, but the new write index "
                    + $"has not started yet, so writes must wait. Check for unassigned shards: {Advice.Status}");
        }
        catch (ElasticsearchException refused) when (!refused.IsTemporary)
        {
            throw new StageException(
                $"The lost shards of {index.Name} were not restored, because data stream {stream} cannot roll over to a new write index. "
                    + $"The restore blocks writes to the damaged index, so log shippers that still write there would drop events. "
                    + $"Elasticsearch reports: {refused.Reason}",
                new RepairAlternatives(context).ForFailedRollover(index.Name, stream));
        }
    }

    /// <summary>Records in a damaged backing index's settings that its data stream has rolled over.</summary>
    /// <remarks>Restoring the index from an older snapshot erases Elasticsearch's own record of the rollover. The lifecycle policy would
    /// then stall, and retention would start too early. Quorum carries these settings over to the restored index to prevent that.</remarks>
    private async Task RecordRolloverAsync(CancellationToken cancellation)
    {
        var current = await context.Client.DefinitionOfAsync(index.Name, cancellation);
        var settings = new JsonObject();
        if (!string.IsNullOrEmpty(current["index.lifecycle.name"])) settings["index.lifecycle.indexing_complete"] = true;

        var retentions = await context.Client.StreamRetentionsAsync(cancellation);
        var lacksDate = retentions.ContainsKey(stream) && current[IlmSettings.OriginSetting] is null;
        if (lacksDate && await SuccessorAsync(cancellation) is { } successor)
            settings[IlmSettings.OriginSetting] = (await context.Client.DefinitionOfAsync(successor, cancellation))["index.creation_date"];

        if (settings.Count > 0) await context.Client.ChangeSettingsOfAsync([index.Name], settings, cancellation);
    }
}
