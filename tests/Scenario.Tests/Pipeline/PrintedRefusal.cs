using System.Text.RegularExpressions;

namespace Quorum.Scenarios.Pipeline;

/// <summary>Extracts the reason for a refusal from the output of a run.</summary>
internal static class PrintedRefusal
{
    /// <summary>Returns whether the plan, which reports every refusal, includes the one refusal that the deployment reports.</summary>
    public static bool HaveSameReason(string planOutput, string deployOutput)
    {
        // A plan prints "(rule NAME):" where a deployment prints "halted by NAME:".
        var failure = Regex.Replace(FailureIn(planOutput), @"\(rule ([\w-]+)\):", "by $1:");
        return failure.Contains(ReasonIn(deployOutput));
    }

    public static string ReasonIn(string deployOutput)
    {
        var rule = Regex.Match(deployOutput, @"(?<=halted by) [\w-]+:");
        var reason = rule.Success ? rule.Value : FailureIn(deployOutput).Split('\n')[0];
        Assert.NotEmpty(reason);
        return reason;
    }

    private static string FailureIn(string output) =>
        Regex.Match(output, @"(?ms)^\w+ (?:failed|stopped before it changed the cluster): (.+)").Groups[1].Value;
}
