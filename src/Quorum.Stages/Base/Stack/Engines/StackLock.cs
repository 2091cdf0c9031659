using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Quorum.Base.Stack.Engines;

/// <summary>
/// The holder of the stack's lock, from the state backend's message: <c>created by root@host (pid 4711) at 2026-11-20T10:00:00Z</c>.
/// </summary>
internal sealed partial record StackLock(string User, string Host, int Pid, DateTimeOffset? Since)
{
    /// <summary>Returns every lock holder that the message lists.</summary>
    public static IReadOnlyList<StackLock> FindAll(string message) =>
    [
        .. Pattern().Matches(message).Select(match => new StackLock(
            match.Groups["user"].Value,
            match.Groups["host"].Value,
            int.Parse(match.Groups["pid"].Value, CultureInfo.InvariantCulture),
            DateTimeOffset.TryParse(match.Groups["since"].Value, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at)
                ? at
                : null)),
    ];

    internal static StackLock OfThisProcess(DateTimeOffset? since)
    {
        // Use the same user and host names as Pulumi. Environment.MachineName would cut the host name at the first dot.
        var user = OperatingSystem.IsWindows() ? $@"{Environment.UserDomainName}\{Environment.UserName}" : Environment.UserName;
        return new(user, Dns.GetHostName(), Environment.ProcessId, since);
    }

    public override string ToString() => $"{User}@{Host} (pid {Pid}){(Since is { } since ? $" since {since:u}" : "")}";

    [GeneratedRegex(@"created by (?<user>.+?)@(?<host>[^@\s]+) \(pid (?<pid>[0-9]{1,9})\)(?: at (?<since>\S+))?")]
    private static partial Regex Pattern();
}
