using Quorum.Operations.Roll.Proof;

namespace Quorum.Testing;

/// <summary>The timings and the write proof's result for one restart of all nodes.</summary>
internal sealed record RollMeasurement(IReadOnlyList<RestartTimes> Sets, ProofResult Proof)
{
    public double Seconds => Sets.Sum(set => set.Seconds.Sum());
}
