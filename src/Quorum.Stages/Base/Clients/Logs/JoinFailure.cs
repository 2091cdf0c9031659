using System.Text.RegularExpressions;

namespace Quorum.Base.Clients.Logs;

/// <summary>
/// The reason why a running node has not joined the cluster, according to its log. The log is the only source, because such a node rejects
/// all logins when security is enabled.
/// </summary>
/// <param name="DataClusterUuid">
/// The cluster UUID in the node's data, if the node was rejected for belonging to a different cluster.
/// </param>
/// <param name="IsEmpty">The node has never been in a cluster.</param>
internal sealed partial record JoinFailure(bool FindsNoMaster, string? DataClusterUuid, bool IsEmpty, string? Cause)
{
    public static JoinFailure Read(IEnumerable<string> log)
    {
        // Read backwards, and stop at the point where the node last had a master.
        var lines = log.Reverse().TakeWhile(line => !JoinedPattern.IsMatch(line)).ToList();
        var noMasterLine = lines.Find(line => line.Contains("master not discovered", StringComparison.Ordinal));

        // Also look for rejected joins. Each logs a stack trace every second, which can push "master not discovered" out of the log's tail.
        var rejectedJoin = lines.Select(line => RejectedJoinPattern.Match(line)).FirstOrDefault(match => match.Success);

        var cause = ExitLog.Cause(Enumerable.Reverse(lines));
        if (noMasterLine is not null) cause ??= "it finds no master";

        return new(
            FindsNoMaster: noMasterLine is not null || rejectedJoin is not null,
            DataClusterUuid: rejectedJoin?.Groups["uuid"].Value,
            IsEmpty: noMasterLine?.Contains("has not previously joined a bootstrapped", StringComparison.Ordinal) == true,
            cause);
    }

    [GeneratedRegex(@"master node changed \{previous \[[^\]]*\], current \[\{")]
    private static partial Regex JoinedPattern { get; }

    [GeneratedRegex(@"(previously joined a cluster with UUID \[|than local cluster uuid )(?<uuid>[\w-]+)")]
    private static partial Regex RejectedJoinPattern { get; }
}
