using Pulumi.Automation;
using Pulumi.Automation.Commands.Exceptions;
using Pulumi.Automation.Events;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack.Engines;

/// <summary>Runs a Pulumi command, reports its progress, and handles an interrupt so that no lock is left behind.</summary>
internal sealed class PulumiUpdates(WorkspaceStack stack, IProgress<StageProgress> progress, IClock clock)
{
    /// <summary>
    /// How long to wait for Pulumi's first event before forwarding an interrupt. If the CLI is interrupted before that event, it may exit
    /// without releasing the stack lock.
    /// </summary>
    private static readonly TimeSpan FirstEventTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Runs a refresh, an update or a destroy. When cancelled, the engine finishes the resources it is working on.
    /// </summary>
    /// <param name="update">
    /// Starts the command with the given event listener. It must not pass a cancellation token, or the SDK would kill the CLI.
    /// </param>
    public async Task RunAsync(Func<Action<EngineEvent>, Task> update, PulumiEvents events, CancellationToken cancellation)
    {
        // The engine must get exactly one interrupt: after a second one it abandons the operations that are under way.
        using var relay = new InterruptRelay();
        cancellation.ThrowIfCancellationRequested();
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var updateTask = update(engineEvent =>
        {
            started.TrySetResult();
            events.Add(engineEvent);
            Report(engineEvent);
        });
        try
        {
            await updateTask.WaitAsync(cancellation);
        }
        catch (Exception failure)
            when (failure is OperationCanceledException or CommandException && cancellation.IsCancellationRequested)
        {
            await Task.WhenAny(updateTask, started.Task, clock.Delay(FirstEventTimeout, CancellationToken.None));
            await relay.InterruptAsync(" --exec-kind", $" --stack {stack.Name} ");
            await updateTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!updateTask.IsCompletedSuccessfully)
                throw new OperationCanceledException(
                    $"The update of the stack {stack.Name} was interrupted before it finished.", updateTask.Exception, cancellation);
        }
    }

    private void Report(EngineEvent engineEvent)
    {
        if (engineEvent.ResourcePreEvent?.Metadata is { } startedStep && PulumiEvents.IsChange(startedStep.Op))
            progress.Report(new(Name(startedStep), VerbOf(startedStep.Op)));
        else if (engineEvent.ResourceOutputsEvent?.Metadata is { } finishedStep && PulumiEvents.IsChange(finishedStep.Op))
            progress.Report(new(Name(finishedStep), "done", 1));
        else if (engineEvent.ResourceOperationFailedEvent?.Metadata is { } failed)
            progress.Report(new(Name(failed), "failed"));
        else if (engineEvent.DiagnosticEvent is { Severity: "error" or "warning", Ephemeral: not true } diagnostic)
            progress.Report(new(SourceName(diagnostic.Urn), diagnostic.Severity, Detail: diagnostic.Message.Trim()));
    }

    private static string VerbOf(OperationType operation) => operation switch
    {
        OperationType.CreateReplacement => "create the replacement",
        OperationType.DeleteReplaced => "delete the old resource",
        _ => $"{operation}".ToLowerInvariant(),
    };

    private static string SourceName(string? urn) => string.IsNullOrEmpty(urn) ? "pulumi" : urn.Split("::")[^1];

    private static string Name(StepEventMetadata step) => new PlannedStep(step.Urn, step.Type, step.Op).Name;
}
