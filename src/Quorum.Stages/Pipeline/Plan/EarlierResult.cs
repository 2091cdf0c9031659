using System.Text.Json;
using Quorum.Base.Running;

namespace Quorum.Pipeline.Plan;

/// <summary>
/// Reads the file that <c>--since</c> specifies. Returns null if no path is given, and reports an invalid file as an input error.
/// </summary>
internal static class EarlierResult
{
    public static KeptPlan? OfPlan(string root, string? path) => ResultFile.Read(
        root,
        path,
        PlanJson.Default.KeptPlan,
        "Plan",
        plan => plan is { Tag: not null, Graph.ValueKind: JsonValueKind.Object or JsonValueKind.Array });
}
