using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Roll.Back;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>Rollback</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Rollback(StageContext context, ProvisionedCluster cluster, bool ecsAlone = false)
{
    public Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new(progress) }
            .RunAsync(new RollbackCommand(ecsAlone), results => results.Of<RolledCluster>(), cancellation);

    public Task<StageOutcome> PreviewAsync(CancellationToken cancellation) =>
        new SingleRun(context, cluster) { DryRun = true }.RunAsync(new RollbackCommand(ecsAlone), cancellation);
}
