using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Quorum.Clients.Local;

namespace Quorum.Provisioning;

/// <summary>
/// The holder of the stack's lock, from the state backend's message: <c>created by root@host (pid 4711) at 2026-11-20T10:00:00Z</c>.
/// </summary>
public sealed partial record StackLock(string User, string Host, int Pid, DateTimeOffset? Since)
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

    /// <summary>
    /// Returns true if every lock belongs to an exited process of this user on this machine. Returns false if the holder of any lock cannot
    /// be parsed.
    /// </summary>
    public static bool AreAllOwnAndStale(string message)
    {
        var (user, host, _, _) = OfThisProcess(since: null);
        var own = FindAll(message).Count(held => held.IsOwnAndStale(user, host, Processes.IsAlive));
        return own > 0 && message.Contains($"locked by {own} lock(s)", StringComparison.Ordinal);
    }

    internal static StackLock OfThisProcess(DateTimeOffset? since)
    {
        // Use the same user and host names as Pulumi. Environment.MachineName would cut the host name at the first dot.
        var user = OperatingSystem.IsWindows() ? $@"{Environment.UserDomainName}\{Environment.UserName}" : Environment.UserName;
        return new(user, Dns.GetHostName(), Environment.ProcessId, since);
    }

    /// <summary>Returns true if this user created the lock on this machine, and its process is no longer running.</summary>
    public bool IsOwnAndStale(string user, string host, Func<int, bool> isAlive) => User == user && Host == host && !isAlive(Pid);

    public override string ToString() => $"{User}@{Host} (pid {Pid}){(Since is { } since ? $" since {since:u}" : "")}";

    [GeneratedRegex(@"created by (?<user>.+?)@(?<host>[^@\s]+) \(pid (?<pid>[0-9]{1,9})\)(?: at (?<since>\S+))?")]
    private static partial Regex Pattern();
}
