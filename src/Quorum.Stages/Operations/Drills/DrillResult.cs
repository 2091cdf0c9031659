using System.Globalization;
using System.Text.Json;
using Quorum.Operations.Roll.Proof;

namespace Quorum.Operations.Drills;

/// <summary>Result of one drill.</summary>
/// <param name="Slots">The slots struck.</param>
/// <param name="Noticed">The observed effect, e.g. <c>es-b1 restarted</c>. A drill without an effect proves nothing and fails.</param>
/// <param name="SecondsToGreen">Time until all nodes were back and the cluster green, measured from the end of the damage.</param>
/// <param name="FewestNodes">Fewest nodes in the cluster as any other node saw it.</param>
internal sealed record DrillResult(
    string Kind, IReadOnlyList<string> Slots, string Noticed, double HeldSeconds, double SecondsToGreen, int FewestNodes, ProofResult Proof)
{
    public string ToJson() => JsonSerializer.Serialize(this, DrillJson.Default.DrillResult);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"{Kind} drill on {string.Join(", ", Slots)}: {Noticed}{(HeldSeconds > 0 ? $"; the fault lasted {HeldSeconds:0} s" : "")}; "
            + $"the cluster was green with all its nodes {SecondsToGreen:0.0} s after the fault ended; {Proof}");
}
