using Quorum.Operations.Drills;
using Quorum.Operations.Roll.Proof;

namespace Quorum.Testing;

/// <summary>The observations of an end-to-end test on real nodes. They are written to <c>artifacts/containers.json</c>.</summary>
/// <param name="Seconds">The duration of the roll alone, or null to use the duration of the entire test.</param>
internal sealed record EndToEndResult(string Saw, ProofResult? Proof = null, double? Seconds = null, DrillResult? Drill = null);
