using Quorum.Drills;
using Quorum.Smoke;

namespace Quorum.Testing;

/// <summary>What a trial on real nodes saw. It goes into <c>artifacts/containers.json</c>.</summary>
/// <param name="Seconds">The time of the roll itself. With null, the whole trial's time counts.</param>
internal sealed record Sight(string Saw, ProofResult? Proof = null, double? Seconds = null, DrillResult? Drill = null);
