using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>Provides the clients and settings that a run needs to work with the stack.</summary>
internal static class StackExtensions
{
    extension(StageContext context)
    {
        /// <summary>
        /// The checker that verifies that the cluster can work with a VPC, KMS key or AMI that the user supplies. A local cluster has no
        /// such checker, so the property is then null.
        /// </summary>
        public AccountCompatibility? Compatibility => context.Settings.Cloud == CloudKind.Aws
            ? new(context.Settings, context.Aws.Ec2, context.Aws.Kms)
            {
                Quota = new(context.Settings.Infra, context.Aws.Ec2, context.Aws.SigningClient),
            }
            : null;

        public StackClients StackClients() => Quorum.Base.Stack.StackClients.Of(context.Aws) with
        {
            HoldsClusterLock = context.Aws.GetLockCheck is not null,
            Facts = context.Facts,
        };

        /// <summary>
        /// Checks an externally managed VPC, KMS key or AMI early, for a command that creates resources before ProvisionInfra runs.
        /// </summary>
        public Task RequireCompatibleAccountAsync(
            ResourceGraph? stack, IProgress<StageProgress> progress, CancellationToken cancellation) =>
            stack is null ? Task.CompletedTask : context.Compatibility!.RequireAsync(stack, progress, cancellation);

        /// <summary>
        /// Returns the run's settings, adjusted to what the current IAM role is permitted to do. For example, Pulumi's refresh is turned
        /// off for the nightly role, which cannot read the stack's AWS resources.
        /// </summary>
        public async Task<QuorumSettings> StackSettingsAsync(CancellationToken cancellation)
        {
            if (context.Settings.Cloud == CloudKind.Local && context.Aws.RoleCredentials is null) return context.Settings;

            // The nightly workflow's IAM role cannot refresh the stack: it may read the Pulumi state, but not the AWS resources.
            var options = context.Settings.Provision with
            {
                AsDeployRole = await context.HasRoleAsync("deploy", cancellation),
                Refresh = context.Settings.Provision.Refresh && !await context.HasRoleAsync("nightly", cancellation),
            };
            return context.Settings with { Provision = options };
        }

        /// <param name="role">The short name of one of the stack's roles.</param>
        public async Task<bool> HasRoleAsync(string role, CancellationToken cancellation)
        {
            var caller = await context.Aws.Sts.GetCallerIdentityAsync(new(), cancellation);
            return caller.Arn.Contains($":assumed-role/{context.Settings.Infra.RoleName(role)}/", StringComparison.Ordinal);
        }

        /// <summary>Ensures that the embedded AWS of a local profile is responding and does not contain a different cluster.</summary>
        /// <returns>True if an outdated embedded AWS was replaced.</returns>
        public async Task<bool> CheckLocalCloudAsync(CancellationToken cancellation)
        {
            if (context.Settings.Cloud != CloudKind.Local) return false;

            LocalClusterName.Require(context.Settings);
            return await context.ConnectToLocalCloudAsync(cancellation);
        }
    }
}
