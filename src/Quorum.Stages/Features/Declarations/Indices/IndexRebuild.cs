using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using static Quorum.Features.Declarations.Indices.IndexCopy;

namespace Quorum.Features.Declarations.Indices;

/// <summary>
/// Rebuilds one declared index as a new one. However it ends, the aliases decide: if they have moved, the rebuild is finished, and
/// otherwise it is undone. The caller must hold the cluster's lock.
/// </summary>
internal sealed class IndexRebuild(
    ProvisionedCluster cluster, ElasticsearchClient client, IndexStore store, string alias, IProgress<StageProgress> progress)
{
    /// <summary>
    /// Elasticsearch dates a snapshot with a cached clock. The last snapshot must not seem older than the move of the aliases.
    /// </summary>
    private static readonly TimeSpan ClockLag = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan SettleTime = TimeSpan.FromMinutes(2);

    private IndexRecord Record => store.Indices[alias];

    /// <summary>A failure is left to the steps that follow, which read the same record and explain it.</summary>
    public static async Task<bool> IsAnyRecordedAsync(CommandRun run)
    {
        try
        {
            return (await IndexStore.OpenAsync(run.Context, run.Cancellation)).Indices.Values.Any(record => record.Rebuild is not null);
        }
        catch (Exception failure) when (failure.IsRemoteFailure)
        {
            return false;
        }
    }

    /// <summary>Ends the rebuilds that a killed run has left, because they may block writes. It takes the lock for that.</summary>
    public static async Task EndInterruptedAsync(CommandRun run)
    {
        await using var hold = await run.Context.Lock.HoldAsync(run.Cancellation);
        try
        {
            var cluster = await run.Context.FindClusterAsync(run.Cancellation);
            if (await cluster.WhyAwayAsync(run.Cancellation) is { } why) throw new StageException(why, Remedy.None);

            var client = await cluster.ClientAsync(ClusterUse.Admin, run.Cancellation);
            var store = await IndexStore.OpenAsync(run.Context, run.Cancellation);
            foreach (var line in await EndAllAsync(cluster, client, store, run.Progress, run.Cancellation)) run.Output.Say(line);
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            run.Progress.Warn($"an interrupted rebuild cannot be ended now, and is tried again after the roll: {failure.Message}");
        }
    }

    /// <returns>What was done, and what is left to the user.</returns>
    public static async Task<Remedy> EndAllAsync(
        ProvisionedCluster cluster, ElasticsearchClient client, IndexStore store, IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var lines = Remedy.None;
        foreach (var alias in store.Indices.Keys.Where(alias => store[alias]!.Rebuild is not null).ToList())
        {
            var rebuild = new IndexRebuild(cluster, client, store, alias, progress);
            var hasMoved = await rebuild.SettleAsync();
            lines = lines.Then($"the interrupted rebuild of index {alias} was {(hasMoved ? "finished" : "undone")}");
            if (hasMoved) lines = lines.Then(await rebuild.SaveResultAsync(cancellation));
        }

        return lines;
    }

    /// <returns>What is left to the user.</returns>
    /// <exception cref="StageException">The rebuild has failed.</exception>
    public async Task<Remedy> RunAsync(IndexStep step, CancellationToken cancellation)
    {
        var source = step.Live!.Value.Index;
        var snapshots = await cluster.SnapshotsAsync(ClusterUse.Deploy, cancellation);
        await snapshots.TakeAsync("before-reindex", indices: null, progress, cancellation);
        var rebuild = new RebuildRecord(source.Name, step.NewName, SetsBlock: !source.Definition.RefusesWrites);
        await SaveAsync(Record with { LastNumber = step.Number, Rebuild = rebuild });

        var copying = CopyAsync(source, step.Live.Value.Diff.Target, cancellation);
        await copying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The run that has taken the lock over ends the rebuild itself.
        if (cluster.Context.Lock.LostTo is not null) await copying;

        var failure = copying.Exception?.InnerException;
        var hasFailed = failure is not null && !cancellation.IsCancellationRequested;
        if (hasFailed) await SaveAsync(Record with { FailedRebuilds = Record.FailedRebuilds + 1 });
        if (await SettleAsync()) return await SaveResultAsync(cancellation);

        if (failure is not (null or OutOfTimeException or { IsRemoteFailure: true }) || cancellation.IsCancellationRequested) await copying;

        var again = cluster.Context.Settings.Consent.CommandWithAllow([(step with { Record = Record }).RebuildName], Advice.Deploy);
        throw new StageException(
            $"its rebuild was undone, and {source.Name} is as it was: {failure?.Message ?? "its aliases had changed"}",
            ((failure as StageException)?.Remedy ?? Remedy.None).Then($"when the cause is fixed, rebuild it: {again}"));
    }

    private async Task CopyAsync(IndexDescription source, IndexShape shape, CancellationToken cancellation)
    {
        var rebuild = Record.Rebuild!;
        var earlierSnapshots = await client.RunningSnapshotsAsync(cancellation);
        var settings = FillingSettings;
        var finalSettings = shape.SettingsNamed(settings.Select(setting => setting.Key));
        if (!rebuild.SetsBlock) finalSettings[MoveMark.BlockSetting] = true;

        settings[HiddenSetting] = true;
        await client.CreateIndexAsync(rebuild.Target, shape.ToRequest(settings), CancellationToken.None);
        var target = (await client.DescribeIndicesAsync([rebuild.Target], cancellation))[rebuild.Target];
        if (!target.Settings.IsOn(HiddenSetting) || target.Aliases.Count > 0 || target.Settings[IlmSettings.PolicySetting] is [_, ..])
            throw new StageException($"a legacy template or another client has changed {rebuild.Target}", "keep it from doing so");

        await SaveAsync(Record with { Rebuild = rebuild with { TargetUuid = target.Definition.Uuid } });
        await new IndexCopy(client, rebuild, progress, cancellation).RunAsync(source.Settings, finalSettings, earlierSnapshots);
    }

    /// <summary>Makes the alias's index usable. It cannot be cancelled, because a write block must not outlast Ctrl+C.</summary>
    /// <returns>True if the aliases have moved.</returns>
    private async Task<bool> SettleAsync()
    {
        var (rebuild, none) = (Record.Rebuild!, CancellationToken.None);

        // A request whose response was lost may still wait in the master's queue.
        await client.WaitAsync("wait_for_events=languid", SettleTime, none);
        var live = await LiveIndices.ReadAsync(client, none);
        var target = live.Indices.GetValueOrDefault(rebuild.Target);
        if (target is not null && live.Aliases[alias].Any(member => member.Index == target.Name))
        {
            await client.ChangeSettingsOfAsync([target.Name], new() { [HiddenSetting] = null }, none);
            await SaveAsync(Record.HeldBy(target, await LiveIndices.ReadClockAsync(client, none)));
            return true;
        }

        var asBefore = new JsonObject { [HiddenSetting] = null };
        if (rebuild.SetsBlock) asBefore[MoveMark.BlockSetting] = null;
        if (live.Indices.ContainsKey(rebuild.Source)) await client.ChangeSettingsOfAsync([rebuild.Source], asBefore, none);

        // A task that is still running would create the deleted target again.
        var wait = new Wait($"the copy into {rebuild.Target} to stop", SettleTime, TimeSpan.FromMilliseconds(250), client.Clock);
        if (!await wait.UntilAsync(async () => await client.CancelReindexAsync(rebuild.Target, none) == 0, none))
            throw new StageException($"writes to {alias} work again, but the copy into {rebuild.Target} does not stop", Advice.Deploy);

        if (target is not null && await IsOwnTargetAsync(target, rebuild)) await client.DeleteIndexAsync(target.Name, none);
        await SaveAsync(Record with { Rebuild = null });
        return false;
    }

    /// <summary>A run that was killed before it could record the UUID has left an index that is hidden and was never written to.</summary>
    private async Task<bool> IsOwnTargetAsync(IndexSettings target, RebuildRecord rebuild)
    {
        if (rebuild.TargetUuid is not null) return target["index.uuid"] == rebuild.TargetUuid;

        var primaries = await client.PrimaryStatisticsAsync([target], CancellationToken.None);
        return target.IsOn(HiddenSetting) && MoveMark.WriteCountOf(primaries[target.Name]) == 0;
    }

    private async Task<Remedy> SaveResultAsync(CancellationToken cancellation)
    {
        var source = Record.Rebuild!.Source;
        var delete = new IndexAdvice(cluster.Context.Settings.ClusterName).Request("DELETE", $"/{source}");
        Remedy next = $"the old index {source} is hidden, and rejects writes; when you no longer need it, delete it: {delete}";
        try
        {
            var wait = new Wait("the nodes' clock", SettleTime, ClockLag / 2, client.Clock);
            var earliest = Record.Since + ClockLag;
            await wait.UntilAsync(async () => await LiveIndices.ReadClockAsync(client, cancellation) >= earliest, cancellation);
            var snapshots = await cluster.SnapshotsAsync(ClusterUse.Deploy, cancellation);
            await snapshots.TakeAsync("after-reindex", indices: null, progress, cancellation);
        }
        catch (StageException failure)
        {
            progress.Warn($"index {alias} was rebuilt, but no snapshot has it yet. {failure.Message}");
            next = $"first take a snapshot of the new index: {Advice.Snapshot}\n{next}";
        }

        await SaveAsync(Record with { Rebuild = null });
        return next;
    }

    private Task SaveAsync(IndexRecord record)
    {
        store.Indices[alias] = record;
        return store.SaveAsync();
    }
}
