using System.ComponentModel;
using Quorum.Deploy;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Images;
using Quorum.Registry;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>RollService</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RollService(StageContext context, ProvisionedCluster cluster, PushedImage image)
{
    public static Task<StageOutcome> PreviewAsync(
        StageContext context, BuildImage build, CancellationToken cancellation) =>
        new SingleRun(context) { DryRun = true, Results = { Image = build.Image } }
            .RunAsync(new RollServiceCommand(), cancellation);

    public Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new(progress), Results = { Pushed = image } }
            .RunAsync(new RollServiceCommand(), results => results.Of<RolledCluster>(), cancellation);
}
