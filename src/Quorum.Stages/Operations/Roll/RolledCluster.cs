using Quorum.Features.Status;
using Quorum.Operations.Roll.Proof;
using Quorum.Rollout.Reporting;

namespace Quorum.Operations.Roll;

/// <param name="Before">The cluster's status before the roll. It is null if no slot was rolled or the status could not be read.</param>
/// <param name="Proof">The result of the check for lost writes, or null if that check did not run.</param>
internal sealed record RolledCluster(RollReport? Report, ClusterStatus? Before, ProofResult? Proof);
