using Quorum.Base.Clients.Internet;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Images.Pinning;

/// <summary>Writes the base image's current digest into its lock file.</summary>
internal sealed record PinBaseImageCommand : Command
{
    public override Effect Effect => Effect.ChangesThisMachine;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => PinAsync(run, write: false);

    public override Task<StageOutcome> RunAsync(CommandRun run) => PinAsync(run, write: true);

    private static Task<StageOutcome> PinAsync(CommandRun run, bool write) =>
        new BasePinner(new(CaBundle.Handler()), run.Context.Clock).RunAsync(run.Settings, run.Cancellation, write);
}
