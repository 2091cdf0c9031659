using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// Works around an Elasticsearch bug by giving the nodes a <c>config/operator/settings.json</c> with no settings. Without that file, some
/// versions close every node's readiness port when a snapshot's global state is restored. The load balancer then has no healthy targets.
/// </summary>
internal static class ReadinessPort
{
    public const string Setting = "readiness.port";

    /// <summary>
    /// The environment variable that makes the container create <c>config/operator/settings.json</c>. Without that file, some Elasticsearch
    /// versions close the readiness port when a snapshot's global state is restored.
    /// </summary>
    public const string FileSettingsVariable = "QUORUM_FILE_SETTINGS";

    public static bool NeedsSettingsFile(ElasticsearchVersion version)
    {
        var firstAffected = new ElasticsearchVersion(8, 14, 0);
        var firstFixed = version.Major == 8 ? new ElasticsearchVersion(8, 19, 8) : new ElasticsearchVersion(9, 2, 2);
        return version >= firstAffected && version < firstFixed;
    }

    /// <summary>
    /// Guards against a bug in some Elasticsearch versions, which close every node's readiness port when a snapshot's global state is
    /// restored.
    /// </summary>
    /// <exception cref="StageException">A master-eligible node runs an affected version without Quorum's workaround.</exception>
    public static async Task RequireSafeGlobalRestoreAsync(EcsClusterReader ecs, InfraOutputs infra, CancellationToken cancellation)
    {
        var masters = await ecs.ServicesAsync(infra.MasterEligible.Select(slot => slot.Name), cancellation);
        foreach (var service in masters)
        {
            var definition = await ecs.DefinitionAsync(service.TaskDefinition, cancellation);
            var container = TaskDefinitionSpec.ContainerOf(definition);
            var version = TaskDefinitionSpec.VersionOf(definition);
            var variables = (container?.Environment ?? []).Select(variable => variable.Name).ToList();
            if (NeedsSettingsFile(version) && variables.Contains(Setting) && !variables.Contains(FileSettingsVariable))
                throw new StageException(
                    $"On Elasticsearch {version}, restoring the global state would take every node "
                        + "out of the load balancer, because a bug in that version closes the health check port. Nothing was changed.",
                    $"deploy first, which automatically adds a workaround to the nodes: {Advice.Deploy}, then {Advice.Rerun}");
        }
    }
}
