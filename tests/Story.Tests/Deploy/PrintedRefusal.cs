using System.Text.RegularExpressions;

namespace Quorum.Stories.Deploy;

/// <summary>Reads from the output of a run why it was refused.</summary>
internal static class PrintedRefusal
{
    /// <summary>A plan reports every refusal, and a deployment only the first.</summary>
    public static bool Agree(string plan, string deploy) => FailureIn(plan).Contains(ReasonIn(deploy));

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
