using Quorum.Smoke;
using Quorum.Status;

namespace Quorum.Pipeline;

// Public members from earlier Quorum releases, kept so that teams' builds still compile. Do not call them from the rest of this class: they
// forward to code that itself depends on the class.
public sealed partial class ProvisionedCluster
{
    /// <summary>Reads the current state of every zone and slot, without changing anything.</summary>
    public Task<ClusterStatus> StatusAsync(CancellationToken cancellation) => this.Status.ReadAsync(cancellation);

    /// <summary>
    /// Reads the status for the cluster diagram in a report. Returns null if the cluster has not formed yet or cannot be read.
    /// </summary>
    public Task<ClusterStatus?> StatusOrNullAsync(CancellationToken cancellation) =>
        this.Status.ReadOrNullAsync(cancellation);
}
