using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Updates;

namespace Quorum.Pipeline;

/// <summary>Runs the command <c>PinAmi</c> for a program that was written against a release.</summary>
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
