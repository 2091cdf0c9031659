using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.History;

/// <summary>Provides the configuration and secure settings that the next deployment would apply.</summary>
internal static class DesiredConfigurationExtensions
{
    extension(StageContext context)
    {
        /// <summary>
        /// The configuration that the checkout declares. It is read only once, so that a file edited during the roll is not recorded as
        /// deployed.
        /// </summary>
        public Configuration Desired => context.GetOrCreate(() => new Configuration(context.Settings));

        /// <summary>Returns the version of each of the team's current secure settings, without decrypting any value.</summary>
        public async Task<Dictionary<string, long>> SecretVersionsAsync(CancellationToken cancellation)
        {
            var names = new SecretNames(context.Settings.ParameterPath, context.Settings.ClusterName);
            var store = new SecretStore(context.Aws.Ssm, Redaction.Shared);
            var stored = await SecureSettings.ReadAsync(store, names, ElasticsearchVersion.Unknown, cancellation);
            return stored.Versions.Where(secret => !SecureSettings.IsQuorums(secret.Key)).ToDictionary();
        }

        /// <summary>Returns the stored secure settings that a deployment keeps off the nodes, because they were rolled back.</summary>
        public async Task<Dictionary<string, long>> WithheldSecretsAsync(CancellationToken cancellation)
        {
            var rejected = (await context.Deployed.ReadAsync(cancellation)).SecretsToWithhold();
            return rejected.Count == 0 ? [] : rejected.Intersect(await context.SecretVersionsAsync(cancellation)).ToDictionary();
        }
    }
}
