using System.Text.Json.Nodes;
using Quorum.Cluster;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Running;
using Quorum.Snapshots.Choice;

namespace Quorum.Snapshots.Lifecycles;

/// <summary>
/// Ends a <see cref="LifecycleHold"/>: hands each restored index back to its policy, or detaches it. The cluster has all that this needs,
/// so it also finishes the work of a run that was killed.
/// </summary>
internal sealed class RestoredLifecycles(CommandRun run, ElasticsearchClient client)
{
    private readonly List<string> _warnings = [];

    private CancellationToken Cancellation => run.Cancellation;

    /// <returns>The warnings about what the policies will do, and what they will no longer do.</returns>
    public async Task<IReadOnlyList<string>> ResumePoliciesAsync()
    {
        var paused = await new HeldIndexReader(client, Cancellation).ReadAsync(run.Context.Clock.Now);
        await ArchivedSettings.ClearAsync(client, paused.Select(index => index.Index), _warnings.Add, Cancellation);

        var changed = paused.FindAll(index => index.LosesProgress || index.LosesPolicy);
        await ChangeAsync(changed, index => LifecycleHold.MarkOnlySettings(index.Mark with { IsRecorded = true }));
        await ProtectFromRetentionAsync(changed.FindAll(index => index.IsInStream));
        Report(paused);
        await client.RemoveIlmAsync(changed.Where(index => index.LosesProgress).Select(index => index.Name), Cancellation);
        await ChangeAsync(paused, index => index.ResumeSettings());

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
            var names = RestoreSelection.Listed(batch);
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
        NextLifecycleAction.CannotRestart =>
            "the saved step is not safe to resume, and the policy cannot repeat its rollover or downsample",
        _ => null,
    };

    private Task ChangeAsync(List<HeldIndex> indices, Func<HeldIndex, JsonObject> change) =>
        ReadOnlyBlock.ChangeSettingsAsync(client, indices.Select(index => (index.Index, change(index))), Cancellation);
}
