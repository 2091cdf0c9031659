using Quorum.Smoke;
using Quorum.Status;

namespace Quorum.Pipeline;

// These members are kept for compatibility. They forward to higher-level code that the rest of the class must not depend on.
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
