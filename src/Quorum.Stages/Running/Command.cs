using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Roll;
using Quorum.Running.Unfinished;

namespace Quorum.Running;

/// <summary>
/// A command is its options, its effect, its preview and its work. <see cref="CommandRunner"/> does the rest.
/// The parameters of a command's record are its options, as they were typed.
/// </summary>
internal abstract record Command
{
    /// <summary>The name of the target that runs this command.</summary>
    public virtual string Name => GetType().Name[..^nameof(Command).Length];

    public abstract Effect Effect { get; }

    /// <summary>Options with which the command does its work, for <c>--help</c>.</summary>
    public virtual string Example => "";

    /// <summary>Programs read this command's output, so everything else goes to the error output.</summary>
    public virtual bool PrintsData => false;

    /// <summary>A view gets no line in the summary, and leaves the last run's report as it is.</summary>
    public virtual bool IsView => false;

    /// <summary>Ctrl+C is the usual way to end this command, so it is no failure.</summary>
    public virtual bool RunsUntilInterrupted => false;

    public bool HoldsLock => Effect is Effect.ChangesCluster or Effect.ChangesStack;

    /// <summary>The command takes nodes down outside a roll. So it begins only with the time to bring them back.</summary>
    public virtual bool StopsNodes => false;

    /// <summary>
    /// The command may use what the run has already read. A command whose purpose is to stop or to delete reads everything afresh.
    /// So does one that keeps a port open, because it must find a task that another run has just replaced.
    /// </summary>
    public virtual bool SharesFacts => !StopsNodes && !RunsUntilInterrupted;

    /// <summary>Its guards take the names of <c>--allow</c>. The last such command of a run tells those that none has needed.</summary>
    public virtual bool TakesAllow => DeploysAs is nameof(Advice.ProvisionInfra) or "RollService";

    /// <summary>The runner keeps this command in the record of what is under way until it has ended.</summary>
    public virtual bool IsRecorded => HoldsLock;

    /// <summary>The command that finishes this one after an interruption. Its options must hold no secret.</summary>
    public virtual Advice Finish => TypedOptions.Of(this);

    /// <summary>
    /// The target of a deployment that ends with this stage. It is null for a command that is no stage. The stages of
    /// one run are one piece of work.
    /// </summary>
    public virtual string? DeploysAs => null;

    /// <summary>Says what this command does about work that an earlier run has left unfinished.</summary>
    public virtual Task<Meeting> MeetAsync(CommandRun run, WorkRecord earlier) => Task.FromResult(AllWorks.Meet(Finish, earlier));

    /// <summary>
    /// Says whether there is still something to finish after this failure. The runner asks only when the cluster may
    /// have changed, and when the command was neither interrupted nor cut off.
    /// </summary>
    public virtual Task<bool> LeavesWorkAsync(CommandRun run, Exception failure) =>
        Task.FromResult(failure is not RollEndedException { Report.Outcome: "rolled back" });

    /// <summary>Says whether this command still runs after an earlier command of the same run has failed.</summary>
    public virtual bool RunsAfter(Exception failure) => false;

    /// <summary>Checks the options, without asking AWS or the cluster. It runs before the first target.</summary>
    /// <exception cref="InputException">It lists everything that is wrong.</exception>
    public virtual void Check()
    {
    }

    /// <summary>Says what the work would change, and changes nothing. It runs under <c>--dry-run</c>.</summary>
    public abstract Task<StageOutcome> PreviewAsync(CommandRun run);

    public abstract Task<StageOutcome> RunAsync(CommandRun run);
}
