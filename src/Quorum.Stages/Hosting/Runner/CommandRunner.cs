using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Engines;
using Quorum.Features.History;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Quorum.Operations.Roll;
using Quorum.Pipeline.BuildImage;
using Quorum.Pipeline.Plan;
using Quorum.Pipeline.Plan.Guards;
using Quorum.Pipeline.ProvisionInfra;
using Quorum.Pipeline.RollService;
using Quorum.Pipeline.SmokeTestCluster;
using Quorum.Rollout.Driving;

namespace Quorum.Hosting.Runner;

/// <summary>
/// Performs the steps that all commands share: checking the account, taking the lock, recording the work in progress, and choosing between
/// a preview and a real run.
/// </summary>
/// <param name="plan">The commands of this run, in order. Consecutive commands that need the lock share it.</param>
internal sealed class CommandRunner(QuorumSettings settings, IClock clock, IReadOnlyList<Command> plan, IDisplay display) : IAsyncDisposable
{
    private readonly WorkRecorder _workRecorder = new(plan);
    private readonly GitAnswers _gitAnswers = new(clock);
    private readonly List<Problem> _undone = [];
    private QuorumSettings? _adoptedSettings;
    private IAsyncDisposable? _heldLock;
    private Exception? _failure;
    private StopReason? _stopReason;
    private bool _hasChanged;
    private RunDeadline? _deadline;

    /// <summary>Whether each command only reports what it would do, without changing anything.</summary>
    public bool DryRun { get; init; }

    /// <summary>
    /// Whether a team's custom Nuke targets run between the commands. Custom targets may change anything, so the cached results of earlier
    /// reads are then discarded before each command.
    /// </summary>
    public bool HasOtherTargets { get; init; }

    /// <summary>True once the process is about to exit, so that it must no longer take the lock.</summary>
    public bool IsExiting { get; set; }

    /// <summary>The kind of the run's first failure, or null.</summary>
    public FailureKind? FirstFailure { get; set; }

    public StageContext Context { get; private set; } = new(settings, clock);

    public RunResults Results { get; } = new();

    /// <summary>The purpose of the run and the reason it stopped, for the first lines of the summary.</summary>
    public RunSubject Subject => new()
    {
        DeployTarget = plan.LastOrDefault(command => command.DeployTarget is not null)?.DeployTarget,
        IsDryRun = DryRun,
        Stop = _stopReason ?? StopReason.Failed,
        FailureKind = FirstFailure ?? FailureKind.Failed,
        RestartedSlots = Context.Aws.StoppedSlots.Restarted,
    };

    /// <summary>Returns everything that is wrong with the options of these commands.</summary>
    public static IEnumerable<InputProblem> Problems(IEnumerable<Command> commands) =>
        commands.SelectMany(ProblemsOf).Distinct();

    public async Task<StageOutcome> RunAsync(Command command, CancellationToken interrupt)
    {
        await AdoptSettingsAsync();
        try
        {
            var outcome = await display.ShowAsync(
                command, Context, output => PreviewOrExecuteAsync(command, output, interrupt), interrupt);
            FailIfIncomplete(command);
            return outcome;
        }
        catch (Exception)
        {
            await RunAfterFailureAsync(interrupt);
            throw;
        }
    }

    /// <summary>Reads something for a team's own target. That is no command, so the lock and the run's records stay as they are.</summary>
    public async Task<T> ReadAsync<T>(Func<CommandRun, Task<T>> read, IOutput output)
    {
        await AdoptSettingsAsync();
        Context.Say = output.Say;
        try
        {
            return await read(new(Context, Results, output, CancellationToken.None));
        }
        catch (Exception error) when (LostConnection.Explain(error, Context.Settings) is StageException known && known != error)
        {
            throw known;
        }
    }

    /// <summary>Records the failure of a command or of a team's own target, for the report and for History.</summary>
    /// <param name="mayBeARefusal">False for a target that only checks something, or that is not Quorum's.</param>
    public Task RecordFailureAsync(string target, Exception failure, CancellationToken interrupt, bool mayBeARefusal = false)
    {
        KeepEvidenceOf(failure);
        var isQuorumsDecision = failure.GetBaseException() is StageException and not StackException;
        var kind = failure switch
        {
            _ when interrupt.IsCancellationRequested => FailureKind.Interrupted,
            { InnerException: OutOfTimeException } => FailureKind.OutOfTime,
            _ when Results.LockedMessage is not null => FailureKind.Busy,
            InputException or { InnerException: InputException } => FailureKind.BadInput,
            _ when mayBeARefusal && !_hasChanged && isQuorumsDecision => FailureKind.Refused,
            _ => FailureKind.Failed,
        };
        FirstFailure ??= kind;
        _stopReason ??= kind switch
        {
            FailureKind.Interrupted => StopReason.Interrupted,
            FailureKind.OutOfTime => StopReason.OutOfTime,
            FailureKind.Busy => StopReason.Locked,
            _ when !DryRun && Subject.IsBeforeSmokeTest(target) && _workRecorder.HasChangedNothing(failure) => StopReason.BeforeAnyChange,
            _ => StopReason.Failed,
        };
        return HistoryRecorder.FailAsync(Context, target, failure, kind, mayTakeLock: kind != FailureKind.Busy && !IsExiting);
    }

