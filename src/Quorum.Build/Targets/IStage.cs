using Nuke.Common;
using Quorum.Build.Engine;

namespace Quorum.Build;

/// <summary>What the targets of every component share: the session of this run.</summary>
public interface IStage : IClusterParameters
{
    internal sealed BuildSession Session => QuorumRun.Session;

    [Parameter(
        "Plan, SmokeTestCluster, Smoke: an earlier result to compare with, "
        + "e.g. artifacts/smoke.json, which is the last run's")]
    sealed string? Since => TryGetValue(() => Since);
}
