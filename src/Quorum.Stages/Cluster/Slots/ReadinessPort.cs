using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Rollout;

namespace Quorum.Cluster.Slots;

/// <summary>
/// In some versions, a restore of the global state closes the readiness port of every node until another master is
/// elected, so the load balancer has no healthy target. It stays open when the master has a file of file-based
/// settings, even an empty one.
/// </summary>
internal static class ReadinessPort
{
    public const string Setting = "readiness.port";

    /// <summary>Makes the entry point write that file.</summary>
    public const string FileVariable = "QUORUM_FILE_SETTINGS";

    public static bool NeedsFile(ElasticsearchVersion version)
    {
        var firstAffected = new ElasticsearchVersion(8, 14, 0);
        var firstFixed = version.Major == 8 ? new ElasticsearchVersion(8, 19, 8) : new ElasticsearchVersion(9, 2, 2);
        return version >= firstAffected && version < firstFixed;
    }

    /// <exception cref="StageException">An earlier release of Quorum deployed a master that needs the file.</exception>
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
                    $"{Advice.Deploy} gives the nodes a file that prevents it; then {Advice.Again}");
        }
    }
}
