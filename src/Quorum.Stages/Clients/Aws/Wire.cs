using Quorum.Foundation;

namespace Quorum.Clients.Aws;

/// <summary>The last handler of a client. A rehearsal puts its own there, so that it needs no sockets.</summary>
internal static class Wire
{
    /// <summary>Gets the CAs that the client trusts, as PEM. It is null except in a rehearsal's own process.</summary>
    public static Func<string?, HttpMessageHandler>? Rehearsed { get; set; }

    /// <summary>Times the pauses between calls to AWS. A rehearsal in virtual time sets its own.</summary>
    public static IClock Clock { get; set; } = SystemClock.Instance;

    /// <summary>An <c>HttpClient</c> knows only the real clock, so in virtual time it gets no limit.</summary>
    public static TimeSpan Limit(TimeSpan real) => Rehearsed is null ? real : Timeout.InfiniteTimeSpan;

    public static HttpMessageHandler Through(HttpMessageHandler sockets, string? caPem = null) =>
        Rehearsed?.Invoke(caPem) ?? new EarlyResets { InnerHandler = sockets };
}
