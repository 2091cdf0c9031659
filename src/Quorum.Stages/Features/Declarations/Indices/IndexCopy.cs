using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Indices;

/// <summary>
/// The part of a rebuild in which writes are rejected: it blocks the source, copies it, verifies the copy and moves the aliases. Requests
/// run side by side wherever they can, because clients wait for each.
/// </summary>
internal sealed class IndexCopy(
    ElasticsearchClient client, RebuildRecord rebuild, IProgress<StageProgress> progress, CancellationToken cancellation)
{
    public const string HiddenSetting = "index.hidden";

    /// <summary>A batch must fit in a node's heap, so only small documents get a larger one than Elasticsearch's default.</summary>
    private const int DefaultBatch = 1000, LargestBatch = 5000, StoredBytesPerBatch = 1 << 20;

    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(30), ReplicaTime = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan SnapshotPatience = TimeSpan.FromSeconds(10), ProgressDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(3), BusyNodePatience = TimeSpan.FromMinutes(1);

    /// <summary>The settings of the target while it is filled. A pipeline has already run on each document.</summary>
    public static JsonObject FillingSettings => new() { ["index.final_pipeline"] = "_none" };

    /// <param name="finalSettings">The values that replace <see cref="FillingSettings"/>.</param>
    /// <param name="earlierSnapshots">The snapshots that began before the target existed.</param>
    public async Task RunAsync(IndexSettings source, JsonObject finalSettings, IReadOnlyList<RunningSnapshot> earlierSnapshots)
    {
        var batchSize = await ChooseBatchSizeAsync(source);

        // A change of the settings would add to the pause. Only a pipeline or a block must wait for the end of the copy.
        var restoresFirst = finalSettings.All(setting => setting.Value is null);
        if (restoresFirst) await client.ChangeSettingsOfAsync([rebuild.Target], finalSettings, cancellation);

        await AwaitReplicasAsync();
        progress.Report(StageProgress.Notice(rebuild.Source, $"rejects writes while it is copied into {rebuild.Target}"));
        var blockedAt = client.Clock.Now;
        await client.AddWriteBlockAsync(rebuild.Source, cancellation);
        var writesBefore = CountWritesAsync(source);
        await client.RefreshAsync(rebuild.Source, cancellation);
        var counting = client.CountAsync(rebuild.Source, cancellation);
        var task = await client.StartReindexAsync(source, rebuild.Target, batchSize, cancellation);
        await FollowAsync(task, source, counting);

        var copied = client.CountAsync(rebuild.Target, cancellation);
        var restoring = restoresFirst ? Task.CompletedTask : client.ChangeSettingsOfAsync([rebuild.Target], finalSettings, cancellation);
        await Task.WhenAll(copied, restoring, AwaitReplicasAsync(), EndSnapshotsAsync(earlierSnapshots));
        if (await copied != await counting) throw Failure($"{rebuild.Target} has {await copied} of the {await counting} documents");

        // A search of NAME* still finds the hidden source through its alias, so it never finds a document twice or not at all.
        var hiding = client.ChangeSettingsOfAsync([rebuild.Source], new() { [HiddenSetting] = true }, cancellation);
        var (writesAfter, describing) = (CountWritesAsync(source), client.DescribeIndicesAsync([rebuild.Source], cancellation));
        await Task.WhenAll(hiding, writesAfter, describing);
        var present = (await describing)[rebuild.Source];
        var isUnchanged = present.Definition.RefusesWrites && await writesBefore is { } writes && writes == await writesAfter;
        if (!isUnchanged) throw Failure($"{rebuild.Source} may have taken writes during the copy, because its block was lifted");

        // After Ctrl+C, the request must not take effect unseen while the rebuild is undone.
        cancellation.ThrowIfCancellationRequested();
        await client.ChangeAliasesAsync(present.Aliases.SelectMany(ActionsToMove), CancellationToken.None);
        var pause = Durations.Text(client.Clock.Now - blockedAt);
        progress.Report(StageProgress.Notice(rebuild.Target, $"has {Words.Count(await copied, "document")}; writes paused for {pause}"));
    }

    private static StageException Failure(string why, Remedy? remedy = null) => new(why, remedy ?? Remedy.None);

    private JsonObject[] ActionsToMove(KeyValuePair<string, JsonNode?> alias)
    {
        var removal = new JsonObject { ["index"] = rebuild.Source, ["alias"] = alias.Key, ["must_exist"] = true };
        var addition = alias.Value!.DeepClone();
        (addition["index"], addition["alias"]) = (rebuild.Target, alias.Key);
        return [new() { ["remove"] = removal }, new() { ["add"] = addition }];
    }

    private async Task<int> ChooseBatchSizeAsync(IndexSettings source)
    {
        var primaries = (await client.PrimaryStatisticsAsync([source], cancellation))[source.Name];
        var documentsPerByte = (double)primaries.Sum(each => each.Documents ?? 0) / Math.Max(primaries.Sum(each => each.Bytes ?? 0), 1);
        return (int)Math.Clamp(documentsPerByte * StoredBytesPerBatch, DefaultBatch, LargestBatch);
    }

    private async Task<long?> CountWritesAsync(IndexSettings index) =>
        MoveMark.WriteCountOf((await client.PrimaryStatisticsAsync([index], cancellation))[index.Name]);

    private async Task FollowAsync(string task, IndexSettings source, Task<long> counting)
    {
        // The pauses grow slowly, so that a poll adds little to a short copy, and a long one needs few requests.
        var wait = new Wait($"the copy of {source.Name}", StallLimit, polls => FirstPause * Math.Min(polls, 500), client.Clock);
        var details = Advice.To("Curl", $"/_tasks/{task}").With("--curl-as", "elastic");
        var (nextReport, copied) = (ProgressDelay, 0L);
        await foreach (var waited in wait.PollsAsync(cancellation))
        {
            var state = await ReadPatientlyAsync(() => ReadStateAsync(task));
            if (state.Failure is { } type) throw Failure($"the copy ended with {type}", $"to see the cause: {details}");
            if (state.IsComplete) return;

            if (waited >= nextReport)
            {
                // A task that is cut into slices counts only those that have finished, so the target is asked instead.
                nextReport = waited + ProgressDelay;
                copied = await ReadPatientlyAsync(() => CountWritesAsync(source with { Name = rebuild.Target })) ?? copied;
                var total = await counting;
                progress.Report(new(rebuild.Target, "copying", (double)copied / Math.Max(total, 1), $"{copied} of {total} documents"));
            }

            wait.RecordProgress(copied);
        }

        throw Failure($"the copy has made no progress for {Words.RoundedDuration(StallLimit)}", Advice.Status);
    }

    private async Task<ReindexState> ReadStateAsync(string task)
    {
        try
        {
            return await client.ReindexStateAsync(task, cancellation);
        }
        catch (ElasticsearchException gone) when (gone.Reason.Contains("isn't running and hasn't stored", StringComparison.Ordinal))
        {
            // The task's own node says that it has ended, but has no result. The counts then show whether the copy is complete.
            return new(IsComplete: true, Failure: null);
        }
    }

    /// <summary>A copy can fill a node's heap for a moment. The node then rejects requests, although the copy continues.</summary>
    private async Task<T> ReadPatientlyAsync<T>(Func<Task<T>> read)
    {
        var wait = new Wait("a busy node", BusyNodePatience, TimeSpan.FromMilliseconds(250), client.Clock);
        await foreach (var _ in wait.PollsAsync(cancellation))
        {
            try
            {
                return await read();
            }
            catch (ElasticsearchException busy) when (busy.IsTemporary)
            {
                // The last attempt below reports the error.
            }
        }

        return await read();
    }

    private async Task AwaitReplicasAsync()
    {
        var wait = new Wait($"the replicas of {rebuild.Target}", ReplicaTime, TimeSpan.FromMilliseconds(100), client.Clock);
        if (!await wait.UntilAsync(IsGreenAsync, cancellation)) throw Failure($"{rebuild.Target} lacks a shard copy", Advice.Status);

        async Task<bool> IsGreenAsync() =>
            !(await client.WaitAsync("wait_for_status=green", ProgressDelay, cancellation, rebuild.Target)).TimedOut;
    }

    /// <summary>
    /// A snapshot saves the aliases when it ends. One that began during the copy would save a partial index under the alias.
    /// </summary>
    private async Task EndSnapshotsAsync(IReadOnlyList<RunningSnapshot> earlier)
    {
        var unsafeSnapshots = (await ListAsync()).Except(earlier.Select(each => (each.Repository, each.Name))).ToList();
        var wait = new Wait("a snapshot that began during the copy", SnapshotPatience, TimeSpan.FromMilliseconds(250), client.Clock);
        if (unsafeSnapshots is [] || await wait.UntilAsync(HaveEndedAsync, cancellation)) return;

        foreach (var (repository, name) in unsafeSnapshots)
        {
            progress.Warn($"snapshot {repository}/{name} is cancelled, because it has only a part of {rebuild.Target}");
            await client.DeleteSnapshotAsync(repository, name, cancellation);
        }

        if (!await wait.UntilAsync(HaveEndedAsync, cancellation)) throw Failure("a snapshot that began during the copy does not end");

        async Task<bool> HaveEndedAsync() => (unsafeSnapshots = [.. unsafeSnapshots.Intersect(await ListAsync())]) is [];

        async Task<IEnumerable<(string Repository, string Name)>> ListAsync() =>
            (await client.RunningSnapshotsAsync(cancellation)).Select(each => (each.Repository, each.Name));
    }
}
