using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Operations.Roll;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>Previews the stack each time that it runs. The previews of Quorum's own commands share one result in a run.</summary>
internal sealed record StackPreviewCommand : Command
{
    public override Effect Effect => Effect.Reads;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => RunAsync(run);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        await new StackUpdate(run.Context, run.Progress).PlanAsync(run.Cancellation);
        return StageOutcome.Unchanged(Name, "previewed the stack");
    }
}
