using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Base.Stack.Engines;
using Quorum.Features.Images;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Hosting.Runner;

/// <summary>
/// Records in SSM that a command is in progress (see <see cref="Work"/>), and clears the record when the command finishes. All stages of a
/// deployment share one record.
/// </summary>
internal sealed class WorkRecorder(IReadOnlyList<Command> plan)
{
    private Work? _currentWork;
    private StageContext? _context;
    private bool _hasChanged;

    /// <summary>
    /// Starts tracking the command as in progress, and checks for unfinished work from earlier runs. The caller must hold the cluster's
    /// lock.
    /// </summary>
    /// <exception cref="StageException">An earlier run's unfinished work must be completed first.</exception>
    public async Task<Work> OpenAsync(Command command, CommandRun run)
    {
        if (!command.IsRecorded) return Work.None;

        _currentWork ??= await BeginAsync(command, run);
        _currentWork.Say = run.Output.Say;
        _context = run.Context;
        _context.Aws.Changes.Listener = _currentWork.BeforeWriteAsync;
        return _currentWork;
    }

    /// <summary>
    /// Clears the "in progress" record in SSM after a command has succeeded. The stages of Deploy share one record, which is kept until the
    /// last stage that changes the cluster has succeeded.
    /// </summary>
    public async Task<StageOutcome> CloseAsync(Command command, CommandRun run, StageOutcome outcome)
    {
        if (_currentWork is not { } work || StagesFrom(command) is [_, { HoldsLock: true }, ..]) return outcome;

        var tookOverEarlierWork = work.HandledAs(WorkHandling.Resumes).Count + work.HandledAs(WorkHandling.Supersedes).Count > 0;
        var cluster = run.Results.Cluster.Newest;
        if (tookOverEarlierWork && cluster is not null) await TestLeftovers.RemoveAsync(cluster, run.Cancellation);

        await work.FinishAsync();
        StopTracking();

        foreach (var superseded in work.HandledAs(WorkHandling.Supersedes))
            outcome = outcome.Warn($"abandoned the unfinished {superseded}");
        foreach (var unfinished in work.HandledAs(WorkHandling.LeavesUnfinished))
            outcome = outcome.Warn($"{unfinished} is still not finished: {unfinished.FinishAdvice}");
        return outcome;
    }

    /// <summary>Leaves a failed command recorded as unfinished, or clears the record if there is nothing to finish.</summary>
    public async Task FailAsync(Command command, CommandRun run, Exception failure)
    {
        if (_currentWork is not { } work) return;

        try
        {
            if (run.Cancellation.IsCancellationRequested || run.Context.Lock.LostTo is not null) return;
            if (!IsDeliberateStop(failure)) return;

            var leavesWork = work.MayHaveChanged && await command.LeavesUnfinishedWorkAsync(run with { Work = work }, failure);
            if (!leavesWork) await work.GiveUpAsync();
        }
        catch (Exception)
        {
            // Ignore this error, so that it does not hide the command's original failure. At worst, the command stays recorded as
            // unfinished, and someone reruns it.
        }
    }

    /// <summary>
    /// Adds a warning to a preview for any unfinished work that the command would discard. Throws if earlier work must be completed first.
    /// </summary>
    public static async Task<StageOutcome> PreviewAsync(Command command, CommandRun run, StageOutcome outcome)
    {
        // Some previews work without AWS credentials, so check SSM for unfinished work only if the preview already uses AWS.
        var hasPlannedImage = command.DeployTarget is not null && run.Results.Images.Planned is not null;
        var usesAws = hasPlannedImage || run.Results.Cluster.Existing is not null;
        if (!command.IsRecorded || !usesAws) return outcome;
        if (await run.Context.IsLocalCloudDownAsync(run.Cancellation)) return outcome;

        var unfinishedWork = await AwsFailures.OrElse(_ => null, () => run.Context.UnfinishedWorkStore.ReadAsync(run.Cancellation));
        foreach (var earlier in unfinishedWork ?? [])
        {
            var handling = await command.HandleUnfinishedWorkAsync(run, earlier);
            if (handling == WorkHandling.IsRefused) throw earlier.NotFinishedError();
            if (handling == WorkHandling.Supersedes)
                outcome = outcome.Warn($"would abandon the unfinished {earlier}, {earlier.Origin}");
        }

        return outcome;
    }

