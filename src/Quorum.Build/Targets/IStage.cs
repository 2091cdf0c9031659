using Nuke.Common;
using Quorum.Build.Engine;

namespace Quorum.Build;

/// <summary>The base of Quorum's target interfaces. It gives each target access to the shared state of the running build.</summary>
public interface IStage : IClusterParameters
{
    internal sealed BuildSession Session => QuorumRun.Session;

    [Parameter(
        "Plan, SmokeTestCluster, Smoke: an earlier result to compare with, "
        + "e.g. artifacts/smoke.json from the last run")]
    sealed string? Since => TryGetValue(() => Since);
}
