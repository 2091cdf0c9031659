using Quorum.Base.Running.Unfinished;
using Quorum.Foundation;
using Quorum.Hosting.Runner;

namespace Quorum.Base.Running;

/// <summary>
/// The base of all commands. A command defines its options, what it changes, its dry run and its real run. <see cref="CommandRunner"/> does
/// the rest. A command's constructor parameters are its options, as the user typed them.
/// </summary>
internal abstract record Command
{
    /// <summary>The name of the target that runs this command.</summary>
    public virtual string Name => GetType().Name[..^nameof(Command).Length];

    public abstract Effect Effect { get; }

    /// <summary>The example options that <c>--help</c> shows for this command.</summary>
    public virtual string Example => "";

    /// <summary>True if programs read this command's standard output. All other text then goes to standard error.</summary>
    public virtual bool PrintsData => false;

    /// <summary>True if the printed data may be a user's documents, which must arrive as they are.</summary>
    public virtual bool PrintsDocuments => false;

    /// <summary>True if the command only displays information. It gets no summary line and does not overwrite the last report.</summary>
    public virtual bool IsView => false;

    /// <summary>True if Ctrl+C is the normal way to stop this command and does not count as a failure.</summary>
    public virtual bool RunsUntilInterrupted => false;

    public bool HoldsLock => Effect is Effect.ChangesCluster or Effect.ChangesStack;

    /// <summary>
    /// True if the command stops nodes outside a roll. Such a command is refused if the CI job would time out, or the credentials would
    /// expire, before the nodes could be restarted.
    /// </summary>
    public virtual bool StopsNodes => false;

    /// <summary>
    /// True if the command may restart running nodes. It is refused before its first change if the credentials would expire during one
    /// restart.
    /// </summary>
    public virtual bool RestartsNodes => StopsNodes;

    /// <summary>
    /// True if the command may use responses that were cached earlier in the run. Commands that stop or delete something always read fresh
    /// data. Commands that keep a port open also read fresh data, because another run may replace the task that they connect to.
    /// </summary>
    public virtual bool UsesFactCache => !StopsNodes && !RunsUntilInterrupted;

    /// <summary>
    /// True if <c>--allow</c> can override this command's safety checks. The last such command of a run reports any <c>--allow</c> values
    /// that were not needed.
    /// </summary>
    public virtual bool AcceptsAllowOption => DeployTarget is nameof(Advice.ProvisionInfra) or "RollService";

    /// <summary>True if the runner records this command as work in progress until it finishes.</summary>
    public virtual bool IsRecorded => HoldsLock;

    /// <summary>
    /// What History lists from the command's first lasting change on. Null if the list of deployments has the command, or if it only tests.
    /// </summary>
    public virtual string? NameInHistory => HoldsLock && DeployTarget is null
        ? WorkOption.LineOf(Name, IsRecorded ? WorkOption.Of(ResumeCommand) : [])
        : null;

    /// <summary>The files that the command writes to <c>artifacts/</c>, besides those that the runner writes for it.</summary>
    public virtual IEnumerable<string> ResultFiles => [];

    /// <summary>The command that finishes this one after an interruption. Its options must hold no secret.</summary>
    public virtual Advice ResumeCommand => CommandOptions.Of(this);

    /// <summary>
    /// For a deployment stage, the build target that runs all stages up to and including this one, such as <c>RollService</c>. Null for
    /// other commands. The stages of one deployment share one entry in the list of unfinished commands.
    /// </summary>
    public virtual string? DeployTarget => null;

    /// <summary>Decides how this command handles work that an earlier run left unfinished.</summary>
    public virtual Task<WorkHandling> HandleUnfinishedWorkAsync(CommandRun run, WorkRecord earlier) =>
        Task.FromResult(UnfinishedWorkRules.HandlingOf(ResumeCommand, earlier));

    /// <summary>
    /// Returns true if this failure leaves unfinished work. The runner only calls this method if the cluster may have changed and the
    /// command was neither interrupted nor disconnected.
    /// </summary>
    public virtual Task<bool> LeavesUnfinishedWorkAsync(CommandRun run, Exception failure) =>
        Task.FromResult(failure is not RollEndedException { IsRolledBack: true });

    /// <summary>Returns true if this command still runs after an earlier command of the same run has failed.</summary>
    public virtual bool RunsAfterFailure(Exception failure) => false;

    /// <summary>Validates the options before the first target runs, without calling AWS or the cluster.</summary>
    /// <exception cref="InputException">An option is invalid. The exception lists all problems.</exception>
    public virtual void Check()
    {
    }

    /// <summary>Asks the user any question before the lock is taken, so that an unanswered question blocks no other run.</summary>
    public virtual Task AskAsync(CommandRun run) => Task.CompletedTask;

    /// <summary>Reports what the command would change, without changing anything. Used for <c>--dry-run</c>.</summary>
    public abstract Task<StageOutcome> PreviewAsync(CommandRun run);

    public abstract Task<StageOutcome> RunAsync(CommandRun run);
}
