using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Stack.Graph;

namespace Quorum.Base.Cluster;

/// <summary>What the commands of a run have found out about the cluster and its stack.</summary>
internal sealed class ClusterResults
{
    /// <summary>The cluster that an earlier run provisioned.</summary>
    public ProvisionedCluster? Existing { get; set; }

    /// <summary>The cluster that this run has provisioned, without the slots that have left it since.</summary>
    public ProvisionedCluster? Updated { get; set; }

    public ProvisionedCluster? Newest => Updated ?? Existing;

    /// <summary>True once ProvisionInfra or its dry run has finished. It stays false if that stage is skipped.</summary>
    public bool IncludesTheStack { get; set; }

    /// <summary>The resources that ProvisionInfra has changed, or would change in a dry run.</summary>
    public IReadOnlyList<InfraChange> StackChanges { get; set; } = [];

    public DeployedStatus? Deployed { get; set; }
}
