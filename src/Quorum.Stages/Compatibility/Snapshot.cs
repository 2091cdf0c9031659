using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Snapshots;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>Snapshot</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Snapshot(StageContext context, ProvisionedCluster cluster, bool checksums = false)
{
    public static StageOutcome Preview(StageContext context) => new SnapshotCommand(false).Preview(context.Settings);

    public Task<StageOutcome> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new(progress) }
            .RunAsync(new SnapshotCommand(checksums), cancellation);
}
