namespace Quorum.Base.Clients.Aws;

/// <summary>
/// Provides the innermost handler of an HTTP client. A rehearsal (an in-memory simulated run) substitutes a handler that uses no sockets.
/// </summary>
internal static class HttpTransport
{
    /// <summary>
    /// A hook with which tests replace the network with an in-memory HTTP handler. Its argument is the trusted CAs in PEM format. Outside
    /// tests, the hook is null.
    /// </summary>
    public static Func<string?, HttpMessageHandler>? TestOverride { get; set; }

    /// <summary>
    /// Returns the timeout for an <c>HttpClient</c>. In an in-memory simulated run it is infinite, because the client would measure real
    /// time instead of simulated time.
    /// </summary>
    public static TimeSpan ClientTimeout(TimeSpan realTimeout) => TestOverride is null ? realTimeout : Timeout.InfiniteTimeSpan;

    public static HttpMessageHandler CreateHandler(HttpMessageHandler sockets, string? caPem = null) =>
        TestOverride?.Invoke(caPem) ?? new EarlyResets { InnerHandler = sockets };
}
