namespace Quorum.Clients.Elasticsearch;

/// <summary>Chooses a request's <c>Accept</c> header, which also selects the version of Elasticsearch's API.</summary>
internal static class AcceptHeader
{
    private const string Json = "application/json";
    private const string JsonOfVersion8 = "application/vnd.elasticsearch+json; compatible-with=8";

    /// <summary>
    /// Before 9.2, only <c>local=true</c> gets a node's own cluster state. Later versions always answer with that
    /// state, and log the parameter as critical, except in a request for the API of version 8. One request must suit
    /// both, because an upgrade mixes them. Version 7.17 takes the header for plain JSON.
    /// </summary>
    /// <param name="path">Path and query.</param>
    public static string For(string path) => AsksForOwnState(path) ? JsonOfVersion8 : Json;

    /// <summary>Tells whether a request has the header for the API of version 8.</summary>
    public static bool AsksForVersion8(HttpRequestMessage request) =>
        request.Headers.Accept.ToString() == JsonOfVersion8;

    private static bool AsksForOwnState(string path) =>
        path.StartsWith("/_cluster/state", StringComparison.Ordinal)
        && path.Contains("local=true", StringComparison.Ordinal);
}
