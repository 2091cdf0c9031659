namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>Chooses a request's <c>Accept</c> header, which also selects the version of Elasticsearch's API.</summary>
internal static class AcceptHeader
{
    private const string Json = "application/json";
    private const string JsonOfVersion8 = "application/vnd.elasticsearch+json; compatible-with=8";

    /// <summary>
    /// Returns the <c>Accept</c> header: <c>compatible-with=8</c> for <c>/_cluster/state?local=true</c>, and plain JSON for other requests.
    /// </summary>
    /// <remarks>
    /// Nodes before 9.2 need <c>local=true</c> to return their own cluster state. Newer nodes log that parameter as a critical deprecation,
    /// unless the request has <c>compatible-with=8</c>. During an upgrade, a request can reach either kind of node. Version 7.17 treats the
    /// header as plain JSON.
    /// </remarks>
    /// <param name="path">Path and query.</param>
    public static string For(string path) => RequestsLocalState(path) ? JsonOfVersion8 : Json;

    /// <summary>Returns whether a request has the version 8 compatibility header.</summary>
    public static bool RequestsVersion8(HttpRequestMessage request) =>
        request.Headers.Accept.ToString() == JsonOfVersion8;

    private static bool RequestsLocalState(string path) =>
        path.StartsWith("/_cluster/state", StringComparison.Ordinal)
        && path.Contains("local=true", StringComparison.Ordinal);
}