    public async ValueTask DisposeAsync()
    {
        await ReleaseLockAsync();
        Context.Dispose();
    }

    private static IEnumerable<InputProblem> ProblemsOf(Command command)
    {
        try
        {
            command.Check();
            return [];
        }
        catch (InputException error)
        {
            return error.Problems;
        }
    }

    /// <summary>
    /// Recreates the AWS clients if an earlier command changed the run's settings. For example, LocalUp may have started the embedded AWS
    /// on a different port.
    /// </summary>
    private async Task AdoptSettingsAsync()
    {
        var newSettings = Results.Settings;
        if (newSettings is null || ReferenceEquals(newSettings, _adoptedSettings)) return;

        await DisposeAsync();
        _adoptedSettings = newSettings;
        Context = new(newSettings, Context.PlainClock);
        Results.Cluster.Existing = null;
    }

    private async Task<StageOutcome> PreviewOrExecuteAsync(Command command, IOutput output, CancellationToken interrupt)
    {
        // Cancel the command if the run loses the cluster's lock.
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(interrupt, Context.Lock.LockLostToken);
        var run = new CommandRun(Context, Results, output, cancellation.Token) { DeploysTheCheckout = Subject.DeployTarget is not null };
        Context.Say = output.Say;
        if (HasOtherTargets || !command.UsesFactCache) Context.Facts.Discard();
        Context.Facts.IsCaching = command.UsesFactCache;

        var keepsTheCheckout = command is BuildImageCommand or { DeployTarget: not null } or { Effect: Effect.Reads };
        if (HasOtherTargets || !keepsTheCheckout) _gitAnswers.Discard();
        GitAnswers.Current.Value = keepsTheCheckout ? _gitAnswers : null;
        Context.Aws.Changes.OnLastingChange = () => NoteChange(command);

        try
        {
            var outcome = DryRun ? await PreviewAsync(command, run) : await ExecuteAsync(command, run, interrupt);
            var unused = command.Name == plan.LastOrDefault(each => each.AcceptsAllowOption)?.Name
                ? run.Settings.Consent.UnusedWarnings
                : [];
            return outcome.Warn(unused).Concluded();
        }
        catch (Exception failure)
        {
            var mayBeARefusal = command is PlanCommand or BuildImageCommand or ({ HoldsLock: true } and not SmokeCommand);
            await RecordFailureAsync(command.Name, failure, interrupt, mayBeARefusal);
            if (_stopReason == StopReason.OutOfTime) Results.CanResume = _deadline!.HasProgressed;

            await _workRecorder.FailAsync(command, run, failure);
            await ReleaseLockAsync();
            Results.IsHeldBack |= HeldBackException.FindIn(failure) is not null;
            _failure = failure;
            throw;
        }
        finally
        {
            Context.Facts.IsCaching = false;
            Context.Aws.Changes.OnLastingChange = null;
        }
    }

    /// <summary>
    /// Fails the run if a part of its work was left undone. Only a deployment's later stages and a smoke test still run, because any
    /// other target could build on what is missing, such as the data of a restore.
    /// </summary>
    private void FailIfIncomplete(Command finished)
    {
        var next = plan.SkipWhile(each => each.Name != finished.Name).ElementAtOrDefault(1);
        var isDeploying = finished.DeployTarget is not null && next?.DeployTarget is not null;
        var mayContinue = isDeploying || (next is SmokeCommand && !HasOtherTargets);
        if (mayContinue || Problem.ToException(_undone) is not { } failure) return;

        FirstFailure ??= FailureKind.Incomplete;
        throw new StageException(failure.Message, failure.Remedy);
    }

    /// <summary>Keeps a failed command's findings for the report.</summary>
    private void KeepEvidenceOf(Exception failure)
    {
        if (failure is RollLockedException) Results.LockedMessage = failure.Message;
        if (failure is StageException { Evidence: RolledCluster roll }) Results.Roll.Last = roll;
        if (failure is StageException { Evidence: SmokeResult smoke }) Results.Smoke.Checks = smoke;
        if (failure is StageException { Evidence: VerifyResult verify }) Results.Verify.Checks = verify;
    }

    /// <summary>The change does not wait for its record, which would cost each command a round trip.</summary>
    private void NoteChange(Command command)
    {
        _hasChanged = true;
        if (command.NameInHistory is { } name) _ = Context.Runs.BeginAsync(name);
    }

    private async Task<StageOutcome> PreviewAsync(Command command, CommandRun run)
    {
        if (command.HoldsLock) await Context.ResolveSettingsAsync(run.Cancellation);
        var outcome = await command.PreviewAsync(run);
        if (command.HoldsLock) await AllGuards.RequireAsync(new(run) { IsPreview = true }, GuardPoint.AnyChange);
        return await WorkRecorder.PreviewAsync(command, run, outcome);
    }

