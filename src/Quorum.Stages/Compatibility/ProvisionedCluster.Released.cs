using Quorum.Smoke;
using Quorum.Status;

namespace Quorum.Pipeline;

// These released members only forward to the capabilities, which the rest of the class does not know.
public sealed partial class ProvisionedCluster
{
    /// <summary>Reads the present state of every zone and slot. It changes nothing.</summary>
    public Task<ClusterStatus> StatusAsync(CancellationToken cancellation) => this.Status.ReadAsync(cancellation);

    /// <summary>
    /// Reads the status for a report's picture. Returns null when the cluster has not formed yet or cannot be read.
    /// </summary>
    public Task<ClusterStatus?> StatusOrNullAsync(CancellationToken cancellation) =>
        this.Status.ReadOrNullAsync(cancellation);
}
