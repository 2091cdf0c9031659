using Quorum.Foundation;

namespace Quorum.Clients.Aws;

/// <summary>Provides the innermost handler of an HTTP client. A rehearsal substitutes its own handler to run without sockets.</summary>
internal static class Wire
{
    /// <summary>Creates a rehearsal's handler from the trusted CA certificates in PEM format. Null outside a rehearsal's process.</summary>
    public static Func<string?, HttpMessageHandler>? Rehearsed { get; set; }

    /// <summary>The clock for the delays between AWS calls. A rehearsal replaces it with a virtual clock.</summary>
    public static IClock Clock { get; set; } = SystemClock.Instance;

    /// <summary>
    /// Returns the timeout for an <c>HttpClient</c>. In a rehearsal it is infinite, because the client cannot use virtual time.
    /// </summary>
    public static TimeSpan Limit(TimeSpan real) => Rehearsed is null ? real : Timeout.InfiniteTimeSpan;

    public static HttpMessageHandler Through(HttpMessageHandler sockets, string? caPem = null) =>
        Rehearsed?.Invoke(caPem) ?? new EarlyResets { InnerHandler = sockets };
}
