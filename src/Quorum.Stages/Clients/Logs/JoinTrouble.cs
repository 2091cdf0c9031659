using System.Text.RegularExpressions;

namespace Quorum.Clients.Logs;

/// <summary>
/// What the log of a running node says of its search for a master. With security on, such a node accepts no login, so
/// its log is the only source.
/// </summary>
/// <param name="DataOf">The UUID of the cluster that its data belongs to, when another cluster has refused it.</param>
/// <param name="IsEmpty">The node has never been in a cluster.</param>
internal sealed partial record JoinTrouble(bool FindsNoMaster, string? DataOf, bool IsEmpty, string? Cause)
{
    public static JoinTrouble Read(IEnumerable<string> log)
    {
        // Only the lines since the node last had a master count. The newest comes first.
        var lines = log.Reverse().TakeWhile(line => !Joined.IsMatch(line)).ToList();
        var searching = lines.Find(line => line.Contains("master not discovered", StringComparison.Ordinal));

        // A refusal comes each second with its stack trace, and pushes the search out of the last lines.
        var refused = lines.Select(line => Refused.Match(line)).FirstOrDefault(match => match.Success);

        var cause = LastWords.Cause(Enumerable.Reverse(lines));
        if (searching is not null) cause ??= "it finds no master";

        return new(
            FindsNoMaster: searching is not null || refused is not null,
            DataOf: refused?.Groups["uuid"].Value,
            IsEmpty: searching?.Contains("has not previously joined a bootstrapped", StringComparison.Ordinal) == true,
            cause);
    }

    [GeneratedRegex(@"master node changed \{previous \[[^\]]*\], current \[\{")]
    private static partial Regex Joined { get; }

    [GeneratedRegex(@"(previously joined a cluster with UUID \[|than local cluster uuid )(?<uuid>[\w-]+)")]
    private static partial Regex Refused { get; }
}
