using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;

namespace Quorum.Base.Cluster;

/// <summary>Passes the cluster's description from one command of a run to the later commands.</summary>
internal static class ClusterResults
{
    extension(RunResults results)
    {
        public ProvisionedInfra? Infra
        {
            get => results.Of<ProvisionedInfra>();
            set => results.Store(value);
        }

        /// <summary>The cluster that an earlier run provisioned. Null until a command has read it.</summary>
        public ProvisionedCluster? ExistingCluster
        {
            get => results.Of<ProvisionedCluster>();
            set => results.Store(value);
        }

        /// <summary>The newest description of the cluster that this run has.</summary>
        public ProvisionedCluster? Cluster => results.Of<ReshapedCluster>()?.Cluster ?? results.Infra?.Cluster ?? results.ExistingCluster;
    }

    extension(CommandRun run)
    {
        /// <summary>Returns the cluster that this run provisioned, or otherwise looks up the existing cluster.</summary>
        public async Task<ProvisionedCluster> ClusterAsync()
        {
            if (run.Results.Cluster is { } known) return known;

            var found = await run.Context.FindClusterAsync(run.Cancellation);
            if (!run.DeploysTheCheckout) await run.Context.PinAdviceToDeployedCommitAsync(run.Cancellation);
            return run.Results.ExistingCluster = found;
        }
    }
}

/// <summary>The cluster without the slots that have left it in this run.</summary>
internal sealed record ReshapedCluster(ProvisionedCluster Cluster);
