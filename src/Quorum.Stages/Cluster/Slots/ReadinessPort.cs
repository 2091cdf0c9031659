using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Rollout;

namespace Quorum.Cluster.Slots;

/// <summary>
/// Works around a problem in some Elasticsearch versions: restoring the global state closes every node's readiness port until another
/// master is elected, which leaves the load balancer without healthy targets. The port stays open if the master has a file-based settings
/// file, even an empty one.
/// </summary>
internal static class ReadinessPort
{
    public const string Setting = "readiness.port";

    /// <summary>The variable that makes the container's entry point write the file-based settings file.</summary>
    public const string FileVariable = "QUORUM_FILE_SETTINGS";

    public static bool NeedsFile(ElasticsearchVersion version)
    {
        var firstAffected = new ElasticsearchVersion(8, 14, 0);
        var firstFixed = version.Major == 8 ? new ElasticsearchVersion(8, 19, 8) : new ElasticsearchVersion(9, 2, 2);
        return version >= firstAffected && version < firstFixed;
    }

    /// <summary>Checks that restoring a snapshot's global state will not close the nodes' readiness ports.</summary>
    /// <exception cref="StageException">A master-eligible node runs an Elasticsearch version that has this bug, and was deployed before
    /// Quorum had a workaround.</exception>
    public static async Task RequireSafeAsync(EcsClusterReader ecs, InfraOutputs infra, CancellationToken cancellation)
    {
        var masters = await ecs.ServicesAsync(infra.MasterEligible.Select(slot => slot.Name), cancellation);
        foreach (var service in masters)
        {
            var definition = await ecs.DefinitionAsync(service.TaskDefinition, cancellation);
            var container = TaskDefinitionSpec.ContainerOf(definition);
            var label = container?.DockerLabels?.GetValueOrDefault(TaskDefinitionSpec.VersionLabel);
            var version = ElasticsearchVersion.Parse(label ?? "");
            var variables = (container?.Environment ?? []).Select(variable => variable.Name).ToList();
            if (NeedsFile(version) && variables.Contains(Setting) && !variables.Contains(FileVariable))
                throw new StageException(
                    $"On Elasticsearch {version}, restoring the global state would take every node "
                        + "out of the load balancer. Nothing was changed.",
                    $"deploy first, which gives the nodes a settings file that prevents this: {Advice.Deploy}, then {Advice.Again}");
        }
    }
}
