using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Cluster.Deployments;

/// <summary>Gives a run the record of what is deployed.</summary>
internal static class HistoryExtensions
{
    extension(StageContext context)
    {
        public DeployedStore Deployed =>
            context.Part(() => new DeployedStore(context.Records, context.Settings, context.Clock, context.Facts));

        /// <summary>Reads what is deployed for a command that only looks. It goes on without the record when that cannot be read.</summary>
        public async Task<Deployed> LookAtDeployedAsync(CancellationToken cancellation)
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
        /// Returns the cluster for a read-only command. From here on, advice to deploy means the commit that the cluster has.
        /// </summary>
        public async Task<ProvisionedCluster> DeployedClusterAsync()
        {
            var standing = await Standing.ReadAsync(run.Context, run.Cancellation);
            run.Results.Keep(standing);
            Invocation.Current?.Deployed = standing?.Mending;
            return await run.ClusterAsync();
        }

        /// <summary>Says which commit the cluster has, and how far the repository has moved on.</summary>
        public async Task<ProvisionedCluster> AnnounceDeployedClusterAsync()
        {
            var cluster = await run.DeployedClusterAsync();
            if (run.Results.Of<Standing>() is { } standing) run.Output.Say($"{Standing.Fact}: {standing.Text}");
            return cluster;
        }
    }
}
