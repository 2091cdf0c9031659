using Quorum.Foundation;

namespace Quorum.Commands;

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
