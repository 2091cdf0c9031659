using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Settings;
using Quorum.Stack.Company;

namespace Quorum.Stack;

/// <summary>Gives a run what it needs to reach the stack.</summary>
internal static class StackExtensions
{
    extension(StageContext context)
    {
        /// <summary>Null for a local profile, which has its account to itself.</summary>
        public AccountFit? Fit => context.Settings.Cloud == CloudKind.Aws ? new(context.Settings, context.Aws.Ec2, context.Aws.Kms) : null;

        public StackClients StackClients() => Quorum.Stack.StackClients.Of(context.Aws) with
        {
            HoldsClusterLock = context.Aws.Permit is not null,
            Facts = context.Facts,
        };

        /// <summary>Guards a command that makes something before ProvisionInfra has looked at the account.</summary>
        public Task RequireFitAsync(ResourceGraph? stack, IProgress<StageProgress> progress, CancellationToken cancellation) =>
            stack is null ? Task.CompletedTask : context.Fit!.RequireAsync(stack, progress, cancellation);

        /// <summary>Returns the settings with what the caller's role may do to the stack.</summary>
        public async Task<QuorumSettings> StackSettingsAsync(CancellationToken cancellation)
        {
            if (context.Settings.Cloud == CloudKind.Local && context.Aws.Role is null) return context.Settings;

            // The nightly role reads the state, but not the resources.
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

        /// <summary>Makes sure that the embedded AWS of a local profile answers, and that it holds no other cluster.</summary>
        /// <returns>True when an outdated one was replaced.</returns>
        public async Task<bool> CheckLocalCloudAsync(CancellationToken cancellation)
        {
            if (context.Settings.Cloud != CloudKind.Local) return false;

            LocalClusterName.Require(context.Settings);
            return await context.ReachLocalCloudAsync(cancellation);
        }
    }
}
