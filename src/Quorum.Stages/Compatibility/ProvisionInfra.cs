using System.ComponentModel;
using Quorum.Cluster;
using Quorum.Deploy;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Provisioning;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>ProvisionInfra</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ProvisionInfra(StageContext context)
{
    public Task<StageRun<ProvisionedInfra>> RunAsync(
        IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context) { Display = new(progress) }
            .RunAsync(new ProvisionInfraCommand(), results => results.Infra, cancellation);

    public Task<StageRun<IReadOnlyList<InfraChange>>> PreviewAsync(
        IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context) { Display = new(progress), DryRun = true }
            .RunAsync(new ProvisionInfraCommand(), results => results.Of<IReadOnlyList<InfraChange>>(), cancellation);
}
