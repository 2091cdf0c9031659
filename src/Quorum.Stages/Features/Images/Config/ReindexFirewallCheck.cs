using System.IO.Enumeration;
using System.Net;
using Quorum.Foundation;

namespace Quorum.Features.Images.Config;

/// <summary>
/// Checks that the firewall lets the nodes reach the sources of a remote reindex. The firewall drops blocked connections silently.
/// </summary>
internal static class ReindexFirewallCheck
{
    private const string AlwaysOpenPorts = "443";

    /// <returns>
    /// A warning if the setting is <c>reindex.remote.whitelist</c> and lists a remote cluster that the nodes' firewall blocks. Otherwise
    /// null.
    /// </returns>
    public static SettingProblem? Check(string setting, IEnumerable<string> values, string? reindexFrom)
    {
        if (setting != "reindex.remote.whitelist" || reindexFrom is null) return null;

        var sources = values.SelectMany(value => value.Split(',', StringSplitOptions.TrimEntries));
        var blocked = sources.Where(source => IsBlocked(source, reindexFrom)).ToList();
        if (blocked.Count == 0) return null;

        return new(
            SettingHandling.Kept,
            $"lists {Words.List(blocked)}, which the slots' firewall blocks",
            $"set \"reindexFrom\": \"ADDRESS:PORT\" in InfraOptions: {Advice.Docs("from-opensearch")}");
    }

    private static bool IsBlocked(string source, string reindexFrom)
    {
        if (source.Contains('$') || source.Split(':') is not [var host, var port]) return false;
        if (host == "localhost" || host.StartsWith("127.", StringComparison.Ordinal)) return false;
        if (FileSystemName.MatchesSimpleExpression(port, AlwaysOpenPorts)) return false;
        if (reindexFrom.Split(':') is not [var openHost, var openPort]) return true;

        // Compare the reindex source with the firewall's allowed address only if the source is an IP address. A host name is accepted,
        // because inside the VPC it may resolve to the allowed address.
        var isAnotherHost = IPAddress.TryParse(host, out _) && host != openHost;
        return isAnotherHost || !FileSystemName.MatchesSimpleExpression(port, openPort);
    }
}
