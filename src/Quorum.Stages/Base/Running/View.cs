using Quorum.Foundation;

namespace Quorum.Base.Running;

/// <summary>A read-only command that only displays information.</summary>
internal abstract record View : Command
{
    public sealed override Effect Effect => Effect.Reads;

    public sealed override bool IsView => true;

    public sealed override Task<StageOutcome> PreviewAsync(CommandRun run) => RunAsync(run);

    public sealed override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        await ShowAsync(run);
        return StageOutcome.Unchanged(Name, "");
    }

    protected abstract Task ShowAsync(CommandRun run);
}
