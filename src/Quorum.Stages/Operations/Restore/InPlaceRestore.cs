using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Repair;

namespace Quorum.Operations.Restore;

/// <summary>
/// The part of a restore that repairs existing indices with lost shards. It repairs as many indices as possible, and reports a next step
/// for each of the others.
/// </summary>
internal sealed class InPlaceRestore(RestoreSession session, RepairContext context, RepairStore store, RepairPlan plan)
{
    private readonly List<SkippedIndex> _skipped = [.. plan.Skipped];

    public RepairPlan Plan => plan;

    /// <summary>The rest of the restore request, such as indices that are missing entirely. Null if only repairs were requested.</summary>
    public RestoreRequest? RemainingRequest { get; private init; }

    /// <summary>One line for each repaired index that describes its contents.</summary>
    public List<string> ResultLines { get; } = [];

    /// <summary>The names of the repaired indices.</summary>
    public List<string> Repaired { get; private set; } = [];

    private CancellationToken Cancellation => session.Run.Cancellation;

    public static async Task<InPlaceRestore> PlanAsync(
        RestoreSession session, RestoreRequest request, RestoreSite observed)
    {
        var run = session.Run;
        var infra = session.Cluster.Infra;
        var slots = infra.Slots.Select(slot => slot.Name).ToList();
        var context = new RepairContext(session.Client, observed, run.Settings.ClusterName, slots, run.Context.Clock)
        {
            Progress = run.Progress,
            UsesRunCommand = session.Cluster.Connections.UsesRunCommand,
            UsesTunnel = session.Cluster.ThroughSsm,
        };
        var store = new RepairStore(run.Context.Aws.Ssm, infra.ParameterPath, session.ClusterUuid);
        var record = await store.ReadAsync(observed.Names.Contains, run.Cancellation);
        if (!RequestedIndices.MayRepair(request)) return new(session, context, store, new()) { RemainingRequest = request };

        var catalogue = await session.CatalogueAsync();
        var snapshots = await catalogue.LoadForAsync(request, observed.Oldest, finishedByMillis: null, run.Cancellation);
        var requested = RequestedIndices.Split(request, observed, record, snapshots, session.Record, session.IsResuming);
        var planner = new RepairPlanner(context, record, catalogue, request.Snapshot);
        var plan = await planner.PlanAsync(requested.ToRepair, run.Cancellation);
        plan.Intact.AddRange(requested.Intact);
        return new(session, context, store, plan) { RemainingRequest = requested.RemainingRequest };
    }

    /// <exception cref="StageException">The repair would discard a lost shard, and the user has not confirmed with the cluster's
    /// name.</exception>
    public void RequireConfirmed(string? confirm)
    {
        if (plan.Damaged.Count == 0 || session.Run.Settings.Consent.Confirms(confirm)) return;

        var shards = Words.List(plan.Damaged.Select(index => $"{index}"));
        var indicesToBlock = plan.Damaged.Where(index => index.Stream is null).Select(index => index.Name).ToList();
        var stoppedClientsClause = indicesToBlock is []
            ? ""
            : $", and the clients that write to {Words.ShortList(indicesToBlock)} are stopped";
        throw new StageException(
            $"Nothing was changed: restoring the lost shards {shards} needs your confirmation. "
                + "It would permanently discard everything written to those shards after the snapshot.",
            $"if no slot or volume that held those shards can be brought back{stoppedClientsClause}, "
                + $"confirm the restore: {session.Run.Settings.Consent.CommandWithConfirm}");
    }

    /// <inheritdoc cref="RepairStore.SaveConvertedAsync"/>
    public Task SaveConvertedRepairsAsync() => store.SaveConvertedAsync(Cancellation);

    public async Task RunAsync()
    {
        foreach (var repair in plan.RepairsToFinish) await FinishAsync(repair.Index, isResuming: true);
        foreach (var repair in plan.Abandoned) await AbandonAsync(repair.Index);
        foreach (var index in plan.Damaged) await RepairAsync(index);

        string[] names = [.. plan.RepairsToFinish.Select(repair => repair.Index), .. plan.Damaged.Select(index => index.Name)];
        Repaired = [.. names.Except(_skipped.Select(skipped => skipped.Name))];
        if (Repaired.Count > 0) await session.Watch.ReplicasAsync(Repaired, session.Warn, Cancellation);
    }

