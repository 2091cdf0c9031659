using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Roll;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>WipeSlot</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WipeSlot(StageContext context, ProvisionedCluster cluster, string? name)
{
    public Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new(progress) }
            .RunAsync(new WipeSlotCommand(name), results => results.Of<RolledCluster>(), cancellation);

    public Task<StageOutcome> PreviewAsync(CancellationToken cancellation) =>
        new SingleRun(context, cluster) { DryRun = true }.RunAsync(new WipeSlotCommand(name), cancellation);
}
