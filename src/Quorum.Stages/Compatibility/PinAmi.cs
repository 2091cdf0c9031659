using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Updates;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>PinAmi</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PinAmi(StageContext context)
{
    public Task<StageOutcome> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context) { Display = new(progress) }
            .RunAsync(new PinAmiCommand(), cancellation);

    public Task<StageOutcome> PreviewAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context) { Display = new(progress), DryRun = true }
            .RunAsync(new PinAmiCommand(), cancellation);
}
