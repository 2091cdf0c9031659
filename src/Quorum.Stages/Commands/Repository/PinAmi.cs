using Quorum.Foundation;
using Quorum.Provisioning.Pinning;

namespace Quorum.Pipeline;

/// <summary>Pins the AMI of the slots.</summary>
internal sealed record PinAmiCommand : Command
{
    public override Effect Effect => Effect.ChangesThisMachine;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => new PinAmi(run.Context).PreviewAsync(run.Progress, run.Cancellation);

    public override Task<StageOutcome> RunAsync(CommandRun run) => new PinAmi(run.Context).RunAsync(run.Progress, run.Cancellation);
}

/// <summary>Writes the AMI that AWS recommends into the lock file.</summary>
public sealed class PinAmi(StageContext context)
{
    public Task<StageOutcome> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        PinAsync(write: true, progress, cancellation);

    public async Task<StageOutcome> PreviewAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        await LocalUp.IsNeededAsync(context, cancellation)
            ? StageOutcome.Planned(nameof(PinAmi), "would write the recommended AMI: the embedded AWS does not run, so it cannot be asked")
            : await PinAsync(write: false, progress, cancellation);

    private async Task<StageOutcome> PinAsync(bool write, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await context.RequireAccountOnAwsAsync(progress, cancellation);
        return await new AmiPinner(context.Aws.Ssm, context.Clock).RunAsync(context.Settings, cancellation, write);
    }
}
