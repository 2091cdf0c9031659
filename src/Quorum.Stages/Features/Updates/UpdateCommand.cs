using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Updates;

/// <summary>Updates the repository's files after <c>QuorumVersion</c> has changed.</summary>
internal sealed record UpdateCommand(string Root) : Command
{
    public override Effect Effect => Effect.ChangesThisMachine;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        Task.FromResult(new Update(Root).Run(dryRun: true));

    public override Task<StageOutcome> RunAsync(CommandRun run) =>
        Task.FromResult(new Update(Root).Run(dryRun: false));
}
