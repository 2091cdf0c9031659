using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Local;

/// <summary>
/// Completes a profile's settings with values that the embedded AWS reports, such as the base image and the Docker platform. All commands
/// use this class, so that they generate identical task definitions.
/// </summary>
internal static class ResolvedSettings
{
    /// <exception cref="StageException">The embedded AWS has lost its Docker engine, or serves another region.</exception>
    public static QuorumSettings Of(QuorumSettings given, LocalCloudHealth health)
    {
        if (health.EngineError is { } error)
        {
            throw new StageException(
                $"The Docker engine that runs the local cluster does not respond: {error}",
                $"the nodes keep their data, so start Docker, then run {Advice.Rerun}");
        }

        if (health.Region is { } region && region != given.Region)
        {
            throw new StageException(
                $"The local cluster is in {region}, but DeployRegion is now {given.Region}. A cluster cannot change its region.",
                $"to keep the cluster, set DeployRegion to {region} in {ParameterFile.For(given.Profile)}, "
                    + $"or add the option: {Advice.Rerun.With("--deploy-region", region)}\n"
                    + $"or delete the cluster with all its data: {Advice.Forget}, then {Advice.Deploy}");
        }

        var baseImage = string.IsNullOrEmpty(health.BaseImage) ? given.BaseImage : health.BaseImage;
        return given.WithEnginePlatform(health.Platform) with { LocalRuntime = health.Runtime, BaseImage = baseImage };
    }
}
