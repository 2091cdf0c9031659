using System.Net;
using Quorum.Elasticsearch;

namespace Quorum.Declarations.Simulation;

/// <summary>Tells a node's refusal of a definition from trouble with the node or the login.</summary>
internal static class NodeVerdict
{
    public static bool IsRefusal(ElasticsearchException error) =>
        error.Status == HttpStatusCode.BadRequest
        || error.Reason.Contains("non-compliant", StringComparison.Ordinal)
        || error.Reason.StartsWith("unable to find script", StringComparison.Ordinal)
        || IsParserCrash(error);

    /// <summary>Some parsers answer 500 to a value of the wrong type. Asking again gives the same answer.</summary>
    public static bool IsParserCrash(ElasticsearchException error) =>
        error.Type is "class_cast_exception" or "null_pointer_exception";
}
