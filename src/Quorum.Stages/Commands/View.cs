using Quorum.Foundation;

namespace Quorum.Pipeline;

/// <summary>A command that only shows something. It has no line of its own, and leaves the last run's report as it is.</summary>
internal abstract record View : Command
{
    public sealed override Effect Effect => Effect.Reads;

    public sealed override Task<StageOutcome> PreviewAsync(CommandRun run) => RunAsync(run);

    public sealed override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        await ShowAsync(run);
        return StageOutcome.Unchanged(Name, "");
    }

    protected abstract Task ShowAsync(CommandRun run);
}
