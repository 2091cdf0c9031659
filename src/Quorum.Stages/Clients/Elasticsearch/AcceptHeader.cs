namespace Quorum.Clients.Elasticsearch;

/// <summary>Chooses a request's <c>Accept</c> header, which also selects the version of Elasticsearch's API.</summary>
internal static class AcceptHeader
{
    private const string Json = "application/json";
    private const string JsonOfVersion8 = "application/vnd.elasticsearch+json; compatible-with=8";

    /// <summary>Returns the version 8 compatibility header for a read of a node's local cluster state, and plain JSON otherwise.</summary>
    /// <remarks>
    /// Before 9.2, that read needs <c>local=true</c>. Later versions log the parameter as a critical deprecation, unless the request has
    /// the compatibility header. The same request must work on both, because a cluster has mixed versions during an upgrade. Version 7.17
    /// treats the header as plain JSON.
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
