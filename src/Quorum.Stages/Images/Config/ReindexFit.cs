using System.IO.Enumeration;
using System.Net;
using Quorum.Foundation;

namespace Quorum.Images.Config;

/// <summary>Holds the sources of a reindex against the firewall, which drops a connection without an answer.</summary>
internal static class ReindexFit
{
    private const string AlwaysOpen = "443";

    /// <returns>Null for another setting, and when the slots may be able to reach every source.</returns>
    public static Objection? Against(string setting, IEnumerable<string> values, string? reindexFrom)
    {
        if (setting != "reindex.remote.whitelist" || reindexFrom is null) return null;

        var sources = values.SelectMany(value => value.Split(',', StringSplitOptions.TrimEntries));
        var blocked = sources.Where(source => IsBlocked(source, reindexFrom)).ToList();
        if (blocked.Count == 0) return null;

        return new(
            Treatment.Kept,
            $"names {Words.List(blocked)}, which the slots' firewall blocks",
            $"set reindexFrom=ADDRESS:PORT in InfraOptions: {Advice.Docs("from-opensearch")}");
    }

    private static bool IsBlocked(string source, string reindexFrom)
    {
        if (source.Contains('$') || source.Split(':') is not [var host, var port]) return false;
        if (host == "localhost" || host.StartsWith("127.", StringComparison.Ordinal)) return false;
        if (FileSystemName.MatchesSimpleExpression(port, AlwaysOpen)) return false;
        if (reindexFrom.Split(':') is not [var openHost, var openPort]) return true;

        // A name may stand for the open address. Only the VPC's resolver knows.
        var isAnotherHost = IPAddress.TryParse(host, out _) && host != openHost;
        return isAnotherHost || !FileSystemName.MatchesSimpleExpression(port, openPort);
    }
}
