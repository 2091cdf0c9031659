using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Foundation;

namespace Quorum.Scenarios;

/// <summary>Runs a test's own code as a command, so that the test sees what the runner does around it.</summary>
internal record ProbeCommand(
    Func<CommandRun, Task> OnRun, Effect DeclaredEffect = Effect.ChangesCluster, bool UsesSharedFacts = true) : Command
{
    public override Effect Effect => DeclaredEffect;

    public override bool UsesFactCache => UsesSharedFacts;

    public override Advice ResumeCommand => Advice.To(Name);

    public override Task<WorkHandling> HandleUnfinishedWorkAsync(CommandRun run, WorkRecord earlier) =>
        Task.FromResult(WorkHandling.IsRefused);

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => RunAsync(run);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        await OnRun(run);
        return StageOutcome.Unchanged(Name, "done");
    }
}
