using Quorum.Base.Running;
using Quorum.Base.Stack.Pinning;
using Quorum.Features.Verification;
using Quorum.Foundation;

namespace Quorum.Features.Updates;

/// <summary>Writes the AMI that AWS recommends for the slots into the lock file.</summary>
internal sealed record PinAmiCommand : Command
{
    public override Effect Effect => Effect.ChangesThisMachine;

    public override Task<StageOutcome> RunAsync(CommandRun run) => PinAsync(run, write: true);

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        if (!await run.Context.IsLocalCloudDownAsync(run.Cancellation)) return await PinAsync(run, write: false);

        const string why = "its id is unknown, because the embedded AWS is not running";
        return StageOutcome.Planned(Name, $"would write the recommended AMI: {why}");
    }

    private static async Task<StageOutcome> PinAsync(CommandRun run, bool write)
    {
        await run.Context.CheckAccountOnAwsAsync(run.Progress, run.Cancellation);
        var pinner = new AmiPinner(run.Context.Aws.Ssm, run.Context.Clock);
        return await pinner.RunAsync(run.Settings, run.Cancellation, write);
    }
}
