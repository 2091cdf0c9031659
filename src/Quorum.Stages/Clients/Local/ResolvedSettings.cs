using Quorum.Local;
using Quorum.Settings;

namespace Quorum.Clients.Local;

/// <summary>
/// Fills in the settings that only the running embedded AWS knows. Every command gets them from here, so that no two
/// commands make different task definitions for one cluster.
/// </summary>
internal static class ResolvedSettings
{
    public static QuorumSettings Of(QuorumSettings given, LocalCloudHealth health)
    {
        var baseImage = string.IsNullOrEmpty(health.BaseImage) ? given.BaseImage : health.BaseImage;
        return given.OnEngineOf(health.Platform) with { LocalRuntime = health.Runtime, BaseImage = baseImage };
    }
}