    /// <summary>Returns true if a run that failed with this exception is certain to have left the cluster unchanged.</summary>
    public bool HasChangedNothing(Exception failure) =>
        !_hasChanged && _currentWork is not { HasChanged: true } && IsDeliberateStop(failure);

    /// <summary>Stops tracking the current command. If the command is recorded in SSM as unfinished, that record stays.</summary>
    public void StopTracking()
    {
        _hasChanged |= _currentWork is { HasChanged: true };
        _context?.Aws.Changes.Listener = null;
        _context = null;
        _currentWork = null;
    }

    /// <summary>
    /// Returns true if the command stopped deliberately, in a known state. Returns false if a request got no response or a Pulumi update
    /// was aborted, because it is then unknown what was changed.
    /// </summary>
    private static bool IsDeliberateStop(Exception failure) => failure.IsRemoteFailure && !IsOutcomeUnknown(failure);

    private static bool IsOutcomeUnknown(Exception? failure) => failure switch
    {
        null or StackLockedException => false,
        OperationCanceledException or RollCancelledException or TransientPortException or StackException => true,
        HttpRequestException or OutOfTimeException or ElasticsearchException { IsTemporary: true } => true,
        _ => IsOutcomeUnknown(failure.InnerException),
    };

    /// <summary>
    /// Returns the commands that are tracked as one operation, starting with this command. For a stage of Deploy, such as ProvisionInfra,
    /// these are the stage and the deployment's remaining stages. Any other command is tracked alone.
    /// </summary>
    private List<Command> StagesFrom(Command command)
    {
        if (command.DeployTarget is null) return [command];

        var later = plan.SkipWhile(each => each.Name != command.Name).Skip(1);
        return [command, .. later.TakeWhile(each => each.DeployTarget is not null)];
    }

    private async Task<Work> BeginAsync(Command command, CommandRun run)
    {
        var context = run.Context;
        var stages = StagesFrom(command);
        var resumeCommand = stages is [_] ? command.ResumeCommand : Advice.To(stages[^1].DeployTarget!);
        var ownRecord = new WorkRecord(resumeCommand.Target, context.Lock.BorrowingOwner.Name, context.Clock.Now)
        {
            Options = NullIfAnySecret(WorkOption.Of(resumeCommand)),
            Settings = [.. CommandOptions.Of(run.Settings, resumeCommand).Select(Masked)],
            Commit = new Checkout(run.Settings.Root).Head(),
        };

        var unfinishedWork = await ReadAsync(run);
        var handlings = new Dictionary<WorkRecord, WorkHandling>();
        foreach (var earlier in unfinishedWork)
            handlings[earlier] = (await Task.WhenAll(stages.Select(stage => stage.HandleUnfinishedWorkAsync(run, earlier)))).Max();

        var work = new Work(context.UnfinishedWorkStore, ownRecord, unfinishedWork, earlier => handlings[earlier]);
        if (work.HandledAs(WorkHandling.IsRefused) is [var first, ..]) throw first.NotFinishedError();

        foreach (var earlier in work.HandledAs(WorkHandling.Resumes))
            run.Output.Say($"This run takes over the unfinished {earlier}, {earlier.Origin}.");
        return work;
    }

    private static async Task<IReadOnlyList<WorkRecord>> ReadAsync(CommandRun run)
    {
        var store = run.Context.UnfinishedWorkStore;
        var unfinishedWork = await AwsFailures.Explain(
            "The record of unfinished work could not be read",
            "ssm:GetParameter",
            () => store.ReadAsync(run.Cancellation));
        if (unfinishedWork is not null) return unfinishedWork;

        run.Output.Say($"The SSM parameter {store.Parameter} has invalid content, "
            + $"so Quorum cannot tell whether an earlier command was interrupted. This run continues, and overwrites the parameter.");
        return [];
    }

    /// <summary>An option with a secret is kept, because the command that finishes the work would undo it otherwise.</summary>
    private static WorkOption Masked(WorkOption option) =>
        new(Redaction.Shared.Apply(option.Name), option.Value is null ? null : Redaction.Shared.Apply(option.Value));

    /// <returns>The command's options, or null if any of them contains a known secret. A partial list is never returned, because it would
    /// describe a different command.</returns>
    private static IReadOnlyList<WorkOption>? NullIfAnySecret(IReadOnlyList<WorkOption> options)
    {
        var optionsText = string.Join(' ', options.Select(option => $"{option.Name} {option.Value}"));
        return Redaction.Shared.Apply(optionsText) == optionsText ? options : null;
    }
}