    private async Task<StageOutcome> ExecuteAsync(Command command, CommandRun run, CancellationToken interrupt)
    {
        if (_heldLock is null) RequireLastingCredentials(command, run.Settings);
        if (command.HoldsLock && _heldLock is null) await TakeLockAsync(command, run, interrupt);
        if (command.Effect == Effect.StopsLocalCloud) await RequireFreeLockAsync(interrupt);

        var work = await _workRecorder.OpenAsync(command, run);
        var outcome = await RunWithDeadlineAsync(command, run with { Work = work });
        _undone.AddRange(outcome.Undone);

        var result = _undone is [] ? HistoryEntry.Completed : $"{HistoryEntry.Completed}, but a part was left undone";
        outcome = await new HistoryRecorder(plan).CloseAsync(command, run, outcome, result);
        outcome = await _workRecorder.CloseAsync(command, run, outcome);
        await Context.Runs.EndAsync(result);

        var next = plan.SkipWhile(each => each.Name != command.Name).ElementAtOrDefault(1);
        if (next is not { HoldsLock: true }) await ReleaseLockAsync();
        return outcome;
    }

    /// <summary>Refuses a run that could never finish its first step, so that it does not leave a change half done.</summary>
    private void RequireLastingCredentials(Command next, QuorumSettings settings)
    {
        var remaining = plan.SkipWhile(command => command.Name != next.Name).ToList();
        if (remaining.Exists(command => command.Effect == Effect.ChangesStack))
            DeadlineOf(settings)?.RequireCredentialsFor(Context.Clock.Now, RunDeadline.StackUpdateTime, "an update of the stack");
        if (remaining.Exists(command => command.RestartsNodes))
            DeadlineOf(settings)?.RequireCredentialsFor(Context.Clock.Now, RollPolicies.LongestRestart(settings), "the restart of a node");
    }

    private RunDeadline? DeadlineOf(QuorumSettings settings) =>
        _deadline ??= RunDeadline.Read(RunEnvironment.Get, usesAws: settings.Cloud == CloudKind.Aws);

    private async Task<StageOutcome> RunWithDeadlineAsync(Command command, CommandRun run)
    {
        if (!command.HoldsLock) return await command.RunAsync(run);

        RunDeadline.Current = DeadlineOf(run.Settings);
        try
        {
            var timeNeeded = command.StopsNodes ? RollPolicies.For(run.Settings).RestartTime : TimeSpan.Zero;
            _deadline?.RequireTime(Context.Clock.Now, timeNeeded, command.Name);
            return await command.RunAsync(run);
        }
        catch (OutOfTimeException timeout)
        {
            throw timeout.AsFailure();
        }
    }

    private async Task RunAfterFailureAsync(CancellationToken interrupt)
    {
        var failure = _failure;
        _failure = null;
        if (failure is null) return;

        var next = plan.Where(command => command.RunsAfterFailure(failure)).Take(1);
        if (!DryRun && plan.Any(command => command is RollServiceCommand))
            next = next.Concat(BlockedDeployment.UrgentCommandsAfter(failure));

        foreach (var command in next)
        {
            // This command runs after an earlier command has failed. If it fails too, its error is displayed but not thrown.
            var running = RunAsync(command, interrupt);
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            var isUnchanged = running is { IsCompletedSuccessfully: true, Result.Result: StageResult.Unchanged };
            if (!isUnchanged && _stopReason == StopReason.BeforeAnyChange) _stopReason = StopReason.Failed;
        }
    }

    private async Task TakeLockAsync(Command command, CommandRun run, CancellationToken interrupt)
    {
        if (Results.Settings is null) await Context.CheckLocalCloudAsync(interrupt);
        await Context.CheckAccountAsync(run.Progress, interrupt);
        if (run.Settings.Cloud == CloudKind.Aws) Context.Aws.Time.RequireCorrectLocalClock();
        await command.AskAsync(run);
        _heldLock = await Context.Lock.HoldAsync(interrupt);
        Context.Deployed.DetachEntry();
        await AllGuards.RequireAsync(new(run) { Cancellation = interrupt }, GuardPoint.AnyChange);
        await new BootstrapFlagRepair(Context, run.Progress).TryRestoreAsync(interrupt);

        // Discard the cached description of the cluster, because another run may have changed the cluster before this run took the lock.
        Results.Cluster.Existing = null;
    }

    private async Task RequireFreeLockAsync(CancellationToken interrupt)
    {
        if (await Context.FindLocalCloudAsync(interrupt) is not { } running) return;

        // Before stopping the embedded AWS, check that no other run holds the cluster's lock. Look for the lock in the region that the
        // emulator was started with, because the profile's region may have been edited since.
        using var lockContext =
            new StageContext(Context.Settings with { Region = running.Region ?? Context.Settings.Region }, Context.PlainClock);
        var heldLock = await lockContext.Lock.HoldAsync(interrupt);
        await heldLock.DisposeAsync();
    }

    private async Task ReleaseLockAsync()
    {
        _workRecorder.StopTracking();
        var heldLock = Interlocked.Exchange(ref _heldLock, null);
        if (heldLock is not null) await heldLock.DisposeAsync();
    }
}
