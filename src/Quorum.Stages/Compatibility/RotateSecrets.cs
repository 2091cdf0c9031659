using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Rotation;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>RotateSecrets</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RotateSecrets(StageContext context, ProvisionedCluster cluster)
{
    public Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new(progress) }
            .RunAsync(new RotateSecretsCommand(), results => results.Of<RolledCluster>(), cancellation);

    public Task<StageOutcome> PreviewAsync(CancellationToken cancellation) =>
        new SingleRun(context, cluster) { DryRun = true }.RunAsync(new RotateSecretsCommand(), cancellation);
}
