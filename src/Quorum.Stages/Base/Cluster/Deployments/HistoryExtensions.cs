using Quorum.Base.Clients.Git;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>Gives a run access to the record of what is deployed.</summary>
internal static class HistoryExtensions
{
    extension(StageContext context)
    {
        public DeployedStore Deployed =>
            context.GetOrCreate(() => new DeployedStore(context.Records, context.Settings, context.Clock, context.Aws));

        public RunLog Runs => context.GetOrCreate(() => new RunLog(context));

        public PartJournal Journal => new(context.Deployed, context.Settings);

        /// <summary>Reads the deployed state for a read-only command. Returns an empty record if the state cannot be read.</summary>
        public async Task<Deployed> ReadDeployedOrEmptyAsync(CancellationToken cancellation) =>
            (await context.ReadRecordOrEmptyAsync(cancellation)).Deployed;

        /// <inheritdoc cref="ReadDeployedOrEmptyAsync"/>
        public async Task<DeploymentRecord> ReadRecordOrEmptyAsync(CancellationToken cancellation)
        {
            var empty = new DeploymentRecord(new(), new());
            try
            {
                return await context.IsLocalCloudDownAsync(cancellation) ? empty : await context.Deployed.ReadRecordAsync(cancellation);
            }
            catch (StageException)
            {
                return empty;
            }
        }

        /// <summary>
        /// If the checkout may lack deployed changes, such as a hotfix, makes each suggested deployment begin with a switch to the deployed
        /// commit. Following the advice would otherwise undo those changes.
        /// </summary>
        public async Task PinAdviceToDeployedCommitAsync(CancellationToken cancellation)
        {
            var checkout = new Checkout(context.Settings.Root);
            if (Invocation.Current is not { Deployed: null } invocation || checkout.Head() is not { } head) return;

            var deployed = await context.ReadDeployedOrEmptyAsync(cancellation);
            DeployedPart?[] parts = [deployed.Stack, deployed.Nodes, deployed.Definitions, deployed.Logins];
            if (parts.Select(part => part?.Commit).OfType<DeployedCommit>().Distinct().All(IsCheckedOut)) return;

            invocation.Deployed = (await DeployedStatus.ReadAsync(context, cancellation))?.RepairCheckout;

            bool IsCheckedOut(DeployedCommit commit) =>
                commit.EditedCheckoutId is null && (commit.Id == head || checkout.HeadContains(commit.Id));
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
            var status = await DeployedStatus.ReadAsync(run.Context, run.Cancellation);
            run.Results.Cluster.Deployed = status;
            Invocation.Current?.Deployed = status?.RepairCheckout;
            return await run.ClusterAsync();
        }

        /// <summary>Returns the cluster, and prints the deployed commit and how far the repository is ahead of it.</summary>
        public async Task<ProvisionedCluster> AnnounceDeployedClusterAsync()
        {
            var cluster = await run.DeployedClusterAsync();
            if (run.Results.Cluster.Deployed is { } status) run.Output.Say($"{DeployedStatus.FactLabel}: {status.Text}");
            return cluster;
        }
    }
}
