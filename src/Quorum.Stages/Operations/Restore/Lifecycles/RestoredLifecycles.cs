using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;

namespace Quorum.Operations.Restore.Lifecycles;

/// <summary>
/// Ends a <see cref="LifecycleHold"/>: hands each restored index back to its policy, or detaches it. The cluster has all that this needs,
/// so it also finishes the work of a run that was killed.
/// </summary>
internal sealed class RestoredLifecycles(CommandRun run, ElasticsearchClient client)
{
    private readonly List<string> _warnings = [];

    /// <summary>The indices whose hold has been ended.</summary>
    public List<string> Released { get; } = [];

    private CancellationToken Cancellation => run.Cancellation;

    /// <returns>The warnings about what the policies will do, and what they will no longer do.</returns>
    public async Task<IReadOnlyList<string>> ResumePoliciesAsync()
    {
        var reader = new HeldIndexReader(client, Cancellation);
        var paused = await reader.ReadAsync(run.Context.Clock.Now);
        await ArchivedSettings.ClearAsync(client, paused.Select(index => index.Index), _warnings.Add, Cancellation);
        if (paused.Where(index => LifecycleMark.HasOnlyACopy(index.Index)).Select(index => index.Name).ToList() is [_, ..] recovered)
            _warnings.Add($"{Words.ShortList(recovered)} had no ILM policy in the snapshot, because a restore or a move was "
                + "unfinished when it was taken; Quorum went by the policy that this earlier run had noted");

        if (paused.FindAll(index => index.StuckStream is not null) is [_, ..] stuck)
        {
            await RollOverAsync(stuck);
            paused = await reader.ReadAsync(run.Context.Clock.Now);
        }

        var changed = paused.FindAll(index => index.LosesProgress || index.LosesPolicy);
        await ChangeAsync(changed, index => LifecycleHold.MarkOnlySettings(index.Mark with { IsRecorded = true }));
        await ProtectFromRetentionAsync(changed.FindAll(index => index.IsInStream));
        var detachedOutside = changed.Where(index => index is { IsInStream: false, LosesPolicy: true }).Select(index => index.Name);
        await new RestoredRetentions(client, run.Context.Clock, _warnings.Add) { IgnoresPolicies = true }
            .ResetAgesOutsideStreamsAsync(detachedOutside, Cancellation);
        Report(paused);
        await client.RemoveIlmAsync(changed.Where(index => index.LosesProgress).Select(index => index.Name), Cancellation);
        await ChangeAsync(paused, index => index.ResumeSettings());
        Released.AddRange(paused.Select(index => index.Name));

        await new LifecycleHold(client, Cancellation).EndAsync();
        return _warnings;
    }

    /// <summary>Returns true if a failed command should end its hold, so that ILM does not wait for a run that may never come.</summary>
    public static bool MayResumeIlmAfter(CommandRun run, StageException failure)
    {
        // After a request without a response, a restore may still begin, so the hold must stay.
        var isStateKnown = failure.InnerException is null or ElasticsearchException { IsTemporary: false };
        return isStateKnown && run.Work.MayHaveChanged && !run.Cancellation.IsCancellationRequested && run.Context.Lock.LostTo is null;
    }

    /// <summary>Ends the hold after a failure, without hiding that failure behind another.</summary>
    public async Task TryResumePoliciesAsync()
    {
        try
        {
            foreach (var warning in await ResumePoliciesAsync()) run.Progress.Warn(warning);
        }
        catch (ElasticsearchException failure)
        {
            run.Progress.Warn($"ILM may stay paused until you run this command again, because a request failed: {failure.Message}");
        }
    }

    /// <summary>
    /// Gives a new write index to each data stream that rolled over while the snapshot ran. The snapshot lacks the index that this rollover
    /// created, and ILM rolls no index over twice.
    /// </summary>
    private async Task RollOverAsync(List<HeldIndex> writeIndices)
    {
        // Clients may have written to these indices since they were restored, so their age must begin again.
        var now = $"{run.Context.Clock.Now.ToUnixTimeMilliseconds()}";
        await ChangeAsync(
            writeIndices,
            index => LifecycleHold.MarkOnlySettings(index.Mark with { IsRecorded = true, IsIndexingComplete = true, Origin = now }));

        var rolledOver = new List<string>();
        foreach (var stream in writeIndices.Select(index => index.StuckStream!))
        {
            try
            {
                await client.RollOverAsync(stream, Cancellation);
                rolledOver.Add(stream);
            }
            catch (ElasticsearchException failure)
            {
                // The caller reads the stream again, and detaches the index if it is still the write index.
                _warnings.Add($"the rollover of the data stream {stream} failed: {failure.Reason}");
            }
        }

        if (rolledOver is []) return;

        _warnings.Add($"Quorum rolled over the data stream {Words.ShortList(rolledOver)}, because the snapshot lacks its newest "
            + "write index. The age of the last restored backing index counts from now");
    }

    /// <summary>A backing index falls under its stream's own retention as soon as it has no policy, even for a moment.</summary>
    private async Task ProtectFromRetentionAsync(List<HeldIndex> backingIndices)
    {
        foreach (var batch in backingIndices.GroupBy(index => index.LosesPolicy, index => index.Name))
        {
            // An index that continues its policy gets its date back when it is released, so there is nothing to tell.
            Action<string> warn = batch.Key ? _warnings.Add : _ => { };
            var retentions = new RestoredRetentions(client, run.Context.Clock, warn) { IgnoresPolicies = true };
            await retentions.ResetAgesAsync([.. batch], Cancellation);
        }
    }

    private void Report(List<HeldIndex> paused)
    {
        foreach (var batch in paused.GroupBy(index => (index.Mark.Policy, index.NextAction), index => index.Name))
        {
            var (policy, nextAction) = batch.Key;
            var names = Words.ShortList(batch);
            if (nextAction == NextLifecycleAction.RollsOver)
                _warnings.Add($"after this restore, ILM policy \"{policy}\" will soon roll over {names}, because max_age has passed; "
                    + "no action is needed");
            if (WhyDetached(nextAction) is not { } why) continue;

            // Print every name now, because a run that is killed later prints no warnings.
            run.Output.Say($"Detaching ILM policy \"{policy}\" from {Words.List(batch)}");
            _warnings.Add(
                $"detached ILM policy \"{policy}\" from {names}, because {why}; delete the index yourself when it is no longer needed");
        }
    }

    private static string? WhyDetached(NextLifecycleAction nextAction) => nextAction switch
    {
        NextLifecycleAction.Stalls => "the policy cannot roll over a former write index",
        NextLifecycleAction.IsDeleted => "the policy would delete the restored data at once",
        NextLifecycleAction.DeletesWriteIndex => "its data stream cannot roll over, so the policy would delete the stream's new writes",
        NextLifecycleAction.CannotRestart =>
            "the saved step is not safe to resume, and the policy cannot repeat its rollover or downsample",
        _ => null,
    };

    private Task ChangeAsync(List<HeldIndex> indices, Func<HeldIndex, JsonObject> change) =>
        ReadOnlyBlock.ChangeSettingsAsync(client, indices.Select(index => (index.Index, change(index))), Cancellation);
}
