using Quorum.Build.Engine;

namespace Quorum.Build;

/// <summary>The base of Quorum's target interfaces. It gives each target access to the shared state of the running build.</summary>
public interface IStage : IClusterParameters
{
    internal sealed BuildSession Session => QuorumRun.Session;

    [Parameter(
        "Logs, Plan, SmokeTestCluster, Smoke: for Logs, how far to look back, e.g. 6h. For the others, "
        + "an earlier run's result file to compare with, e.g. artifacts/plan.json or artifacts/smoke.json")]
    sealed string? Since => TryGetValue(() => Since);
}
