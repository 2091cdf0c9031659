using Quorum.Provisioning;

namespace Quorum.Pipeline;

/// <param name="Changes">What was made, changed or removed, for the report.</param>
public sealed record ProvisionedInfra(ProvisionedCluster Cluster, IReadOnlyList<InfraChange> Changes);
