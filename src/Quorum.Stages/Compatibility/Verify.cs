using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Verification;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>Verify</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Verify(StageContext context, ProvisionedCluster cluster)
{
    public Task<StageRun<VerifyResult>> RunAsync(
        bool write, IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new(progress), DryRun = !write }
            .RunAsync(new VerifyCommand(), results => results.Of<VerifyResult>(), cancellation);
}
