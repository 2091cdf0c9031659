using System.ComponentModel;
using Quorum.Deploy;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Images;
using Quorum.Registry;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>PushToEcr</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PushToEcr(StageContext context, BuiltImage built)
{
    public static Task<StageOutcome> PreviewAsync(
        StageContext context, BuildImage build, CancellationToken cancellation) =>
        new SingleRun(context) { DryRun = true, Results = { Image = build.Image } }
            .RunAsync(new PushToEcrCommand(), cancellation);

    public Task<StageRun<PushedImage>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context) { Display = new(progress), Results = { Built = built } }
            .RunAsync(new PushToEcrCommand(), results => results.Pushed, cancellation);
}
