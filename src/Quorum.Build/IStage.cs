using Quorum.Build.Engine;

namespace Quorum.Build;

/// <summary>The base of Quorum's target interfaces. It gives each target access to the shared state of the running build.</summary>
public interface IStage : IClusterParameters
{
    internal sealed BuildSession Session => QuorumRun.Session;

    [Parameter(
        "Plan, SmokeTestCluster, Smoke: shows what has changed since an earlier run; "
        + "pass that run's result file, e.g. artifacts/plan.json or artifacts/smoke.json")]
    sealed string? Since => TryGetValue(() => Since);
}
