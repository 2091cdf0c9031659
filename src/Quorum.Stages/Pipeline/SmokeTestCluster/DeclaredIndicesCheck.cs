using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Pipeline.SmokeTestCluster;

/// <summary>The smoke test's check that clients can use each declared index.</summary>
internal static class DeclaredIndicesCheck
{
    public static CheckResult Of(Reading<List<DiagnosedProblem>> faults)
    {
        var finding = faults.Judge(all => Finding.Of([.. all.Select(fault => $"{fault}")], "each is open, and takes writes"));
        var remedy = faults.Value is { } found ? Remedy.Join(found.Select(fault => fault.Next)) : Advice.Status;
        return CheckResult.Of("declared-indices", $"{remedy}", [finding]);
    }
}
