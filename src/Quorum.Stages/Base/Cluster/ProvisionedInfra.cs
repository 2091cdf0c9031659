using Quorum.Base.Stack.Graph;

namespace Quorum.Base.Cluster;

/// <param name="Changes">The resources that were created, changed or deleted, for the report.</param>
internal sealed record ProvisionedInfra(ProvisionedCluster Cluster, IReadOnlyList<InfraChange> Changes);
