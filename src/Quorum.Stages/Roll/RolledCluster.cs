using Quorum.Rollout;
using Quorum.Smoke;

namespace Quorum.Pipeline;

/// <param name="Before">The cluster before the roll. It is null when nothing rolled or it could not be read.</param>
/// <param name="Proof">Null when no write proof was made.</param>
public sealed record RolledCluster(RollReport? Report, ClusterStatus? Before, ProofResult? Proof)
{
    /// <summary>The cluster without the slots that have left. It is null after a stage that removes none.</summary>
    public ProvisionedCluster? After { get; init; }
}
