using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Cluster;

/// <summary>Gives a run access to its cluster, the cluster's lock, and the state that Quorum stores in SSM.</summary>
internal static class ClusterExtensions
{
    extension(RunResults results)
    {
        public ClusterResults Cluster => results.Section<ClusterResults>();
    }

    extension(CommandRun run)
    {
        /// <summary>Returns the cluster that this run provisioned, or otherwise looks up the existing cluster.</summary>
        public async Task<ProvisionedCluster> ClusterAsync()
        {
            if (run.Results.Cluster.Newest is { } known) return known;

            var found = await run.Context.FindClusterAsync(run.Cancellation);
            if (!run.DeploysTheCheckout) await run.Context.PinAdviceToDeployedCommitAsync(run.Cancellation);
            return run.Results.Cluster.Existing = found;
        }
    }

    extension(StageContext context)
    {
        public ClusterLock Lock => context.GetOrCreate(() => new ClusterLock(context));

        public SsmRollStore Store =>
            new(context.Aws.Ssm, context.Settings.ParameterPath) { Lock = RollPolicies.For(context.Settings).Lock };

        public ProvisionStage CreateProvisionStage(
            PlanCheck? check = null, StackKeeping? adjustSettings = null, PlanCheck? beforeUpdate = null) =>
            new(context.Clock, check: check, keep: adjustSettings)
            {
                Clients = context.StackClients,
                BeforeUpdate = beforeUpdate,
                Compatibility = context.Compatibility,
                ReplacedVolumeFinder = new(() => context.Aws.Ec2, context.Settings),
                VolumeFinder = new(() => context.Aws.Ec2, context.Settings, new OtherCopies(context).HasAllShardsWithoutAsync),
                SurvivesLossOf = new OtherCopies(context).HasAllShardsWithoutAsync,
            };

        /// <summary>Checks that the Pulumi stack belongs to this cluster, for a command that does not otherwise read the cluster.</summary>
        /// <returns>The stack's resources, or null if the stack cannot be read or is not on real AWS.</returns>
        public async Task<ResourceGraph?> RefuseWrongStackAsync(CancellationToken cancellation)
        {
            try
            {
                if (context.Settings.Cloud != CloudKind.Aws) return null;

                return (await context.CreateProvisionStage().ReadAsync(context.Settings, cancellation)).Graph;
            }
            catch (StageException failure) when (failure is not WrongStackException)
            {
                // An unreadable stack is ignored, because the calling commands must also work without access to Pulumi's state.
                return null;
            }
        }

        /// <summary>Returns the cluster that an earlier run provisioned.</summary>
        /// <exception cref="StageException">Nothing is provisioned yet, or the embedded AWS is not running.</exception>
        public async Task<ProvisionedCluster> FindClusterAsync(CancellationToken cancellation)
        {
            await context.CheckLocalCloudAsync(cancellation);
            var outputs = await context.CreateProvisionStage().ReadOutputsAsync(context.Settings, cancellation);
            var cluster = new ProvisionedCluster(context, outputs);
            if (context.HasRestartedLocalCloud) await RestartedNodes.AwaitAsync(cluster, cancellation);
            return cluster;
        }
    }
}
