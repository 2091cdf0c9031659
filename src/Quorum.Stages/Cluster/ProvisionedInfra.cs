using Quorum.Provisioning;

namespace Quorum.Pipeline;

/// <param name="Changes">The resources that were created, changed or deleted, for the report.</param>
public sealed record ProvisionedInfra(ProvisionedCluster Cluster, IReadOnlyList<InfraChange> Changes);
