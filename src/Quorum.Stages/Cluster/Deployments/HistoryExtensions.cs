using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Cluster.Deployments;

/// <summary>Gives a run access to the record of what is deployed.</summary>
internal static class HistoryExtensions
{
    extension(StageContext context)
    {
        public DeployedStore Deployed =>
            context.Part(() => new DeployedStore(context.Records, context.Settings, context.Clock, context.Facts));

        /// <summary>Reads the deployed state for a read-only command. Returns an empty record if the state cannot be read.</summary>
        public async Task<Deployed> ReadDeployedOrEmptyAsync(CancellationToken cancellation)
        {
            try
            {
                return await context.IsLocalCloudDownAsync(cancellation) ? new() : await context.Deployed.ReadAsync(cancellation);
            }
            catch (StageException)
            {
                return new();
            }
        }
    }

    extension(CommandRun run)
    {
        /// <summary>
        /// Returns the cluster for a read-only command, and remembers which commit is deployed. If the command later suggests <c>Deploy</c>
        /// as a repair, it names that commit, so that the repair brings no new changes.
        /// </summary>
        public async Task<ProvisionedCluster> DeployedClusterAsync()
        {
            var standing = await DeployedStatus.ReadAsync(run.Context, run.Cancellation);
            run.Results.Keep(standing);
            Invocation.Current?.Deployed = standing?.RepairCheckout;
            return await run.ClusterAsync();
        }

        /// <summary>Returns the cluster, and prints the deployed commit and how far the repository is ahead of it.</summary>
        public async Task<ProvisionedCluster> AnnounceDeployedClusterAsync()
        {
            var cluster = await run.DeployedClusterAsync();
            if (run.Results.Of<DeployedStatus>() is { } standing) run.Output.Say($"{DeployedStatus.Fact}: {standing.Text}");
            return cluster;
        }
    }
}
