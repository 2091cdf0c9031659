using System.Net;
using Quorum.Base.Clients.Elasticsearch;

namespace Quorum.Features.Declarations.Simulation;

/// <summary>Distinguishes a rejected definition from other errors, such as a node failure or a failed login.</summary>
internal static class NodeErrors
{
    public static bool IsRefusal(ElasticsearchException error) =>
        error.Status == HttpStatusCode.BadRequest
        || error.Reason.Contains("non-compliant", StringComparison.Ordinal)
        || error.Reason.StartsWith("unable to find script", StringComparison.Ordinal)
        || IsParserCrash(error);

    /// <summary>
    /// Returns whether Elasticsearch crashed while parsing the request. A value of the wrong type can cause this. The status is 500, but
    /// retrying does not help.
    /// </summary>
    public static bool IsParserCrash(ElasticsearchException error) =>
        error.Type is "class_cast_exception" or "null_pointer_exception";
}
