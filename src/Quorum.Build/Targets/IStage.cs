using Nuke.Common;
using Quorum.Build.Engine;

namespace Quorum.Build;

/// <summary>Gives the targets of every component access to this run's session.</summary>
public interface IStage : IClusterParameters
{
    internal sealed BuildSession Session => QuorumRun.Session;

    [Parameter(
        "Plan, SmokeTestCluster, Smoke: an earlier result to compare with, "
        + "e.g. artifacts/smoke.json from the last run")]
    sealed string? Since => TryGetValue(() => Since);
}
