using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Roll;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>RefreshInstances</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RefreshInstances(StageContext context, ProvisionedCluster cluster)
{
    public Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new(progress) }
            .RunAsync(new RefreshInstancesCommand(), results => results.Of<RolledCluster>(), cancellation);

    public Task<StageOutcome> PreviewAsync(CancellationToken cancellation) =>
        new SingleRun(context, cluster) { DryRun = true }.RunAsync(new RefreshInstancesCommand(), cancellation);
}