    /// <summary>Returns an error with a next step for each index that was not repaired, or null if all were.</summary>
    public Problem? DescribeUnrepaired()
    {
        if (_skipped.Count == 0) return null;

        var names = Words.ShortList(_skipped.Select(skipped => skipped.Name));
        var reasons = string.Concat(_skipped.Select(skipped => $"{Environment.NewLine}  {skipped.Problem.What}"));
        var remedies = _skipped.Select(skipped => skipped.Problem.Remedy).DistinctBy(remedy => remedy.ToString());
        return new($"These indices were not repaired: {names}{reasons}", Remedy.Join(remedies));
    }

    private async Task RepairAsync(DamagedIndex index)
    {
        // Start the repair only if it can finish before the CI job times out or the credentials expire. An interrupted repair must start
        // over, so it would have blocked writes for nothing.
        RunDeadline.Current?.RequireTime(context.Clock.Now, index.EstimatedTime?.Total ?? TimeSpan.Zero, $"the repair of {index}");

        var repair = RepairOf(index.Name);
        try
        {
            await PrepareAsync(repair, index);
            await repair.ReplaceAsync(Cancellation);
        }
        catch (Exception failure) when (failure is StageException || IsRefusal(failure))
        {
            // Do not abandon the repair once the restore has begun to overwrite the damaged index. The surviving shards' data then exists
            // only in the repair's temporary index, which abandoning would delete.
            if (store.Record.Of(index.Name) is null || await repair.HasReplacedAsync(Cancellation)) throw;

            _skipped.Add(failure is LossyCopyException
                ? await new RepairAlternatives(context).ForLossyCopyAsync(index, failure.Message, Cancellation)
                : ToSkippedIndex(index.Name, failure));
            await AbandonAsync(index.Name);
            return;
        }

        await FinishAsync(index.Name, isResuming: false);
        var snapshotDate = Durations.Day(index.Snapshot.Started);
        session.Warn(
            $"anything written to {index} after {snapshotDate} is lost, "
                + $"because the missing shards were restored from a snapshot of that time");
    }

    /// <summary>
    /// Returns whether Elasticsearch clearly rejected the request. After a missing or partial response, the request may have taken effect,
    /// so the repair must stay recorded as unfinished.
    /// </summary>
    private static bool IsRefusal(Exception failure) =>
        failure is ElasticsearchException { Status: not null, Type: not ElasticsearchException.TypePartial };

    private static SkippedIndex ToSkippedIndex(string index, Exception failure)
    {
        Remedy tryAgain = $"fix the cause, then run {Advice.Rerun}";
        var remedy = (failure as StageException)?.Remedy ?? tryAgain;
        return new(index, new($"{index}: {failure.Message}", remedy));
    }

    /// <summary>
    /// Prepares the repair, which blocks writes to the index. After Ctrl+C or a lost response, the block is removed again, because the next
    /// run starts the repair from the beginning anyway.
    /// </summary>
    private async Task PrepareAsync(IndexRepair repair, DamagedIndex index)
    {
        try
        {
            await repair.PrepareAsync(index, Cancellation);
        }
        catch (Exception failure) when (failure is not StageException && !IsRefusal(failure))
        {
            // The preparation failed, so try to make the index writable again before rethrowing. Skip this if another Quorum run has taken
            // over the cluster, because that run may need the index to stay read-only.
            if (session.Run.Context.Lock.LostTo is null)
                await repair.RevertIndexStateAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>
    /// Finishes the repair of one index. After a failure, the repair stays recorded as unfinished and its temporary index is kept. The
    /// repairs of other indices continue.
    /// </summary>
    private async Task FinishAsync(string index, bool isResuming)
    {
        var repair = RepairOf(index);
        try
        {
            if (isResuming) await repair.ResumeAsync(Cancellation);
            var result = await repair.FinishAsync(Cancellation);
            session.Run.Output.Say(result);
            ResultLines.Add(result);
        }
        catch (Exception failure) when (failure is StageException || IsRefusal(failure))
        {
            _skipped.Add(ToSkippedIndex(index, failure));
        }
    }

    private Task AbandonAsync(string index)
    {
        var skipped = _skipped.Find(each => each.Name == index);
        if (skipped is { KeepsCopy: true }) return store.RemoveAsync(index, Cancellation);

        return RepairOf(index).CleanUpAsync(keepsPartialRepair: skipped is { IsPermanent: false }, Cancellation);
    }

    private IndexRepair RepairOf(string index) => new(context, store, index, session.Warn);
}
