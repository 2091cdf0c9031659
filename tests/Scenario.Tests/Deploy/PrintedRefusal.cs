using System.Text.RegularExpressions;

namespace Quorum.Scenarios.Deploy;

/// <summary>Extracts the reason for a refusal from the output of a run.</summary>
internal static class PrintedRefusal
{
    /// <summary>Returns whether the plan, which reports every refusal, includes the one refusal that the deployment reports.</summary>
    public static bool Agree(string plan, string deploy)
    {
        // A plan prints "(rule NAME):" where a deployment prints "halted by NAME:".
        var failure = Regex.Replace(FailureIn(plan), @"\(rule ([\w-]+)\):", "by $1:");
        return failure.Contains(ReasonIn(deploy));
    }

    public static string ReasonIn(string deploy)
    {
        var rule = Regex.Match(deploy, @"(?<=halted by) [\w-]+:");
        var reason = rule.Success ? rule.Value : FailureIn(deploy).Split('\n')[0];
        Assert.NotEmpty(reason);
        return reason;
    }

    private static string FailureIn(string output) =>
        Regex.Match(output, @"(?ms)^\w+ (?:failed|stopped before it changed the cluster): (.+)").Groups[1].Value;
}
