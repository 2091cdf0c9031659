using Pulumi.Automation;
using Pulumi.Automation.Commands.Exceptions;
using Pulumi.Automation.Events;
using Quorum.Clients.Local;
using Quorum.Foundation;
using Quorum.Provisioning;

namespace Quorum.Features.Provisioning;

/// <summary>Runs the commands that lock a stack, so that they leave no lock behind and remove nobody else's.</summary>
internal sealed class PulumiUpdates(WorkspaceStack stack, string root, IProgress<StageProgress> progress, IClock clock)
{
    /// <summary>
    /// An interrupt waits this long for the engine's first event. An earlier interrupt may end the CLI and leave the
    /// lock behind.
    /// </summary>
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(20);

    /// <summary>A command takes the lock within this time after its start.</summary>
    private static readonly TimeSpan LocksWithin = TimeSpan.FromMinutes(1);

    /// <summary>Pulumi writes a lock's time in whole seconds.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Pulumi's lock names a machine, and machines share names. So each command that locks has a note here while it
    /// runs, named after our process. A note that stays proves that a run was killed in this place at that time.
    /// </summary>
    private readonly DirectoryInfo _notes =
        Directory.CreateDirectory(Path.Combine(root, ".nuke", "temp", "stack-locks", stack.Name));

    /// <summary>
    /// Runs a refresh, an update or a destroy. When cancelled, the engine finishes the resources it is working on.
    /// </summary>
    /// <param name="update">
    /// Gets the listener for the engine's events. It must pass on no token: the SDK would kill the CLI.
    /// </param>
    public Task RunAsync(Func<Action<EngineEvent>, Task> update, CancellationToken cancellation) =>
        OrBreakOwnLockAsync(() => RunToItsEndAsync(update, cancellation));

    /// <summary>
    /// Runs the command, and runs it again after removing stale locks of our own. With the state in a bucket, <c>pulumi
    /// cancel</c> stops nothing and deletes all locks, so all of them must be ours.
    /// </summary>
    public async Task OrBreakOwnLockAsync(Func<Task> command)
    {
        var note = Path.Combine(_notes.FullName, $"{Environment.ProcessId}");
        await File.WriteAllTextAsync(note, Processes.Place);
        try
        {
            await command();
        }
        catch (ConcurrentUpdateException locked)
            when (StackLock.AreAllOwnAndStale(locked.Message) && StackLock.FindAll(locked.Message).All(WasLeftHere))
        {
            await stack.CancelAsync(CancellationToken.None);
            await command();
        }
        finally
        {
            File.Delete(note);
        }
    }

    private bool WasLeftHere(StackLock held) => _notes.GetFiles().Any(note =>
        int.TryParse(note.Name, out var process)
        && Processes.HasEnded(File.ReadAllText(note.FullName), process)
        && held.Since >= note.LastWriteTimeUtc - Rounding
        && held.Since <= note.LastWriteTimeUtc + LocksWithin);

    // The engine must get exactly one interrupt: after a second one it abandons the operations that are under way.
    private async Task RunToItsEndAsync(Func<Action<EngineEvent>, Task> update, CancellationToken cancellation)
    {
        using var relay = new InterruptRelay();
        cancellation.ThrowIfCancellationRequested();
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = update(engineEvent =>
        {
            started.TrySetResult();
            Report(engineEvent);
        });
        try
        {
            await running.WaitAsync(cancellation);
        }
        catch (Exception ended)
            when (ended is OperationCanceledException or CommandException && cancellation.IsCancellationRequested)
        {
            await Task.WhenAny(running, started.Task, clock.Delay(StartLimit, CancellationToken.None));
            await relay.InterruptAsync(" --exec-kind", $" --stack {stack.Name} ");
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!running.IsCompletedSuccessfully)
                throw new OperationCanceledException(
                    $"The update of {stack.Name} was stopped.", running.Exception, cancellation);
        }
    }

    private void Report(EngineEvent engineEvent)
    {
        if (engineEvent.ResourcePreEvent?.Metadata is { Op: not OperationType.Same } begun)
            progress.Report(new(Name(begun), $"{begun.Op}".ToLowerInvariant()));
        else if (engineEvent.ResourceOutputsEvent?.Metadata is { Op: not OperationType.Same } done)
            progress.Report(new(Name(done), "done", 1));
        else if (engineEvent.ResourceOperationFailedEvent?.Metadata is { } failed)
            progress.Report(new(Name(failed), "failed"));
        else if (engineEvent.DiagnosticEvent is { Severity: "error" or "warning", Ephemeral: not true } said)
            progress.Report(new(SourceName(said.Urn), said.Severity, Detail: said.Message.Trim()));
    }

    private static string SourceName(string? urn)
    {
        if (string.IsNullOrEmpty(urn)) return "pulumi";

        var lastSeparator = urn.LastIndexOf("::", StringComparison.Ordinal);
        return urn[(lastSeparator + 2)..];
    }

    private static string Name(StepEventMetadata step) => new PlannedStep(step.Urn, step.Type, step.Op).Name;
}
